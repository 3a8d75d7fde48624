// The WebSockets of one route: bounded messages, and pings that find a client which is gone.
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { type WebSocket, WebSocketServer } from "ws";

/** A client that answers no ping for so long is gone. */
const PING_MS = 15_000;

export class WebSockets {
  readonly #server: WebSocketServer;

  constructor(messageBytesMax: number) {
    const options = { noServer: true, maxPayload: messageBytesMax, perMessageDeflate: false };
    this.#server = new WebSocketServer(options);
  }

  upgrade(request: IncomingMessage, raw: Duplex, head: Buffer, serve: (socket: WebSocket) => void) {
    this.#server.handleUpgrade(request, raw, head, (socket) => {
      // For a message that is too large or malformed, the library closes the socket and says why.
      socket.on("error", () => {});
      keepPinging(socket);
      serve(socket);
    });
  }

  close(): void {
    for (const socket of this.#server.clients) socket.terminate();
    this.#server.close();
  }
}

function keepPinging(socket: WebSocket): void {
  let hasAnswered = true;
  socket.on("pong", () => {
    hasAnswered = true;
  });
  const pings = setInterval(() => {
    if (hasAnswered) socket.ping();
    else socket.terminate();
    hasAnswered = false;
  }, PING_MS);
  socket.once("close", () => clearInterval(pings));
}
