// A refusal over HTTP: the same error as over gRPC, with the usual status for its code.
import type { NodeServices } from "@parley/node";
import { ParleyError, StatusCode } from "@parley/protocol";
import { toJson } from "@parley/protocol/json";
import { type Exchange, HttpError } from "../http/exchange.ts";

/** As google/rpc/code.proto maps them. Any other code is 500. */
const STATUSES: Readonly<Partial<Record<StatusCode, number>>> = {
  [StatusCode.CANCELLED]: 499,
  [StatusCode.INVALID_ARGUMENT]: 400,
  [StatusCode.DEADLINE_EXCEEDED]: 504,
  [StatusCode.NOT_FOUND]: 404,
  [StatusCode.ALREADY_EXISTS]: 409,
  [StatusCode.PERMISSION_DENIED]: 403,
  [StatusCode.RESOURCE_EXHAUSTED]: 429,
  [StatusCode.FAILED_PRECONDITION]: 400,
  [StatusCode.ABORTED]: 409,
  [StatusCode.UNIMPLEMENTED]: 501,
  [StatusCode.UNAVAILABLE]: 503,
  [StatusCode.UNAUTHENTICATED]: 401,
};

export function errorJson(error: ParleyError): object {
  return { error: toJson(error.toWire(), "Error") };
}

export function refuse(exchange: Exchange, cause: unknown): void {
  const isOfBody = cause instanceof HttpError;
  const error = isOfBody
    ? new ParleyError(cause.status === 413 ? "TOO_LARGE" : "DEADLINE_EXCEEDED", cause.message)
    : ParleyError.from(cause);
  if (error.retryAfterMs > 0) exchange.retryAfter(Math.ceil(error.retryAfterMs / 1_000));
  exchange.json(isOfBody ? cause.status : (STATUSES[error.code] ?? 500), errorJson(error));
}

export function ready(services: NodeServices | undefined): NodeServices {
  if (services !== undefined) return services;
  const message = "This node has not joined its cluster yet.";
  throw new ParleyError("NOT_READY", message, { retryAfterMs: 1_000 });
}
