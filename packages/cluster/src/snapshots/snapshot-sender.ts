// Sends copies of the chat file, each on a stream of its own: checksummed chunks, no more under way than
// the receiver has room for, and all together no faster than the tuning says, so that heartbeats and
// sends keep their latency. What breaks off is begun again by the core, and goes on where it was.
import { CopyFrame, CopyProgress, CopyState, ParleyError } from "@parley/protocol";
import type { SnapshotInFlight } from "../bytes-to-go.ts";
import type { NodeTuning } from "../config.ts";
import type { PeerMesh } from "../peers/peer-mesh.ts";
import type { ChatStore, Clock, Logger, OutgoingLink, PeerTransport, Timer } from "../ports.ts";
import type { SnapshotCache } from "./snapshot-cache.ts";
import {
  COPY_CHUNK_BYTES_MAX,
  encodeBeginFrame,
  encodeHelloFrame,
  type SnapshotOffer,
} from "./snapshot-codec.ts";
import type { CopyHead } from "./snapshot-ports.ts";
import { TokenBucket } from "./token-bucket.ts";

/** Chunks on their way that the receiver has not written yet: as many as one lets wait, because on a long way that is the speed. */
const WINDOW_CHUNKS = 8;
/** A receiver that says nothing for this long is given up. */
const SILENCE_MS_MAX = 15_000;

/** How a transfer ended. */
export type SnapshotOutcome =
  | { readonly kind: "done" }
  /** `isCorrupt`: the receiver found that what it got is not what was promised. */
  | { readonly kind: "failed"; readonly detail: string; readonly isCorrupt: boolean };

export interface SnapshotSenderPorts {
  readonly clock: Clock;
  readonly transport: PeerTransport;
  readonly chatStore: ChatStore;
  readonly logger: Logger;
}

export class SnapshotSender {
  readonly #ports: SnapshotSenderPorts;
  readonly #mesh: PeerMesh;
  readonly #cache: SnapshotCache;
  readonly #bucket: TokenBucket;
  readonly #isVoter: (peerId: number) => boolean;
  readonly #chunkBytes: number;
  readonly #transfers = new Map<number, Transfer>();
  /** For metrics and coverage. */
  sent = 0;
  resumed = 0;

  /** `isVoter`: a majority may be waiting for that peer, so its copy goes before those of others. */
  constructor(
    ports: SnapshotSenderPorts,
    mesh: PeerMesh,
    cache: SnapshotCache,
    tuning: NodeTuning,
    isVoter: (peerId: number) => boolean,
  ) {
    this.#ports = ports;
    this.#mesh = mesh;
    this.#cache = cache;
    this.#isVoter = isVoter;
    this.#chunkBytes = Math.min(tuning.copyChunkBytes, COPY_CHUNK_BYTES_MAX);
    this.#bucket = new TokenBucket(ports.clock, tuning.copyBytesPerSecond, this.#chunkBytes);
  }

  /** Sends a copy to a peer; one at a time for each. Resolves with how it ended; never rejects. */
  async send(peerId: number, offer: SnapshotOffer): Promise<SnapshotOutcome> {
    const address = this.#mesh.addressOf(peerId);
    if (address === undefined) return failed("it has no address");
    // A newer one takes the place of what may hang.
    this.#transfers.get(peerId)?.abandon("another copy takes its place");
    const { clock, transport, chatStore } = this.#ports;
    const transfer = new Transfer({
      peerId,
      offer,
      mesh: this.#mesh,
      clock,
      chatStore,
      take: (bytes) => this.#bucket.take(bytes, this.#isVoter(peerId)),
      chunkBytes: this.#chunkBytes,
    });
    this.#transfers.set(peerId, transfer);
    this.#cache.hold(offer.head);
    const { toNodeId } = this.#mesh.helloTo(peerId);
    const outcome = await transfer.run((events) => transport.dialCopy(address, events, toNodeId));
    this.#cache.release(offer.head);
    if (this.#transfers.get(peerId) === transfer) this.#transfers.delete(peerId);
    this.#note(peerId, offer.head, transfer, outcome);
    return outcome;
  }

  /** The copy that is being sent to a peer. */
  underWay(peerId: number): SnapshotInFlight | undefined {
    const transfer = this.#transfers.get(peerId);
    if (transfer === undefined) return undefined;
    return { index: transfer.head.index, bytesLeft: transfer.bytesLeft };
  }

  close(): void {
    for (const transfer of this.#transfers.values()) transfer.abandon("the node stops");
  }

  #note(peer: number, head: CopyHead, transfer: Transfer, outcome: SnapshotOutcome): void {
    const { logger } = this.#ports;
    const fields = { peer, index: head.index, bytes: head.bytes, from: transfer.resumedFrom };
    if (transfer.resumedFrom > 0) this.resumed += 1;
    if (outcome.kind === "done") {
      this.sent += 1;
      logger.info(fields, "a copy was sent");
      return;
    }
    logger.warn({ ...fields, detail: outcome.detail }, "sending a copy broke off");
    // Perhaps it was damaged on this disk after it was verified: nobody else gets it.
    if (outcome.isCorrupt) this.#cache.drop(head);
  }
}

function failed(detail: string, isCorrupt = false): SnapshotOutcome {
  return { kind: "failed", detail, isCorrupt };
}

type Dial = (events: Parameters<PeerTransport["dialCopy"]>[1]) => OutgoingLink;

interface TransferParts {
  readonly peerId: number;
  readonly offer: SnapshotOffer;
  readonly mesh: PeerMesh;
  readonly clock: Clock;
  readonly chatStore: ChatStore;
  readonly take: (bytes: number) => Promise<void>;
  readonly chunkBytes: number;
}

class Transfer {
  /** Where the receiver asked it to begin. */
  resumedFrom = 0;
  readonly #peerId: number;
  readonly #offer: SnapshotOffer;
  readonly #mesh: PeerMesh;
  readonly #clock: Clock;
  readonly #chatStore: ChatStore;
  /** Resolves when so many bytes may go. */
  readonly #take: (bytes: number) => Promise<void>;
  readonly #chunkBytes: number;
  readonly #end = Promise.withResolvers<SnapshotOutcome>();
  #link: OutgoingLink | undefined;
  #silence: Timer | undefined;
  #hasEnded = false;
  #isGreeted = false;
  #offset = 0;
  #received = -1;
  #isPumping = false;

  constructor(parts: TransferParts) {
    this.#peerId = parts.peerId;
    this.#offer = parts.offer;
    this.#mesh = parts.mesh;
    this.#clock = parts.clock;
    this.#chatStore = parts.chatStore;
    this.#take = parts.take;
    this.#chunkBytes = parts.chunkBytes;
  }

  get head(): CopyHead {
    return this.#offer.head;
  }

  get bytesLeft(): number {
    return this.head.bytes - Math.max(0, this.#received);
  }

  run(dial: Dial): Promise<SnapshotOutcome> {
    this.#heard();
    this.#link = dial({
      onOpen: () => this.#write(encodeHelloFrame(this.#mesh.helloTo(this.#peerId))),
      onFrame: (frame) => this.#receive(frame),
      onEnd: (end, detail) => this.#finish(failed(`${end}: ${detail}`)),
      onDrain: () => this.#pump(),
    });
    return this.#end.promise;
  }

  abandon(why: string): void {
    this.#finish(failed(why));
  }

  #receive(bytes: Uint8Array): void {
    if (this.#hasEnded) return;
    let progress: CopyProgress;
    try {
      progress = CopyProgress.decode(bytes);
    } catch {
      this.#finish(failed("the receiver's answer is malformed"));
      return;
    }
    this.#heard();
    const { hello, error, state, received } = progress;
    if (error !== undefined) {
      const { reason, message } = ParleyError.fromWire(error);
      this.#finish(failed(message, reason === "CORRUPT"));
      return;
    }
    if (!this.#isGreeted) {
      const refusal =
        hello === undefined
          ? "the first frame must be a hello"
          : this.#mesh.checkHello(this.#peerId, hello);
      if (refusal !== undefined) {
        this.#finish(failed(refusal));
        return;
      }
      this.#isGreeted = true;
      this.#write(encodeBeginFrame(this.#offer));
      return;
    }
    if (state === CopyState.COPY_STATE_DONE) {
      this.#finish({ kind: "done" });
    } else if (state === CopyState.COPY_STATE_RECEIVING) {
      this.#taken(received);
    }
  }

  /** The receiver has everything before `received`. */
  #taken(received: number): void {
    const isFirst = this.#received < 0;
    const limit = isFirst ? this.#offer.head.bytes : this.#offset;
    if (received > limit || received < this.#received) {
      this.#finish(failed("the receiver's answer makes no sense"));
      return;
    }
    this.#received = received;
    if (isFirst) {
      this.#offset = received;
      this.resumedFrom = received;
    }
    this.#pump();
  }

  #pump(): void {
    if (this.#isPumping || this.#received < 0) return;
    this.#isPumping = true;
    this.#sendChunks().then(
      () => {
        this.#isPumping = false;
      },
      (error: unknown) => {
        const detail = error instanceof Error ? error.message : String(error);
        // What can't be read on this disk is of no use to anybody else either.
        this.#finish(failed(`reading the copy failed: ${detail}`, true));
      },
    );
  }

  async #sendChunks(): Promise<void> {
    const { head } = this.#offer;
    while (!this.#hasEnded && this.#offset < head.bytes) {
      if (this.#offset - this.#received >= WINDOW_CHUNKS * this.#chunkBytes) return;
      const offset = this.#offset;
      const length = Math.min(this.#chunkBytes, head.bytes - offset);
      await this.#take(length);
      if (this.#hasEnded) return;
      const { bytes: data, crc32 } = await this.#chatStore.copies.read(head.copyId, offset, length);
      if (this.#hasEnded) return;
      const chunk = { offset, data, crc32 };
      const frame = CopyFrame.encode({ hello: undefined, begin: undefined, chunk }).finish();
      if (this.#link?.send(frame) !== true) {
        this.#finish(failed("the link took no more"));
        return;
      }
      this.#offset += data.length;
    }
  }

  #write(frame: Uint8Array): void {
    if (this.#link?.send(frame) !== true) this.#finish(failed("the link took no more"));
  }

  #heard(): void {
    this.#silence?.cancel();
    this.#silence = this.#clock.after(SILENCE_MS_MAX, () => {
      this.#finish(failed("the receiver has said nothing for too long"));
    });
  }

  #finish(outcome: SnapshotOutcome): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#silence?.cancel();
    this.#link?.close();
    this.#end.resolve(outcome);
  }
}
