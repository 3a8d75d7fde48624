// Sessions for browsers: the gRPC stream's frames, one in each binary WebSocket message.
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import type { FrameSink } from "@parley/chat/service";
import type { NodeServices } from "@parley/node";
import { LIMITS } from "@parley/protocol";
import { type WebSocket, WebSocketServer } from "ws";

export const SESSION_PATH = "/session";
/** A browser that answers no ping for so long is gone. */
const PING_MS = 15_000;
/** How long a socket that the node closed may take to deliver what was queued. */
const END_GRACE_MS = 5_000;
/** Close codes of RFC 6455, 7.4.1, and of its registry. */
const UNACCEPTABLE_TYPE = 1003;
const TRY_AGAIN_LATER = 1013;

export class SessionSockets {
  readonly #services: () => NodeServices | undefined;
  readonly #server = new WebSocketServer({
    noServer: true,
    maxPayload: LIMITS.clientFrameBytesMax,
    perMessageDeflate: false,
  });

  /** `services`: undefined until the node belongs to a cluster. */
  constructor(services: () => NodeServices | undefined) {
    this.#services = services;
  }

  /** `caller` is the address to throttle after failed logins. */
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer, caller: string): void {
    this.#server.handleUpgrade(request, socket, head, (opened) => this.#serve(opened, caller));
  }

  close(): void {
    for (const socket of this.#server.clients) socket.terminate();
    this.#server.close();
  }

  #serve(socket: WebSocket, caller: string): void {
    const services = this.#services();
    if (services === undefined) {
      socket.close(TRY_AGAIN_LATER, "this node has not joined its cluster yet");
      return;
    }
    const session = services.chat.openSession(new SocketSink(socket), caller);
    socket.on("message", (data: Buffer, isBinary: boolean) => {
      if (isBinary) session.onFrame(data);
      else socket.close(UNACCEPTABLE_TYPE, "frames must be binary");
    });
    let hasAnswered = true;
    socket.on("pong", () => {
      hasAnswered = true;
    });
    const pings = setInterval(() => {
      if (hasAnswered) socket.ping();
      else socket.terminate();
      hasAnswered = false;
    }, PING_MS);
    // Too large a message, or one against the protocol: the library closes the socket and says why.
    socket.on("error", () => {});
    socket.once("close", () => {
      clearInterval(pings);
      session.onEnd();
    });
  }
}

class SocketSink implements FrameSink {
  readonly #socket: WebSocket;

  constructor(socket: WebSocket) {
    this.#socket = socket;
  }

  send(bytes: Uint8Array): void {
    if (this.#socket.readyState === this.#socket.OPEN) this.#socket.send(bytes);
  }

  backlogBytes(): number {
    return this.#socket.bufferedAmount;
  }

  end(): void {
    const timer = setTimeout(() => this.#socket.terminate(), END_GRACE_MS);
    this.#socket.once("close", () => clearTimeout(timer));
    this.#socket.close();
  }
}
