// Receives one snapshot at a time: written as it comes, verified as a whole, then installed.
// What breaks off stays on disk, so the next attempt can resume.
import {
  type CopyBegin,
  type CopyChunk,
  CopyFrame,
  CopyState,
  ParleyError,
  type PeerHello,
} from "@parley/protocol";
import { detailOf } from "../errors.ts";
import { certificateMismatch } from "../peers/handshake.ts";
import { GREETING_MS_MAX } from "../peers/peer-link.ts";
import type { PeerMesh } from "../peers/peer-mesh.ts";
import type { ClusterPorts, IncomingLink, IncomingLinkEvents, Timer } from "../ports.ts";
import type { SnapshotHead, SnapshotStore } from "../state-machine.ts";
import {
  CHUNK_BYTES_MAX,
  encodeProgress,
  FRAME_BYTES_MAX,
  offerFromWire,
  SILENCE_MS_MAX,
  type SnapshotOffer,
  WINDOW_CHUNKS,
} from "./snapshot-codec.ts";

const LINKS_MAX = 16;
const WAITING_BYTES_MAX = WINDOW_CHUNKS * CHUNK_BYTES_MAX;
/** How often the sender is told that a long verification goes on. */
const VERIFYING_MS = 2_000;

/** A running node, or a recovering one. */
export interface SnapshotConsumer {
  leads(peerId: number): boolean;
  refusal(offer: SnapshotOffer): Promise<ParleyError | undefined>;
  /** The snapshot is on disk and verified. Resolves with false if it is of no use. */
  install(offer: SnapshotOffer): Promise<boolean>;
}

export class SnapshotReceiver {
  consumer: SnapshotConsumer | undefined;
  readonly mesh: PeerMesh;
  readonly ports: Pick<ClusterPorts, "clock" | "logger">;
  readonly #snapshots: SnapshotStore;
  readonly #links = new Set<Reception>();
  #current: Reception | undefined;
  #closed = false;
  #complainedOf = "";

  constructor(snapshots: SnapshotStore, mesh: PeerMesh, ports: SnapshotReceiver["ports"]) {
    this.#snapshots = snapshots;
    this.mesh = mesh;
    this.ports = ports;
  }

  accept(link: IncomingLink): IncomingLinkEvents {
    if (this.#closed || this.#links.size >= LINKS_MAX) {
      link.close();
      return { onFrame: () => {}, onEnd: () => {} };
    }
    const reception = new Reception(link, this);
    this.#links.add(reception);
    return { onFrame: (bytes) => reception.receive(bytes), onEnd: () => reception.end() };
  }

  close(): void {
    this.#closed = true;
    for (const reception of this.#links) reception.end();
  }

  /** Gives the disk to this reception. Resolves with the offset to resume from. */
  async begin(reception: Reception, offer: SnapshotOffer): Promise<number> {
    const current = this.#current;
    if (current !== undefined && !givesWay(current, reception, this.#readyConsumer)) {
      throw new ParleyError("OVERLOADED", "already receiving another snapshot");
    }
    this.#current = reception;
    current?.end();
    // The earlier transfer may be complete. Installing it can end a recovery and change the
    // consumer, so the consumer is asked only afterwards.
    await current?.work;
    const refusal = await this.#readyConsumer.refusal(offer);
    if (refusal?.reason === "DISK_FULL") this.#cannotKeep(offer.head, refusal);
    if (refusal !== undefined) throw refusal;
    return await this.#snapshots.receive(offer.head);
  }

  write({ offset, data: bytes, crc32 }: CopyChunk, { head }: SnapshotOffer): Promise<void> {
    const written = this.#snapshots.write(offset, { bytes, crc32 });
    return written.catch((error: unknown) => this.#cannotKeep(head, error));
  }

  async finish({ peerId }: Reception, offer: SnapshotOffer): Promise<void> {
    try {
      await this.#snapshots.finish(offer.head);
    } catch (error) {
      const fields = { peer: peerId, index: offer.head.index, detail: detailOf(error) };
      this.ports.logger.error(fields, "received a damaged snapshot; fetching it again");
      throw new ParleyError("CORRUPT", fields.detail);
    }
    if (this.consumer === undefined) throw new ParleyError("NOT_READY", "the node is stopping");
    if (await this.consumer.install(offer)) return;
    await this.#snapshots.discard();
    throw new ParleyError("INVALID_ARGUMENT", "this node can't use this snapshot");
  }

  ended(reception: Reception): void {
    this.#links.delete(reception);
    if (this.#current === reception) this.#current = undefined;
  }

  /** Logs once for each snapshot, because its sender keeps trying. */
  #cannotKeep({ snapshotId, index }: SnapshotHead, error: unknown): never {
    const text = "failed to store a snapshot; this node's state is unchanged";
    const detail = detailOf(error);
    if (this.#complainedOf !== snapshotId) this.ports.logger.error({ index, detail }, text);
    this.#complainedOf = snapshotId;
    throw error;
  }

  get #readyConsumer(): SnapshotConsumer {
    if (this.consumer !== undefined) return this.consumer;
    throw new ParleyError("NOT_READY", "the node is still starting");
  }
}

/**
 * A transfer yields to its own sender, whose first attempt hangs. It also yields to the leader:
 * the first sender may be long gone, and a majority may be waiting for this node (P7).
 */
function givesWay(current: Reception, next: Reception, consumer: SnapshotConsumer): boolean {
  if (current.isFinishing) return false;
  if (current.peerId === next.peerId) return true;
  return consumer.leads(next.peerId) && !consumer.leads(current.peerId);
}

/** One incoming stream. */
class Reception {
  /** 0 = it has not greeted. */
  peerId = 0;
  isFinishing = false;
  /** Resolves when all that it has begun on the disk is over. */
  work = Promise.resolve();
  readonly #link: IncomingLink;
  readonly #receiver: SnapshotReceiver;
  #silence: Timer | undefined;
  #hasBegun = false;
  #offer: SnapshotOffer | undefined;
  #expected = 0;
  #written = 0;
  #hasEnded = false;
  #hasFailed = false;

  constructor(link: IncomingLink, receiver: SnapshotReceiver) {
    this.#link = link;
    this.#receiver = receiver;
    this.#listen(GREETING_MS_MAX);
  }

  receive(bytes: Uint8Array): void {
    if (this.#hasEnded) return;
    let frame: CopyFrame;
    try {
      if (bytes.length > FRAME_BYTES_MAX) throw new RangeError("too large");
      frame = CopyFrame.decode(bytes);
    } catch {
      this.#refuse(new ParleyError("MALFORMED", "not a snapshot frame"));
      return;
    }
    this.#listen(SILENCE_MS_MAX);
    if (this.peerId === 0) this.#greet(frame.hello);
    else if (frame.begin !== undefined && !this.#hasBegun) this.#begin(frame.begin);
    else if (frame.chunk !== undefined && this.#offer !== undefined)
      this.#take(frame.chunk, this.#offer);
    else this.#refuse(new ParleyError("MALFORMED", "frame out of order"));
  }

  end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#silence?.cancel();
    this.#link.close();
    // What is under way ends first: nobody else may touch the file until then.
    this.work = this.work.then(() => this.#receiver.ended(this));
  }

  #greet(hello: PeerHello | undefined): void {
    if (hello === undefined) {
      this.#refuse(new ParleyError("MALFORMED", "the first frame must be a hello"));
      return;
    }
    const answer = certificateMismatch(hello, this.#link) ?? this.#receiver.mesh.greet(hello);
    if (answer instanceof ParleyError) {
      this.#refuse(answer);
      return;
    }
    this.peerId = hello.raftId;
    this.#link.send(encodeProgress({ hello: answer }));
  }

  #begin(begin: CopyBegin): void {
    this.#hasBegun = true;
    this.#run(async () => {
      const offer = offerFromWire(begin, this.peerId, this.#receiver.mesh.raftId);
      if (!offer) throw new ParleyError("MALFORMED", "invalid snapshot header");
      const from = await this.#receiver.begin(this, offer);
      if (this.#hasEnded) return;
      this.#offer = offer;
      this.#expected = from;
      this.#written = from;
      this.#report(from);
      if (from === offer.head.bytes) await this.#finish(offer);
    });
  }

  #take(chunk: CopyChunk, offer: SnapshotOffer): void {
    const { length } = chunk.data;
    const isNext = chunk.offset === this.#expected && length > 0 && length <= CHUNK_BYTES_MAX;
    const waiting = this.#expected - this.#written;
    if (!isNext || waiting > WAITING_BYTES_MAX || chunk.offset + length > offer.head.bytes) {
      this.#refuse(new ParleyError("MALFORMED", "chunk out of order"));
      return;
    }
    this.#expected += length;
    this.#run(async () => {
      if (this.#hasFailed) return;
      await this.#receiver.write(chunk, offer);
      this.#written += length;
      // A whole snapshot is of use also when its sender has gone.
      if (!this.#hasEnded) this.#report(this.#written);
      if (this.#written === offer.head.bytes) await this.#finish(offer);
    });
  }

  async #finish(offer: SnapshotOffer): Promise<void> {
    this.isFinishing = true;
    this.#silence?.cancel();
    this.#keepAlive();
    try {
      await this.#receiver.finish(this, offer);
    } finally {
      this.#silence?.cancel();
    }
    this.#link.send(encodeProgress({ state: CopyState.COPY_STATE_DONE, received: this.#written }));
    this.end();
  }

  #keepAlive(): void {
    const state = CopyState.COPY_STATE_VERIFYING;
    this.#link.send(encodeProgress({ state, received: this.#written }));
    this.#silence = this.#receiver.ports.clock.after(VERIFYING_MS, () => this.#keepAlive());
  }

  #report(received: number): void {
    this.#link.send(encodeProgress({ state: CopyState.COPY_STATE_RECEIVING, received }));
  }

  /** Runs in order, even after the link broke. The first failure ends the link. */
  #run(work: () => Promise<void>): void {
    this.work = this.work.then(work).catch((error: unknown) => {
      this.#hasFailed = true;
      this.#refuse(ParleyError.from(error));
    });
  }

  #refuse(error: ParleyError): void {
    if (this.#hasEnded) return;
    this.#link.send(encodeProgress({ error: error.toWire() }));
    this.end();
  }

  #listen(ms: number): void {
    if (this.isFinishing) return;
    this.#silence?.cancel();
    this.#silence = this.#receiver.ports.clock.after(ms, () => {
      this.#refuse(new ParleyError("DEADLINE_EXCEEDED", "the sender timed out"));
    });
  }
}
