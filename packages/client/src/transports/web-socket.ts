// Frames over a WebSocket, one per binary message. The token is in the hello, never in the URL.
import type { NodeAddress } from "@parley/protocol";
import type { LinkEnd, Transport, TransportEvents, TransportLink } from "../ports.ts";

/** Where a node serves the session, below its origin. */
export const SESSION_PATH = "/session";

const ALIVE_PATH = "/livez";
/** A knock costs the node a handshake of its own, so it begins after so many refusals in a row. */
const KNOCK_AFTER = 4;

export type OpenWebSocket = (url: string) => WebSocket;

/** Resolves on any answer from the URL, and rejects if nothing listens there. */
export type Knock = (url: string, signal: AbortSignal) => Promise<unknown>;

export interface WebSocketTransportOptions {
  /** Use TLS. By default, if the page does. */
  readonly secure?: boolean | undefined;
  readonly open?: OpenWebSocket | undefined;
  readonly knock?: Knock | undefined;
}

/**
 * A transport whose addresses are origins, such as `https://one.example:8443`. After some failed
 * dials, it knocks with a plain request first. Chromium delays a page's WebSockets by 1–5 s once
 * about 16 have failed, which would slow down recovery.
 */
export function webSocketTransport(options: WebSocketTransportOptions = {}): Transport {
  const secure = options.secure ?? globalThis.location?.protocol === "https:";
  const open = options.open ?? ((url) => new WebSocket(url));
  const knock = options.knock ?? ((url, signal) => fetch(url, { ...KNOCK, signal }));
  let refusals = 0;

  function dial(address: string, events: TransportEvents): TransportLink {
    const life = new AbortController();
    const { signal } = life;
    let socket: WebSocket | undefined;
    /** Frames wait here until the socket is open. */
    let early: Uint8Array[] | undefined = [];
    const send = (frame: Uint8Array) => {
      if (signal.aborted) return;
      if (early === undefined) socket?.send(frame as Uint8Array<ArrayBuffer>);
      else early.push(frame);
    };
    const close = () => {
      // Without a reason, it would build an error with a stack.
      life.abort("closed");
      // On a dead network the closing handshake is slow, so nothing waits for it.
      socket?.close();
    };
    const end = (kind: LinkEnd, detail: string) => {
      if (signal.aborted) return;
      close();
      if (kind === "refused") refusals += 1;
      events.onEnd(kind, detail);
    };
    const connect = async () => {
      if (refusals >= KNOCK_AFTER) await knock(`${address}${ALIVE_PATH}`, signal);
      if (signal.aborted) return;
      socket = open(sessionUrl(address));
      socket.binaryType = "arraybuffer";
      socket.onopen = () => {
        if (signal.aborted) return;
        const frames = early;
        early = undefined;
        refusals = 0;
        frames?.forEach(send);
        events.onOpen();
      };
      socket.onmessage = ({ data }: MessageEvent<unknown>) => {
        if (signal.aborted) return;
        if (data instanceof ArrayBuffer) events.onFrame(new Uint8Array(data));
        else end("malformed", "expected a binary frame, got text");
      };
      socket.onclose = ({ code, reason }) => {
        // Browsers hide why a dial failed, so that pages can't scan ports.
        if (early !== undefined) end("refused", "no connection");
        else end(MALFORMED_CODES.includes(code) ? "malformed" : "closed", reason || `code ${code}`);
      };
    };
    // No answer to the knock, an invalid address, or one that the page's policy forbids.
    connect().catch((cause: unknown) => end("refused", String(cause)));
    return { send, close };
  }

  return { addressOf: (node) => originOf(node, secure), dial };
}

/** The answer is not read, so nodes need no CORS headers. */
const KNOCK = { mode: "no-cors", cache: "no-store", credentials: "omit" } as const;

/** Normalized like `location.origin`, so that the page's own node is not counted twice. */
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

/** RFC 6455, 7.4.1: protocol error, unacceptable type, invalid UTF-8, too big. */
const MALFORMED_CODES = [1002, 1003, 1007, 1009];
