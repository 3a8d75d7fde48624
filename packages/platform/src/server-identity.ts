// Asks an address which server of which cluster it is. Certificates can't tell: every node has
// them all, and so has a cluster that was restored from a backup.
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { attempt, codeOf } from "./errors.ts";

export const SERVER_IDENTITY_PATH = "/.well-known/parley/server";
const ANSWER_LENGTH_MAX = 1_024;

export type ServerIdentity =
  | { readonly kind: "server"; readonly clusterId: string; readonly nodeId: number }
  /** Another program, a server of 0.4.0, or one that belongs to no cluster yet (503). */
  | { readonly kind: "unknown"; readonly status: number }
  /** `code` is such as ECONNREFUSED or ETIMEDOUT. */
  | { readonly kind: "unreachable"; readonly code: string };

interface Target {
  readonly protocol: "http" | "https";
  /** An IP address. */
  readonly address: string;
  readonly port: number;
  /** The DNS name that has led there. */
  readonly name: string;
}

/** Never rejects. It checks no certificate, so the answer is good only for finding mistakes. */
export async function askServerIdentity(
  { protocol, address, port, name }: Target,
  timeoutMs: number,
): Promise<ServerIdentity> {
  const { get } = protocol === "https" ? await import("node:https") : await import("node:http");
  const signal = AbortSignal.timeout(timeoutMs);
  const options = {
    host: address,
    port,
    path: SERVER_IDENTITY_PATH,
    headers: { host: name },
    agent: false,
    rejectUnauthorized: false,
    signal,
  };
  try {
    const request = get(options).on("error", () => {});
    const [response] = await once(request, "response");
    return await readIdentity(response);
  } catch (cause) {
    return { kind: "unreachable", code: signal.aborted ? "ETIMEDOUT" : codeOf(cause) };
  }
}

async function readIdentity(response: IncomingMessage): Promise<ServerIdentity> {
  let text = "";
  for await (const chunk of response) {
    text += chunk;
    if (text.length > ANSWER_LENGTH_MAX) break;
  }
  const { cluster_id: clusterId, node_id: nodeId } = attempt(() => JSON.parse(text)) ?? {};
  const isClusterId = typeof clusterId === "string" && /^[\w-]{1,64}$/.test(clusterId);
  return isClusterId && Number.isSafeInteger(nodeId)
    ? { kind: "server", clusterId, nodeId }
    : { kind: "unknown", status: response.statusCode ?? 0 };
}
