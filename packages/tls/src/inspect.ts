// Diagnoses TLS failures with a separate handshake, instead of parsing a library's messages.
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { type ConnectionOptions, connect, type PeerCertificate } from "node:tls";
import { parseAddress } from "@parley/platform/addresses";
import { codeOf } from "@parley/platform/errors";
import { verdictText } from "./caller.ts";
import { certifiedNameOf, describeName } from "./certified-name.ts";
import type { NodeTls } from "./node-tls.ts";

/** Why a trusted certificate is not that of node `nodeId` (0 = any node). */
export function nodeMismatch(certificate: X509Certificate, cluster: string, nodeId: number) {
  const name = certifiedNameOf(certificate);
  if (name?.role !== "node") {
    const whose = name === undefined ? "no Parley node" : describeName(name);
    return new Error(`its certificate names ${whose}`);
  }
  if (name.cluster !== cluster) {
    return new Error(`its certificate is for cluster ${name.cluster}, not ${cluster}`);
  }
  if (nodeId === 0 || name.name === String(nodeId)) return undefined;
  return new Error(`its certificate belongs to node ${name.name}`);
}

/** Peers are known by the id in their certificate, which they keep when they move. */
export function expectNode(tls: NodeTls, nodeId: number) {
  const { cluster } = tls.material.own;
  const checkServerIdentity = (_: string, { raw }: PeerCertificate) =>
    nodeMismatch(new X509Certificate(raw), cluster, nodeId);
  return { checkServerIdentity };
}

type Handshake =
  | "unreachable"
  | "no-tls"
  | { readonly certificate: X509Certificate | undefined; readonly errorCode: string | undefined };

/** One handshake, whatever the certificate. `errorCode` says why that would be rejected. */
export async function handshake(
  address: string,
  options: ConnectionOptions,
  timeoutMs: number,
): Promise<Handshake> {
  const target = parseAddress(address);
  if (target === undefined) return "unreachable";
  const lenient = { ALPNProtocols: ["h2"], rejectUnauthorized: false };
  const socket = connect({ ...target, ...options, ...lenient }).on("error", () => {});
  try {
    await once(socket, "secureConnect", { signal: AbortSignal.timeout(timeoutMs) });
    const errorCode = socket.authorized ? undefined : codeOf(socket.authorizationError);
    return { certificate: socket.getPeerX509Certificate(), errorCode };
  } catch (error) {
    // A reset proves nothing: the process may have just died.
    return codeOf(error).startsWith("ERR_SSL_") ? "no-tls" : "unreachable";
  } finally {
    socket.destroy();
  }
}

/** Why TLS keeps this node from a peer; undefined if TLS is not the cause. */
export async function inspectNode(
  peer: { readonly address: string; readonly nodeId: number },
  tls: NodeTls | undefined,
  timeoutMs: number,
) {
  const options = tls && { secureContext: tls.dialContext, checkServerIdentity: () => undefined };
  const outcome = await handshake(peer.address, options ?? {}, timeoutMs);
  if (outcome === "unreachable") return undefined;
  if (outcome === "no-tls") return tls && "it does not use TLS";
  if (tls === undefined) return "it uses TLS, but this node has no certificates";
  const { certificate, errorCode } = outcome;
  if (certificate === undefined) return "it presented no certificate";
  if (errorCode !== undefined) return verdictText(errorCode, certificate);
  return nodeMismatch(certificate, tls.material.own.cluster, peer.nodeId)?.message;
}
