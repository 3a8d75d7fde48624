import { type GrpcTransportOptions, grpcTransport } from "../../transports/grpc.ts";

/** The name of `grpcTransport` in 0.1.0. */
export const grpcCarrier = grpcTransport;

/** The name of `GrpcTransportOptions` in 0.1.0. */
export type GrpcCarrierOptions = GrpcTransportOptions;
