// Sends one snapshot to one peer in checksummed chunks. The receiver says where to begin, so a
// transfer that broke off is resumed.
import {
  CongestionWindow,
  CopyFrame,
  CopyProgress,
  CopyState,
  type InFlight,
  ParleyError,
} from "@parley/protocol";
import type { ClusterTuning } from "../config.ts";
import { detailOf } from "../errors.ts";
import type { Members } from "../membership/members.ts";
import { isVoter } from "../membership/membership.ts";
import type { PeerMesh } from "../peers/peer-mesh.ts";
import type {
  ClusterPorts,
  MonotonicClock,
  OutgoingLink,
  OutgoingLinkEvents,
  Timer,
} from "../ports.ts";
import {
  CHUNK_BYTES_MAX,
  encodeBeginFrame,
  encodeHelloFrame,
  SILENCE_MS_MAX,
  type SnapshotOffer,
  WINDOW_CHUNKS,
} from "./snapshot-codec.ts";
import type { TokenBucket } from "./token-bucket.ts";

/** A snapshot has its own connection, but shares the line with messages and heartbeats. */
const QUEUE_MS = 100;

interface Failure {
  readonly detail: string;
  /** The snapshot itself is bad, and of no use to anybody else. */
  readonly isCorrupt: boolean;
}

export function chunkBytesOf({ copyChunkBytes }: ClusterTuning): number {
  return Math.min(copyChunkBytes, CHUNK_BYTES_MAX);
}

interface Needs {
  readonly tuning: ClusterTuning;
  readonly clock: MonotonicClock;
  readonly ports: Pick<ClusterPorts, "transport" | "store">;
  readonly mesh: Pick<PeerMesh, "helloTo" | "checkHello">;
  readonly members: Pick<Members, "membership">;
}

export class SnapshotSender {
  resumedFrom = 0;
  readonly #node: Needs;
  readonly #peerId: number;
  readonly #offer: SnapshotOffer;
  readonly #bucket: TokenBucket;
  readonly #end = Promise.withResolvers<Failure | undefined>();
  /** In chunks. */
  readonly #window = new CongestionWindow({ step: 1, max: WINDOW_CHUNKS, queueMs: QUEUE_MS });
  readonly #chunks: { readonly end: number; readonly sent: InFlight }[] = [];
  #link: OutgoingLink | undefined;
  #silence: Timer | undefined;
  #hasEnded = false;
  #isGreeted = false;
  #isPumping = false;
  #offset = 0;
  /** -1 until the receiver has said where to begin. */
  #received = -1;

  constructor(node: Needs, peerId: number, offer: SnapshotOffer, bucket: TokenBucket) {
    this.#node = node;
    this.#peerId = peerId;
    this.#offer = offer;
    this.#bucket = bucket;
  }

  get progress(): { readonly index: number; readonly bytesLeft: number } {
    const { index, bytes } = this.#offer.head;
    return { index, bytesLeft: bytes - Math.max(0, this.#received) };
  }

  /** Never rejects. */
  run(address: string): Promise<Failure | undefined> {
    const { mesh, ports } = this.#node;
    const events: OutgoingLinkEvents = {
      onOpen: () => this.#write(encodeHelloFrame(mesh.helloTo(this.#peerId))),
      onFrame: (frame) => this.#receive(frame),
      onEnd: (end, detail) => this.fail(`${end}: ${detail}`),
      onDrain: () => void this.#pump(),
    };
    this.#heard();
    this.#link = ports.transport.dialSnapshot(address, events, mesh.helloTo(this.#peerId).toNodeId);
    return this.#end.promise;
  }

  fail(detail: string, isCorrupt = false): void {
    this.#finish({ detail, isCorrupt });
  }

  #receive(bytes: Uint8Array): void {
    if (this.#hasEnded) return;
    let progress: CopyProgress;
    try {
      progress = CopyProgress.decode(bytes);
    } catch {
      this.fail("the receiver's answer is malformed");
      return;
    }
    this.#heard();
    const error = progress.error && ParleyError.fromWire(progress.error);
    if (error !== undefined) this.fail(error.message, error.reason === "CORRUPT");
    else if (!this.#isGreeted) this.#greeted(progress);
    else if (progress.state === CopyState.COPY_STATE_DONE) this.#finish(undefined);
    else if (progress.state === CopyState.COPY_STATE_RECEIVING) this.#acknowledged(progress);
  }

  #greeted({ hello }: CopyProgress): void {
    this.#isGreeted = true;
    const refusal = hello && this.#node.mesh.checkHello(this.#peerId, hello);
    if (hello === undefined) this.fail("the first frame must be a hello");
    else if (refusal !== undefined) this.fail(refusal.message);
    else this.#write(encodeBeginFrame(this.#offer));
  }

  #acknowledged({ received }: CopyProgress): void {
    const isFirst = this.#received < 0;
    if (received > (isFirst ? this.#offer.head.bytes : this.#offset) || received < this.#received) {
      this.fail("unexpected answer from the receiver");
      return;
    }
    this.#received = received;
    while (this.#chunks[0] !== undefined && this.#chunks[0].end <= received) {
      this.#window.acknowledged(this.#chunks[0].sent, this.#node.clock.monotonicMs());
      this.#chunks.shift();
    }
    if (isFirst) {
      this.#offset = received;
      this.resumedFrom = received;
    }
    void this.#pump();
  }

  async #pump(): Promise<void> {
    if (this.#isPumping || this.#received < 0) return;
    this.#isPumping = true;
    const { members, tuning, ports, clock } = this.#node;
    const { head } = this.#offer;
    const chunkBytes = chunkBytesOf(tuning);
    try {
      while (!this.#hasEnded && this.#offset < head.bytes) {
        const offset = this.#offset;
        if (this.#chunks.length >= this.#window.size) break;
        const length = Math.min(chunkBytes, head.bytes - offset);
        // Voters go first, because a commit may depend on them.
        await this.#bucket.take(length, isVoter(members.membership, this.#peerId));
        if (this.#hasEnded) break;
        const { bytes: data, crc32 } = await ports.store.snapshots.read(
          head.snapshotId,
          offset,
          length,
        );
        if (this.#hasEnded) break;
        const chunk = { offset, data, crc32 };
        this.#write(CopyFrame.encode({ hello: undefined, begin: undefined, chunk }).finish());
        this.#offset += data.length;
        this.#chunks.push({ end: this.#offset, sent: this.#window.sent(1, clock.monotonicMs()) });
      }
    } catch (error) {
      this.fail(`failed to read the snapshot: ${detailOf(error)}`, true);
    }
    this.#isPumping = false;
  }

  #write(frame: Uint8Array): void {
    if (this.#link?.send(frame) !== true) this.fail("the link stopped accepting data");
  }

  #heard(): void {
    this.#silence?.cancel();
    this.#silence = this.#node.clock.after(SILENCE_MS_MAX, () => {
      this.fail("the receiver timed out");
    });
  }

  #finish(failure: Failure | undefined): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#silence?.cancel();
    this.#link?.close();
    this.#end.resolve(failure);
  }
}
