// The certificates that a server shows. Nothing here trusts them.
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { connect, type DetailedPeerCertificate } from "node:tls";
import { parseAddress } from "@parley/platform/addresses";

const HANDSHAKE_MS_MAX = 5_000;

/** Undefined if no server answers there. */
export async function chainAt(address: string) {
  const socket = connect({
    port: 0,
    ...parseAddress(address),
    ALPNProtocols: ["h2"],
    rejectUnauthorized: false,
  });
  try {
    await once(socket, "secureConnect", { signal: AbortSignal.timeout(HANDSHAKE_MS_MAX) });
    const own: DetailedPeerCertificate = socket.getPeerCertificate(true);
    return {
      own: new X509Certificate(own.raw),
      root: new X509Certificate((own.issuerCertificate ?? own).raw),
      localAddress: socket.localAddress ?? "",
    };
  } catch {
    return undefined;
  } finally {
    socket.on("error", () => {}).destroy();
  }
}
