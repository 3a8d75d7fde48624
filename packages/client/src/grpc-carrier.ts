// The SDK of 0.1.0 could only be used from a checkout, so programs import the gRPC entry by this
// path. That is why this one file of a release can't lie in releases/.
export * from "./grpc-transport.ts";
