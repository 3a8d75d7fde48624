// A link between two nodes on a socket of its own, without HTTP/2. The dialler says PEER_PREFACE,
// the other end PEER_ACCEPTED, and frames follow. Any other answer leads to a call by gRPC.
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import type { OutgoingLink, OutgoingLinkEvents } from "@parley/cluster";
import { LIMITS } from "@parley/protocol";
import { type HostPort, parseAddress } from "../config/addresses.ts";
import { expectNode } from "../tls/inspect.ts";
import { type DialTarget, GrpcLink, LINK_BACKLOG_BYTES_MAX, PEER_NAME } from "./grpc-link.ts";
import { isRefusal } from "./probe.ts";
import { isOwnSocket } from "./socket-owner.ts";

/** As long as HTTP/2's preface, so that no proxy waits for more. */
export const PEER_PREFACE = Buffer.from("PARLEY PEER FRAMES 1\r\n\r\n", "latin1");
/** The answer to it: a byte that no answer in HTTP or TLS begins with. */
export const PEER_ACCEPTED = Buffer.from("P", "latin1");
/** A frame is laid out as in gRPC: a zero, the length in four bytes, then the content. */
const HEAD_BYTES = 5;
/** Both ends send an empty frame at this interval, and give up after a few silent ones. */
export const KEEPALIVE_MS = 2_500;
export const SILENT_TURNS_MAX = 3;
const KEEPALIVE = framed(new Uint8Array(0));

export function framed(frame: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(HEAD_BYTES + frame.length);
  bytes[0] = 0;
  bytes.writeUInt32BE(frame.length, 1);
  bytes.set(frame, HEAD_BYTES);
  return bytes;
}

/** Finds the frames again, however the network has cut the bytes. */
export class FrameReader {
  readonly #bytesMax: number;
  readonly #onFrame: (frame: Uint8Array) => void;
  #headRead = 0;
  #length = 0;
  /** A frame that spans chunks, and how much of it has come. */
  #partial: Uint8Array | undefined;
  #filled = 0;

  constructor(bytesMax: number, onFrame: (frame: Uint8Array) => void) {
    this.#bytesMax = bytesMax;
    this.#onFrame = onFrame;
  }

  /** Frames may be views of `chunk`. False for a malformed or oversized one: stop then (P11). */
  read(chunk: Uint8Array): boolean {
    let at = 0;
    while (at < chunk.length) {
      for (; this.#headRead < HEAD_BYTES; this.#headRead += 1) {
        if (at === chunk.length) return true;
        // A first byte other than zero makes a length beyond any bound.
        this.#length = this.#length * 256 + (chunk[at++] as number);
      }
      if (this.#length > this.#bytesMax) return false;
      const taken = Math.min(this.#length - this.#filled, chunk.length - at);
      let frame = new Uint8Array(chunk.buffer, chunk.byteOffset + at, taken);
      at += taken;
      if (taken < this.#length) {
        this.#partial ??= new Uint8Array(this.#length);
        this.#partial.set(frame, this.#filled);
        this.#filled += taken;
        if (this.#filled < this.#length) return true;
        frame = this.#partial;
      }
      this.#headRead = this.#length = this.#filled = 0;
      this.#partial = undefined;
      this.#onFrame(frame);
    }
    return true;
  }
}

type SocketEvents = Omit<OutgoingLinkEvents, "onOpen">;

/** Either end, after the prefaces. `onEnd` is called once, also after `close`. */
export class PeerSocket implements OutgoingLink {
  readonly #socket: Socket;
  #refusedSend = false;

  constructor(socket: Socket, events: SocketEvents) {
    this.#socket = socket;
    let silentTurns = 0;
    const reader = new FrameReader(LIMITS.peerFrameBytesMax, (frame) => {
      if (frame.length > 0 && socket.writable) events.onFrame(frame);
    });
    const keepalive = setInterval(() => {
      silentTurns += 1;
      if (silentTurns > SILENT_TURNS_MAX) socket.destroy(new Error("the peer stopped responding"));
      else if (socket.writable && socket.writableLength === 0) socket.write(KEEPALIVE);
    }, KEEPALIVE_MS).unref();
    socket.on("data", (chunk: Buffer) => {
      // Talking does not keep a closed link open.
      if (!socket.writable) return;
      silentTurns = 0;
      if (!reader.read(chunk)) socket.destroy(new Error("frame too large"));
    });
    socket.on("drain", () => {
      if (!this.#refusedSend) return;
      this.#refusedSend = false;
      events.onDrain();
    });
    socket.once("close", () => {
      clearInterval(keepalive);
      events.onEnd("closed", socket.errored?.message ?? "");
    });
    socket.resume();
  }

  send(frame: Uint8Array): boolean {
    const socket = this.#socket;
    if (!socket.writable) return false;
    if (socket.writableNeedDrain && socket.writableLength + frame.length > LINK_BACKLOG_BYTES_MAX) {
      this.#refusedSend = true;
      return false;
    }
    socket.write(framed(frame));
    return true;
  }

  /** What was sent still goes out: the last frame may say why. */
  close(): void {
    this.#socket.end();
  }
}

function connectTo(place: HostPort, { nodeId, security }: DialTarget): Socket {
  if (security?.tls === undefined) return connect(place);
  return connectTls({
    ...place,
    servername: PEER_NAME,
    secureContext: security.tls.dialContext,
    rejectUnauthorized: true,
    ...expectNode(security.tls, nodeId),
  });
}

/** Whether the node at the other end takes such links, and may be spoken to (P10). */
async function exchangePrefaces(socket: Socket, { security }: DialTarget): Promise<boolean> {
  socket.setNoDelay().write(PEER_PREFACE);
  const answer = await new Promise<Buffer | undefined>((resolve) => {
    socket.on("error", () => {});
    socket.once("close", () => resolve(undefined));
    socket.once("data", (bytes: Buffer) => {
      socket.pause().unshift(bytes.subarray(1));
      resolve(bytes);
    });
  });
  if (answer?.[0] !== PEER_ACCEPTED[0]) return false;
  if (security === undefined || security.tls !== undefined) return true;
  const { remoteAddress, remotePort } = socket;
  return remoteAddress !== undefined && isOwnSocket(`${remoteAddress}:${remotePort}`);
}

/** Dials peers: on a socket where that works, else by gRPC, which also says why a link fails. */
export class PeerDialler {
  /** Addresses whose last dial timed out in the fallback. A slow line has time for one try. */
  readonly #grpcNext = new Set<string>();

  /** Dials once. `onEnd` is called once, unless the caller closes the link itself. */
  dial(target: DialTarget, events: OutgoingLinkEvents): OutgoingLink {
    const { address, security } = target;
    const place = parseAddress(address);
    if (place === undefined || this.#grpcNext.delete(address)) {
      return new GrpcLink(target, "peer", events);
    }
    const socket = connectTo(place, target);
    let link: OutgoingLink | undefined;
    let state: "dialing" | "open" | "ended" = "dialing";
    const own: OutgoingLinkEvents = {
      ...events,
      onOpen: () => {
        state = "open";
        security?.problems.forget(address);
        events.onOpen();
      },
      onEnd: (end, detail) => {
        if (state === "ended") return;
        state = "ended";
        events.onEnd(end, detail);
      },
    };
    void exchangePrefaces(socket, target).then((isTaken) => {
      if (state === "ended") return;
      if (isRefusal(socket.errored)) own.onEnd("refused", "nothing is listening there");
      else if (!isTaken) {
        socket.destroy();
        link = new GrpcLink(target, "peer", own);
      } else if (socket.destroyed) own.onEnd("closed", "it is not accepting peers right now");
      else {
        link = new PeerSocket(socket, own);
        own.onOpen();
      }
    });
    return {
      send: (frame) => link?.send(frame) ?? false,
      close: () => {
        if (state === "dialing" && link !== undefined) this.#grpcNext.add(address);
        state = "ended";
        link?.close();
        socket.destroy();
      },
    };
  }
}
