// The entry `@parley/client/grpc`: how a program under Node reaches the nodes.
export * from "./releases/0.1.0/grpc-carrier.ts";
export * from "./transports/grpc.ts";
