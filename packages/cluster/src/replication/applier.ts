// Feeds the state store one job at a time: a batch of committed entries, or a snapshot to install.
//
// An install replaces the state and resets the log, so it must be ordered with both. It waits for
// the batch under way, and drops the queued entries, which the snapshot covers. The core's later
// writes to the log are held back until it is done.
import { decodeConfChange, type Entry, type HardState, type Message } from "@parley/raft";
import type { Members } from "../membership/members.ts";
import { afterChange } from "../membership/membership.ts";
import type { ClusterPorts, Logger, Membership, MonotonicClock } from "../ports.ts";
import type { Batch, SnapshotHead, StoredState } from "../state-machine.ts";
import { Throttle } from "../time/timers.ts";
import type { Driver } from "./driver.ts";
import type { LogCache } from "./log-cache.ts";

/** So many entries are worth a batch even if nobody waits for them. */
const BATCH_ENTRIES = 64;
const NO_BYTES = new Uint8Array(0);

interface Needs {
  readonly clock: MonotonicClock;
  readonly logger: Logger;
  readonly ports: Pick<ClusterPorts, "store" | "machine">;
  readonly members: Pick<Members, "membership" | "asOf" | "replace">;
  readonly cache: Pick<LogCache, "reset">;
}

export interface ApplyListener {
  /** Whether a write or a read waits for an entry up to `index`. */
  awaits(index: number): boolean;
  onApplied(batch: Batch): void;
  onInstalled(state: StoredState): void;
}

interface Offer {
  readonly head: SnapshotHead;
  readonly resolve: (isInstalled: boolean) => void;
}

/** An offer that the core has accepted. */
interface Install extends Offer {
  readonly message: Message;
  /** The core's later writes. They wait, because the log store must get all in order. */
  readonly held: Message[];
}

export class Applier {
  readonly #node: Needs;
  readonly #driver: Driver;
  readonly #listener: ApplyListener | undefined;
  readonly #throttle: Throttle;
  /** Bounded by what the core lets be under way at once. */
  #queue: { entries: Entry[]; responses: Message[] } = { entries: [], responses: [] };
  #isBusy = false;
  #offer: Offer | undefined;
  #install: Install | undefined;

  /** Without a listener, committed entries are skipped instead of applied. */
  constructor(node: Needs, driver: Driver, listener: ApplyListener | undefined) {
    this.#node = node;
    this.#driver = driver;
    this.#listener = listener;
    this.#throttle = new Throttle(node.clock, () => this.next());
  }

  get isIdle(): boolean {
    return !this.#isBusy && this.#queue.entries.length === 0;
  }

  get isInstalling(): boolean {
    return this.#install !== undefined;
  }

  enqueue({ entries, responses }: Message): void {
    for (const entry of entries) this.#queue.entries.push(entry);
    this.#queue.responses.push(...responses);
  }

  /** Begins the next job, if one is due. */
  next(): void {
    const driver = this.#driver;
    const install = this.#install;
    if (this.#isBusy || driver.isStopped || (install === undefined && !this.#isBatchDue())) return;
    this.#isBusy = true;
    const { entries, responses } = this.#queue;
    this.#queue = { entries: [], responses: [] };
    // A snapshot covers the entries that were queued before it.
    const job = install === undefined ? this.#apply(entries) : this.#installNow(install);
    job.then(() => {
      this.#isBusy = false;
      if (install !== undefined) {
        this.#install = undefined;
        responses.push(...install.message.responses);
        install.resolve(true);
      }
      driver.onApplierDone(responses, install?.held);
    }, driver.fail);
  }

  #isBatchDue(): boolean {
    const { raft } = this.#driver;
    const last = this.#queue.entries.at(-1);
    if (last === undefined) return false;
    if (this.#listener === undefined) return true;
    return (
      this.#listener.awaits(last.index) ||
      raft.commit - raft.applied >= BATCH_ENTRIES ||
      // An operator who has seen one membership change may ask for the next at once.
      this.#queue.entries.some(({ type }) => type !== "EntryNormal") ||
      this.#throttle.allows()
    );
  }

  /** A configuration change ends its batch. */
  async #apply(entries: readonly Entry[]): Promise<void> {
    if (this.#listener === undefined) return;
    // Once the core has a snapshot's membership, no earlier entry may change it.
    for (let from = 0; from < entries.length && this.#install === undefined; ) {
      let to = from;
      while (entries[to]?.type === "EntryNormal") to += 1;
      const change = entries[to];
      const batch = await this.#node.ports.store.apply({
        entries: entries.slice(from, to + 1).map(({ index, term, type, data }) => ({
          index,
          term,
          command: type === "EntryNormal" ? data : NO_BYTES,
        })),
        confState: change && this.#applyConfChange(change),
      });
      if (this.#driver.isStopped) return;
      this.#listener.onApplied(batch);
      from = to + 1;
    }
  }

  #applyConfChange({ index, data }: Entry): Membership | undefined {
    const { members } = this.#node;
    const decoded = decodeConfChange(data);
    // Every node skips a malformed change. A witness's membership may be newer than its log.
    if (!decoded.ok || index <= members.asOf) return undefined;
    const confState = this.#driver.raft.applyConfChange(decoded.change);
    members.replace(afterChange(members.membership, decoded.change, confState), index);
    return members.membership;
  }

  /** Steps a MsgSnap whose snapshot is here and verified. False if the core has no use for it. */
  offer(message: Message, head: SnapshotHead): Promise<boolean> {
    return new Promise((resolve) => {
      if (this.isInstalling) throw new Error("two snapshots are offered at once");
      this.#offer = { head, resolve };
      this.#driver.step(message);
      this.#driver.pump();
      this.#offer = undefined;
      if (!this.isInstalling) resolve(false);
    });
  }

  /** Takes over a write of the core that is a snapshot, or has to wait for one. */
  intercepts(message: Message): boolean {
    if (this.#install !== undefined) {
      this.#install.held.push(message);
      return true;
    }
    const { snapshot } = message;
    if (snapshot === null) return false;
    if (this.#offer?.head.index !== snapshot.index) {
      throw new Error(`a snapshot as of ${snapshot.index} was accepted, but it has not arrived`);
    }
    this.#install = { ...this.#offer, message, held: [] };
    this.next();
    return true;
  }

  async #installNow({ head, message }: Install): Promise<void> {
    const { ports, cache, logger } = this.#node;
    const { log, state } = await ports.machine.install(head, hardStateOf(message));
    if (this.#driver.isStopped) return;
    cache.reset(log);
    logger.info({ index: head.index, bytes: head.bytes }, "installed a snapshot");
    this.#listener?.onInstalled(state);
  }
}

/** Undefined = unchanged. */
export function hardStateOf({ term, vote, commit }: Message): HardState | undefined {
  return term === 0 && vote === 0 && commit === 0 ? undefined : { term, vote, commit };
}
