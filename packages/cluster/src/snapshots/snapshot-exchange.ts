// Copies of the chat file between this node and its peers: what the core sends as MsgSnap leaves as a copy
// on a stream of its own, and what arrives so is told to the core when all of it is here, verified.
import { ParleyError } from "@parley/protocol";
import type { Message } from "@parley/raft";
import type { NodeTuning } from "../config.ts";
import type { Members } from "../membership/members.ts";
import { isVoter } from "../membership/membership.ts";
import type { PeerMesh } from "../peers/peer-mesh.ts";
import type { NodePorts } from "../ports.ts";
import type { Driver } from "../replication/driver.ts";
import type { LogCache } from "../replication/log-cache.ts";
import { SnapshotCache } from "./snapshot-cache.ts";
import type { SnapshotOffer } from "./snapshot-codec.ts";
import type { ChatFileDamaged, CopyHead, CopyStore } from "./snapshot-ports.ts";
import type { SnapshotConsumer } from "./snapshot-receiver.ts";
import { SnapshotSender } from "./snapshot-sender.ts";

/** After a transfer that failed the core is told so this much later, and begins again. */
const RETRY_MS = 500;

export interface SnapshotExchangeParts {
  readonly driver: Driver;
  readonly mesh: PeerMesh;
  readonly members: Members;
  readonly logCache: LogCache;
  readonly tuning: NodeTuning;
  readonly ports: NodePorts;
  readonly onDamaged: (error: ChatFileDamaged) => void;
}

export class SnapshotExchange implements SnapshotConsumer {
  readonly cache: SnapshotCache;
  readonly sender: SnapshotSender;
  readonly #driver: Driver;
  readonly #tuning: NodeTuning;
  readonly #ports: NodePorts;
  /** Peers whose request for a copy is being served. */
  readonly #serving = new Set<number>();
  /** By peer, the core's newest MsgSnap while its copy is under way. */
  readonly #newest = new Map<number, Message>();
  readonly #isWitness: boolean;
  #closed = false;
  /** For metrics and coverage. */
  installed = 0;

  constructor(parts: SnapshotExchangeParts) {
    const { driver, mesh, members, logCache, tuning, ports, onDamaged } = parts;
    this.#driver = driver;
    this.#tuning = tuning;
    this.#ports = ports;
    this.#isWitness = members.isWitness(members.raftId);
    this.cache = new SnapshotCache(
      ports,
      tuning,
      {
        get compactedIndex() {
          return logCache.compactedIndex;
        },
        get applied() {
          return driver.raft.applied;
        },
        get membership() {
          return members.membership;
        },
      },
      { onReady: () => driver.entriesLoaded(), onDamaged },
    );
    this.sender = new SnapshotSender(ports, mesh, this.cache, tuning, (peerId) =>
      isVoter(members.membership, peerId),
    );
  }

  /** For operators. */
  take(minRevision: number): Promise<CopyHead> {
    return this.cache.take(minRevision);
  }

  hold(head: CopyHead): void {
    this.cache.hold(head);
  }

  release(head: CopyHead): void {
    this.cache.release(head);
  }

  get copies(): CopyStore {
    return this.#ports.chatStore.copies;
  }

  get neededFrom(): number {
    return this.cache.neededFrom;
  }

  tidy(): void {
    this.cache.tidy();
  }

  close(): void {
    this.#closed = true;
    this.sender.close();
  }

  /** The core's MsgSnap: the copy that it is about goes to that peer. */
  send(message: Message): void {
    const { snapshot, to } = message;
    const head = snapshot === null ? undefined : this.cache.headOf(snapshot);
    if (head === undefined) {
      this.#report(to, false);
      return;
    }
    this.#newest.set(to, message);
    this.sender.send(to, { head, message }).then(({ kind }) => {
      if (kind === "done") this.#ended(message, true);
      else this.#ports.clock.after(RETRY_MS, () => this.#ended(message, false));
    });
  }

  /** The core would take the end of an earlier copy for that of the one that took its place, and begin yet another one. */
  #ended(message: Message, ok: boolean): void {
    if (this.#newest.get(message.to) !== message) return;
    this.#newest.delete(message.to);
    this.#report(message.to, ok);
  }

  /** A peer whose chat file is lost asks for a copy. */
  requested(peerId: number, minIndex: number): void {
    // Behind the one that asks, or a witness: another one will do.
    if (this.#isWitness || this.#serving.has(peerId) || this.#driver.raft.applied < minIndex)
      return;
    this.#serving.add(peerId);
    this.cache
      .take(minIndex)
      .then((head) => {
        if (head.index < minIndex || this.#closed) return undefined;
        return this.sender.send(peerId, { head, message: undefined });
      })
      .catch(() => {
        // The cache has said why there is none; the peer asks again, or somebody else.
      })
      .finally(() => this.#serving.delete(peerId));
  }

  leads(peerId: number): boolean {
    return this.#driver.raft.lead === peerId;
  }

  async refusal(
    _peerId: number,
    { head, message }: SnapshotOffer,
  ): Promise<ParleyError | undefined> {
    if (this.#isWitness)
      return new ParleyError("WITNESS", "this node is a witness and keeps no chat");
    if (message === undefined) {
      return new ParleyError(
        "INVALID_ARGUMENT",
        "this node has a chat state and asked for no copy",
      );
    }
    if (this.#driver.acknowledgeSnapshot(message)) {
      return new ParleyError("INVALID_ARGUMENT", `this node has ${head.index} already`);
    }
    return await roomFor(head.bytes, this.#tuning, this.#ports);
  }

  async install({ head, message }: SnapshotOffer): Promise<boolean> {
    if (message === undefined || this.#closed) return false;
    const isInstalled = await this.#driver.stepSnapshot(message, head);
    if (isInstalled) this.installed += 1;
    return isInstalled;
  }

  #report(peerId: number, ok: boolean): void {
    if (this.#closed) return;
    this.#driver.guard(() => this.#driver.raft.reportSnapshot(peerId, ok));
    this.#driver.schedulePump();
  }
}

/** Undefined = there is room for a copy of so many bytes, and the disk's reserve stays. */
export async function roomFor(
  bytes: number,
  tuning: NodeTuning,
  ports: Pick<NodePorts, "logStore">,
): Promise<ParleyError | undefined> {
  const free = await ports.logStore.freeBytes();
  if (free - bytes >= tuning.diskReserveBytes) return undefined;
  return new ParleyError(
    "DISK_FULL",
    `a copy of ${bytes} bytes does not fit: the disk has only ${free} left`,
  );
}
