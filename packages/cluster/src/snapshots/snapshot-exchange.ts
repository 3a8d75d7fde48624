// Snapshots between this node and its peers. The core's MsgSnap leaves as a copy of the state, on a
// stream of its own. The receiving core hears of it once the whole snapshot is there and verified.
import { ParleyError } from "@parley/protocol";
import type { RawNode } from "@parley/raft";
import { type Message, makeMessage, type Snapshot, type Unavailable } from "@parley/raft";
import type { ClusterTuning } from "../config.ts";
import type { Members } from "../membership/members.ts";
import type { PeerMesh } from "../peers/peer-mesh.ts";
import type { ClusterPorts, Logger, MonotonicClock } from "../ports.ts";
import type { Driver } from "../replication/driver.ts";
import type { LogCache } from "../replication/log-cache.ts";
import type { SnapshotCache } from "./snapshot-cache.ts";
import type { SnapshotOffer } from "./snapshot-codec.ts";
import type { SnapshotConsumer } from "./snapshot-receiver.ts";
import { chunkBytesOf, SnapshotSender } from "./snapshot-sender.ts";
import { TokenBucket } from "./token-bucket.ts";
import { headOfWitnessSnapshot, witnessSnapshot } from "./witness-snapshot.ts";

/** The core hears of a failed transfer this much later, and then begins again. */
const RETRY_MS = 500;

interface Needs {
  readonly tuning: ClusterTuning;
  readonly clock: MonotonicClock;
  readonly logger: Logger;
  readonly ports: Pick<ClusterPorts, "transport" | "store" | "logStore">;
  readonly raft: RawNode;
  readonly driver: Pick<Driver, "run" | "acknowledgeSnapshot" | "applier" | "fail">;
  readonly cache: Pick<LogCache, "compactedIndex" | "term">;
  readonly members: Pick<Members, "membership" | "asOf" | "isWitness">;
  readonly mesh: Pick<PeerMesh, "addressOf" | "helloTo" | "checkHello">;
  readonly snapshotCache: SnapshotCache;
  readonly isLeader: boolean;
  readonly isWitness: boolean;
  readonly isHalted: boolean;
  /** A witness's snapshot is small, and travels in a peer frame like any other message. */
  readonly frames: { send(message: Message): void };
}

export class SnapshotExchange implements SnapshotConsumer {
  readonly counts = { snapshotsSent: 0, snapshotsInstalled: 0 };
  readonly #node: Needs;
  /** Shared by all transfers, so that heartbeats and writes keep their latency. */
  readonly #bucket: TokenBucket;
  readonly #senders = new Map<number, SnapshotSender>();
  /** Peers whose own request is being served. */
  readonly #serving = new Set<number>();
  /** The core's newest MsgSnap to each peer, while it is under way. */
  readonly #newest = new Map<number, Message>();

  constructor(node: Needs) {
    const { clock, tuning } = node;
    this.#node = node;
    this.#bucket = new TokenBucket(clock, tuning.copyBytesPerSecond, chunkBytesOf(tuning));
  }

  /** For the core: what a follower gets when the log cannot catch it up. */
  for(to: number, indexMax: number): Snapshot | Unavailable {
    const { members, snapshotCache } = this.#node;
    return members.isWitness(to) ? witnessSnapshot(this.#node, indexMax) : snapshotCache.snapshot();
  }

  /** Sends the snapshot behind a MsgSnap. */
  send(message: Message): void {
    const { snapshotCache, driver, raft, clock } = this.#node;
    const { snapshot, to } = message;
    const head = snapshot === null ? undefined : snapshotCache.headOf(snapshot);
    if (head === undefined) {
      driver.run(() => raft.reportSnapshot(to, false));
      return;
    }
    this.#newest.set(to, message);
    const report = (isSent: boolean) => {
      // The core would take the end of a replaced transfer for the end of its successor.
      if (this.#newest.get(to) !== message) return;
      this.#newest.delete(to);
      driver.run(() => raft.reportSnapshot(to, isSent));
    };
    void this.#transfer(to, { head, message }).then((isSent) => {
      if (isSent) report(true);
      else clock.after(RETRY_MS, () => report(false));
    });
  }

  /** A recovering peer asks for a snapshot. If none comes, it asks again or elsewhere. */
  requested(to: number, minIndex: number): void {
    const node = this.#node;
    const { id: from, term, applied } = node.raft;
    if (node.members.isWitness(to)) {
      const snapshot = witnessSnapshot(node, applied);
      // A MsgSnap from anybody else would pass for a leader's.
      if (!node.isLeader || snapshot === "unavailable") return;
      node.frames.send(makeMessage({ type: "MsgSnap", from, to, term, snapshot }));
    } else if (!node.isWitness && !this.#serving.has(to) && applied >= minIndex) {
      this.#serving.add(to);
      node.snapshotCache
        .take(minIndex)
        .then((head) => head.index >= minIndex && !node.isHalted && this.#transfer(to, { head }))
        // The cache has logged why there is none.
        .catch(() => {})
        .finally(() => this.#serving.delete(to));
    }
  }

  async #transfer(peer: number, offer: SnapshotOffer): Promise<boolean> {
    const { mesh, snapshotCache, logger } = this.#node;
    const { head } = offer;
    const address = mesh.addressOf(peer);
    if (address === undefined) return false;
    // The earlier transfer may hang.
    this.#senders.get(peer)?.fail("replaced by another snapshot");
    const sender = new SnapshotSender(this.#node, peer, offer, this.#bucket);
    this.#senders.set(peer, sender);
    snapshotCache.hold(head);
    const failure = await sender.run(address);
    snapshotCache.release(head);
    if (this.#senders.get(peer) === sender) this.#senders.delete(peer);
    const fields = { peer, index: head.index, bytes: head.bytes, from: sender.resumedFrom };
    if (failure === undefined) {
      this.counts.snapshotsSent += 1;
      logger.info(fields, "sent a snapshot");
      return true;
    }
    logger.warn({ ...fields, detail: failure.detail }, "failed to send a snapshot");
    // It may have been damaged on this disk after it was verified.
    if (failure.isCorrupt) snapshotCache.drop(head);
    return false;
  }

  inFlight(peerId: number): SnapshotSender["progress"] | undefined {
    return this.#senders.get(peerId)?.progress;
  }

  close(): void {
    for (const sender of this.#senders.values()) sender.fail("the node is stopping");
  }

  // ---- Receiving -------------------------------------------------------------------------------

  leads(peerId: number): boolean {
    return this.#node.raft.lead === peerId;
  }

  async refusal({ head, message }: SnapshotOffer): Promise<ParleyError | undefined> {
    const { isWitness, driver } = this.#node;
    const useless = (why: string) => new ParleyError("INVALID_ARGUMENT", why);
    if (isWitness) return new ParleyError("WITNESS", "this node is a witness and stores no state");
    if (message === undefined) return useless("this data node didn't request a snapshot");
    if (driver.acknowledgeSnapshot(message)) return useless(`already at index ${head.index}`);
    return await roomFor(head.bytes, this.#node);
  }

  async install({ head, message }: SnapshotOffer): Promise<boolean> {
    if (message === undefined || this.#node.isHalted) return false;
    const isInstalled = await this.#node.driver.applier.offer(message, head);
    if (isInstalled) this.counts.snapshotsInstalled += 1;
    return isInstalled;
  }

  /** A snapshot that arrives during an install is dropped. The leader sends it again. */
  installAsWitness(message: Message): void {
    const { driver } = this.#node;
    if (message.snapshot === null || driver.applier.isInstalling) return;
    if (driver.acknowledgeSnapshot(message)) return;
    const head = headOfWitnessSnapshot(message.snapshot);
    if (head !== undefined) driver.applier.offer(message, head).catch(driver.fail);
  }
}

/** Refuses a snapshot that would eat into the disk's reserve. */
export async function roomFor(
  bytes: number,
  node: Pick<Needs, "ports" | "tuning">,
): Promise<ParleyError | undefined> {
  const free = await node.ports.logStore.freeBytes();
  if (free - bytes >= node.tuning.diskReserveBytes) return undefined;
  const message = `a snapshot of ${bytes} bytes does not fit: the disk has only ${free} left`;
  return new ParleyError("DISK_FULL", message);
}
