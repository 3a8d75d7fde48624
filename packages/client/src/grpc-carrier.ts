// The path of this entry in 0.1.0, for programs that import it from a checkout.

export * from "./grpc-transport.ts";
