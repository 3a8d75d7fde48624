// The shape of the generated table that drives the unary RPCs, the session stream and the client.
import type { BinaryReader } from "@bufbuild/protobuf/wire";
import type { OPERATIONS } from "./generated/operations.ts";

/** Encoder and decoder of one message type, as ts-proto generates them. */
export interface Codec<T> {
  encode(message: T): { finish(): Uint8Array };
  decode(input: BinaryReader | Uint8Array): T;
}

/** The page's build keeps only `kind`, `auth` and `request` (apps/web/codec-plugin.ts). */
export interface Operation<Request, Response> {
  /** Number of its field in Request.op and Reply.result of session.proto. */
  readonly fieldNumber: number;
  /** Name of the unary RPC of parley.v1.Chat. */
  readonly rpc: string;
  /** Writes go through the log; reads are answered by the asked node. */
  readonly kind: "read" | "write";
  /** Whether a bearer token is needed. */
  readonly auth: "none" | "account";
  readonly request: Codec<Request>;
  readonly response: Codec<Response>;
}

export function operation<Request, Response, Kind extends "read" | "write">(
  fieldNumber: number,
  rpc: string,
  kind: Kind,
  auth: "none" | "account",
  request: Codec<Request>,
  response: Codec<Response>,
): Operation<Request, Response> & { readonly kind: Kind } {
  return { fieldNumber, rpc, kind, auth, request, response };
}

export type OperationName = keyof typeof OPERATIONS;
export type RequestOf<N extends OperationName> =
  (typeof OPERATIONS)[N] extends Operation<infer Request, infer _> ? Request : never;
export type ResponseOf<N extends OperationName> =
  (typeof OPERATIONS)[N] extends Operation<infer _, infer Response> ? Response : never;
