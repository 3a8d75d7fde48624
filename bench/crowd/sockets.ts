// WebSockets for thousands of tabs in one process. Node's own cost several times as much.
import { get } from "node:https";
import { createSecureContext } from "node:tls";
import { WebSocket } from "ws";

/** As browsers offer. With Node's default, a handshake costs the people nearly twice as much. */
const KEY_EXCHANGES = "X25519MLKEM768:X25519";

/** As the SDK's `webSocketTransport` takes them. */
export interface SocketOptions {
  readonly secure: true;
  open(url: string, protocol?: string): WebSocket;
  knock(url: string, signal: AbortSignal): Promise<unknown>;
}

export function socketsTrusting(ca: string): SocketOptions {
  const secureContext = createSecureContext({ ca, ecdhCurve: KEY_EXCHANGES });
  const tls = { secureContext, perMessageDeflate: false };
  return {
    secure: true,
    // A browser reports each failure as a close too.
    open: (url, protocol) => new WebSocket(url, protocol, tls).on("error", () => {}),
    knock: (url, signal) =>
      new Promise((resolve, reject) => {
        get(url, { ...tls, signal }, (answer) => resolve(answer.resume())).on("error", reject);
      }),
  };
}
