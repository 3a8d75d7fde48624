// Frames over a WebSocket at `/session`: one binary message is one encoded frame, the same frames as
// on the gRPC stream. The token travels in the hello, never in the address.
import type { NodeAddress } from "@parley/protocol";
import type { LinkEnd, Transport, TransportEvents, TransportLink } from "../ports.ts";

/** Where a node serves the session, below its origin. */
export const SESSION_PATH = "/session";

/** Below a node's origin: a short answer to whoever asks, as long as the node runs. */
const ALIVE_PATH = "/livez";

/** What the transport uses of a WebSocket; that of browsers and of Node. */
export type OpenWebSocket = (url: string) => WebSocket;

/** Resolves once something answers at the address, whatever it says; rejects if nothing listens there. */
export type Knock = (url: string, signal: AbortSignal) => Promise<unknown>;

export interface WebSocketTransportOptions {
  /** Nodes are reached over TLS; by default when the page was. */
  readonly secure?: boolean | undefined;
  readonly open?: OpenWebSocket | undefined;
  readonly knock?: Knock | undefined;
}

/**
 * A transport whose addresses are the nodes' origins, such as `https://one.example:8443`.
 *
 * Once a WebSocket could not be opened, the next ones are opened only where something answers a plain request. Chromium counts a page's WebSockets that
 * failed in the last minutes, and after some 16 it delays every further one by one to five seconds: the session would come back long after the nodes.
 */
export function webSocketTransport(options: WebSocketTransportOptions = {}): Transport {
  const secure = options.secure ?? globalThis.location?.protocol === "https:";
  const open = options.open ?? ((url) => new WebSocket(url));
  const knock = options.knock ?? ((url, signal) => fetch(url, { ...KNOCK, signal }));
  let knocksFirst = false;
  return {
    addressOf: (node) => originOf(node, secure),
    dial: (address, events) =>
      new WebSocketLink(address, open, knocksFirst ? knock : undefined, {
        ...events,
        onOpen: () => {
          knocksFirst = false;
          events.onOpen();
        },
        onEnd: (end, detail) => {
          knocksFirst ||= end === "refused";
          events.onEnd(end, detail);
        },
      }),
  };
}

/** The answer is not read, so that no node needs to allow it to the pages of others. */
const KNOCK = { mode: "no-cors", cache: "no-store", credentials: "omit" } as const;

/**
 * The origin at which a browser finds the node, its public URL if it has one; undefined when it serves no HTTP. As `location.origin` has it (small
 * letters, no default port), so that the node that served the page is not taken for two.
 */
export function originOf({ httpAddress }: NodeAddress, secure: boolean): string | undefined {
  const scheme = secure ? "https" : "http";
  try {
    return new URL(httpAddress.includes("://") ? httpAddress : `${scheme}://${httpAddress}`).origin;
  } catch {
    return undefined;
  }
}

/** `http://host:port` becomes `ws://host:port/session`. Throws on what is no address. */
export function sessionUrl(origin: string): string {
  const url = new URL(SESSION_PATH, origin);
  url.protocol = url.protocol === "https:" ? "wss:" : "ws:";
  return url.href;
}

class WebSocketLink implements TransportLink {
  readonly #events: TransportEvents;
  readonly #knocking = new AbortController();
  #socket: WebSocket | undefined;
  /** Frames from before the socket was open; it refuses them until then. */
  #early: Uint8Array<ArrayBuffer>[] = [];
  #opened = false;
  #ended = false;

  constructor(
    address: string,
    open: OpenWebSocket,
    knock: Knock | undefined,
    events: TransportEvents,
  ) {
    this.#events = events;
    if (knock === undefined) this.#open(address, open);
    else void this.#openAfter(knock, address, open);
  }

  async #openAfter(knock: Knock, address: string, open: OpenWebSocket): Promise<void> {
    try {
      await knock(`${address}${ALIVE_PATH}`, this.#knocking.signal);
    } catch (cause) {
      this.#end("refused", String(cause));
      return;
    }
    if (!this.#ended) this.#open(address, open);
  }

  #open(address: string, open: OpenWebSocket): void {
    let socket: WebSocket;
    try {
      socket = open(sessionUrl(address));
    } catch (cause) {
      // An address that can't be one, or one that the page's policy forbids: no event before `dial`
      // has returned.
      queueMicrotask(() => this.#end("refused", String(cause)));
      return;
    }
    this.#socket = socket;
    socket.binaryType = "arraybuffer";
    socket.onopen = () => this.#onOpen();
    socket.onmessage = ({ data }: MessageEvent<unknown>) => this.#onMessage(data);
    socket.onclose = ({ code, reason }) => this.#onClose(code, reason);
  }

  send(frame: Uint8Array): void {
    if (this.#ended) return;
    const bytes = frame as Uint8Array<ArrayBuffer>;
    if (this.#opened) this.#socket?.send(bytes);
    else this.#early.push(bytes);
  }

  close(): void {
    this.#ended = true;
    this.#release();
  }

  #onOpen(): void {
    if (this.#ended) return;
    this.#opened = true;
    for (const frame of this.#early) this.#socket?.send(frame);
    this.#early = [];
    this.#events.onOpen();
  }

  #onMessage(data: unknown): void {
    if (this.#ended) return;
    if (data instanceof ArrayBuffer) this.#events.onFrame(new Uint8Array(data));
    else this.#end("malformed", "a text message where a binary frame was due");
  }

  #onClose(code: number, reason: string): void {
    // A browser says no more of a dial that failed, so as not to tell pages what listens where.
    if (!this.#opened) this.#end("refused", "no connection");
    else this.#end(endOf(code), reason === "" ? `code ${code}` : reason);
  }

  #end(end: LinkEnd, detail: string): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#release();
    this.#events.onEnd(end, detail);
  }

  #release(): void {
    this.#early = [];
    this.#knocking.abort();
    // On a dead network the closing handshake takes its time; nothing waits for it.
    this.#socket?.close();
  }
}

/** Close codes of RFC 6455, 7.4.1. */
function endOf(code: number): LinkEnd {
  switch (code) {
    case 1002: // protocol error
    case 1003: // unacceptable type
    case 1007: // not valid UTF-8
    case 1009: // too big
      return "malformed";
    default:
      return "closed";
  }
}

/** The name of `webSocketTransport` in 0.1.0. */
export const webSocketCarrier = webSocketTransport;

/** The name of `WebSocketTransportOptions` in 0.1.0. */
export type WebSocketCarrierOptions = WebSocketTransportOptions;
