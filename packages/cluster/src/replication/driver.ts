// Drives the core on asynchronous storage writes: ready → persist and send in
// parallel → apply → answer. Everything here runs on the loop; the disk work is behind the ports.
import type { AppliedBatch } from "@parley/chat";
import type { LogReach } from "@parley/protocol";
import {
  type ConfChange,
  type ConfState,
  decodeConfChange,
  type Entry,
  type HardState,
  LOCAL_APPEND_THREAD,
  LOCAL_APPLY_THREAD,
  type Message,
  NO_LIMIT,
  RawNode,
  type ReadState,
  type StateType,
} from "@parley/raft";
import type { NodeTuning } from "../config.ts";
import type {
  ChatStore,
  ChatStoreState,
  Clock,
  CopyHead,
  Logger,
  LogStore,
  Membership,
  Random,
  Timer,
} from "../ports.ts";
import { type Install, InstallQueue } from "../snapshots/install-queue.ts";
import { wipedDisk } from "../startup-error.ts";
import { Throttle } from "../throttle.ts";
import type { LogCache } from "./log-cache.ts";
import { TornLog } from "./torn-log.ts";

/** One frame of a link: see there. */
const MAX_SIZE_PER_MESSAGE = 256 * 1024;
const MAX_COMMITTED_SIZE = 1024 * 1024;
const MAX_UNCOMMITTED_BYTES = 32 * 1024 * 1024;
const MAX_INFLIGHT_MESSAGES = 256;
const MAX_INFLIGHT_BYTES = 8 * 1024 * 1024;
/** So many entries are worth a batch, whether or not somebody waits for them. */
const BATCH_ENTRIES = 64;
const NO_BYTES = new Uint8Array(0);

/** How often a node looks around: with each heartbeat, within bounds. */
export function lookMsOf({ heartbeatTicks, tickMs }: NodeTuning): number {
  return Math.min(Math.max(heartbeatTicks * tickMs, 50), 250);
}

export interface DriverEvents {
  /** To a peer; the driver calls `flush` when a turn's messages are out. */
  send(message: Message): void;
  flush(): void;
  /** Proposes what came in this turn; called before the core is asked what it has ready. */
  propose(): void;
  /** Every `lookMsOf`, in the turn of a tick: an idle node has this one timer. */
  look(): void;
  /** Whether somebody here waits for an entry up to `index` to be applied. */
  isAwaited(index: number): boolean;
  /** Entries were applied and are visible to reads. */
  onApplied(batch: AppliedBatch): void;
  /** A copy of the chat file has taken its place, and is visible to reads. */
  onInstalled(chat: ChatStoreState): void;
  onReadState(state: ReadState): void;
  /** A configuration change was applied to the core; what it returns is stored with its entry. */
  onConfChange(index: number, change: ConfChange, confState: ConfState): Membership;
  /** This node's leader, its own role or its term is another one now; once for all that changed in a turn. */
  onLeadershipChanged(): void;
  /** Storage failed or an invariant broke: the node must stop, at once and for good. */
  onFatal(error: unknown): void;
}

export interface DriverPorts {
  readonly clock: Clock;
  readonly random: Random;
  readonly logStore: LogStore;
  /** Undefined while this node has no chat state: it votes and stores entries, and applies nothing. */
  readonly chatStore: Pick<ChatStore, "apply" | "install"> | undefined;
  readonly logger: Logger;
}

/** What the driver has to know of the membership that the core has. */
export interface MembershipInForce {
  /** Configuration changes up to this index are in it. */
  readonly asOf: number;
  isWitness(raftId: number): boolean;
}

export interface DriverParts {
  readonly raftId: number;
  readonly applied: number;
  readonly cache: LogCache;
  readonly tuning: NodeTuning;
  readonly ports: DriverPorts;
  readonly events: DriverEvents;
  readonly membership?: MembershipInForce;
}

export class Driver {
  readonly raft: RawNode;
  readonly #ports: DriverPorts;
  readonly #cache: LogCache;
  readonly #tuning: NodeTuning;
  readonly #events: DriverEvents;
  readonly #membership: MembershipInForce;
  readonly #installs = new InstallQueue();
  #applyQueue: { entries: Entry[]; responses: Message[] } = { entries: [], responses: [] };
  readonly #applyThrottle: Throttle;
  #applying = false;
  #pumpScheduled = false;
  #pumping = false;
  #stopped = false;
  #tickTimer: Timer | undefined;
  #lastTickMs: number;
  #lookedMs = 0;
  #leadership: { readonly lead: number; readonly state: StateType; readonly term: number };
  /** The time that this process was not held up for, as the core's clock has it. */
  #awakeMs = 0;
  #appendsPending = 0;
  /** On that clock. */
  #oldestAppendMs = 0;
  /** How often this process was held up for an election timeout. */
  stalls = 0;
  #heldUpUntilMs: number;
  /** Undefined: nothing that may have been acknowledged was torn. */
  readonly #torn: TornLog | undefined;

  constructor(parts: DriverParts) {
    const {
      raftId,
      applied,
      cache,
      tuning,
      ports,
      membership = { asOf: 0, isWitness: () => false },
    } = parts;
    this.#membership = membership;
    this.#ports = ports;
    this.#cache = cache;
    this.#tuning = tuning;
    this.#events = parts.events;
    this.#applyThrottle = new Throttle(ports.clock, () => this.#applyNext());
    this.#torn = cache.isUnproven ? new TornLog(ports) : undefined;
    this.raft = new RawNode({
      id: raftId,
      storage: cache,
      applied,
      electionTick: tuning.electionTicks,
      heartbeatTick: tuning.heartbeatTicks,
      random: (bound) => ports.random.int(bound),
      asyncStorageWrites: true,
      maxSizePerMsg: MAX_SIZE_PER_MESSAGE,
      maxCommittedSizePerReady: MAX_COMMITTED_SIZE,
      maxUncommittedEntriesSize: MAX_UNCOMMITTED_BYTES,
      maxInflightMsgs: MAX_INFLIGHT_MESSAGES,
      maxInflightBytes: MAX_INFLIGHT_BYTES,
      checkQuorum: true,
      preVote: true,
      readOnly: "safe",
      // Forwarded proposals can be lost silently; the node forwards requests itself.
      disableProposalForwarding: true,
      stepDownOnRemoval: true,
      isWitness: (id) => membership.isWitness(id),
      dataFloor: cache.dataFloor,
      logger: {
        info: (text) => ports.logger.debug({}, text),
        warn: (text) => ports.logger.warn({ source: "raft" }, text),
      },
    });
    const { lead, state, term } = this.raft;
    this.#leadership = { lead, state, term };
    this.#lastTickMs = ports.clock.monotonicMs();
    this.#heldUpUntilMs = this.#lastTickMs;
  }

  start(): void {
    this.#lastTickMs = this.#ports.clock.monotonicMs();
    this.#armTick();
    this.schedulePump();
  }

  stop(): void {
    this.#stopped = true;
    this.#tickTimer?.cancel();
  }

  get isStopped(): boolean {
    return this.#stopped;
  }

  /** Where the log must stay for a data node that lacks what follows; infinity without witnesses. */
  get dataFloor(): number {
    const { dataFloor } = this.raft;
    return dataFloor === NO_LIMIT ? Number.POSITIVE_INFINITY : dataFloor;
  }

  /** How long the oldest write that isn't durable yet has been under way, in milliseconds. */
  diskStallMs(): number {
    return this.#appendsPending === 0 ? 0 : this.#awakeMs - this.#oldestAppendMs;
  }

  /** How long ago this process was last held up for an election timeout: nobody's silence is known to have lasted longer. */
  get listeningMs(): number {
    const { tickMs, electionTicks } = this.#tuning;
    const now = this.#ports.clock.monotonicMs();
    // The next tick may be yet to come, and what peers said yet to be read.
    return now - this.#lastTickMs >= electionTicks * tickMs ? 0 : now - this.#heldUpUntilMs;
  }

  /** Nothing is being written or applied. */
  get isQuiet(): boolean {
    return this.#appendsPending === 0 && !this.#applying && this.#applyQueue.entries.length === 0;
  }

  /**
   * A leader offers a snapshot of what this log has already, because an acknowledgement was lost: the core
   * acknowledges again. False: it is news.
   */
  acknowledgeSnapshot(message: Message): boolean {
    const { snapshot } = message;
    if (snapshot === null) return false;
    const { index, term } = snapshot;
    if (index > this.raft.commit && this.#cache.term(index) !== term) return false;
    this.step(message);
    return true;
  }

  /**
   * Takes in a leader's snapshot, of which the copy `head` has been received and verified. Resolves once it has taken the
   * place of the chat file, or with false at once when the core has no use for it.
   */
  async stepSnapshot(message: Message, head: CopyHead): Promise<boolean> {
    const installed = this.#installs.offer(head);
    this.step(message);
    this.pump();
    return this.#installs.isTaken(head) ? await installed : this.#installs.withdraw(head);
  }

  /** Entries that weren't at hand are now: followers far behind get them at once. */
  entriesLoaded(): void {
    this.guard(() => this.raft.retryAppends());
    this.schedulePump();
  }

  /** What this node says of its log, to a peer. */
  reachFor(raftId: number): LogReach {
    const { term } = this.raft;
    const lastIndex = this.#cache.lastIndex();
    const acknowledged = this.raft.status().progress.get(raftId)?.match ?? 0;
    return { term, lastIndex, lastTerm: this.#lastTerm, acknowledged };
  }

  /** What a peer says of its log, and what it knows of this one. */
  introduced(raftId: number, reach: LogReach): void {
    this.#torn?.introduced(raftId, reach);
    this.guard(() => this.#checkMemory(reach.term, reach.acknowledged));
  }

  get #lastTerm(): number {
    const term = this.#cache.term(this.#cache.lastIndex());
    return typeof term === "number" ? term : 0;
  }

  /** A node that may have forgotten something helps nobody to lead who may lack it. */
  #mayElect({ type, index, logTerm }: Message): boolean {
    if (this.#torn === undefined || (type !== "MsgVote" && type !== "MsgPreVote")) return true;
    const { id, config } = this.raft.status();
    return this.#torn.allows({ term: logTerm, index }, id, config);
  }

  /** Takes in a peer's message. */
  step(message: Message): void {
    if (this.#stopped || !this.#mayElect(message)) return;
    this.guard(() => {
      if (message.type === "MsgHeartbeat") this.#checkMemory(message.term, message.commit);
      const result = this.raft.step(message);
      if (!result.ok) this.#ports.logger.debug({ type: message.type }, result.detail);
    });
    this.schedulePump();
  }

  /**
   * A leader speaks of no more than this node has acknowledged. So a disk that has less is an older one, such as a machine's snapshot that was
   * brought back: no file on it can tell.
   */
  #checkMemory(term: number, acknowledged: number): void {
    // Who leads no more has no say.
    if (term < this.raft.term || acknowledged <= this.#cache.lastIndex()) return;
    const { lastIndex } = this.raft.status();
    if (acknowledged <= lastIndex) return;
    const found = `The log ends at index ${lastIndex}, but this node had acknowledged ${acknowledged}`;
    throw wipedDisk(found);
  }

  /** Runs `action` on the core; whatever it throws stops the node. */
  guard(action: () => void): void {
    if (this.#stopped) return;
    try {
      action();
    } catch (error) {
      this.#fail(error);
    }
  }

  /** Does the work that the core has ready, once for everything that arrives in this turn. */
  schedulePump(): void {
    if (this.#pumpScheduled || this.#stopped) return;
    this.#pumpScheduled = true;
    this.#ports.clock.after(0, () => {
      this.#pumpScheduled = false;
      this.pump();
    });
  }

  pump(): void {
    // Handing out applied entries may propose; the loop below takes that in.
    if (this.#pumping || this.#stopped) return;
    this.#pumping = true;
    this.guard(() => {
      do {
        this.#events.propose();
        while (this.raft.hasReady() && !this.#stopped) this.#handleReady();
        this.#noteLeadership();
      } while (this.raft.hasReady() && !this.#stopped);
      this.#events.flush();
      this.#applyNext();
    });
    this.#pumping = false;
  }

  /**
   * Ticks by elapsed time. But a process that was held up has heard nobody meanwhile, and what they said waits to be read: so no more
   * than a heartbeat's time counts between two turns of the loop.
   */
  #tick(): void {
    const { tickMs, heartbeatTicks, electionTicks } = this.#tuning;
    const elapsed = this.#ports.clock.monotonicMs() - this.#lastTickMs;
    // Rounded: timers come a little early as well as late.
    const owed = Math.round(elapsed / tickMs);
    this.#lastTickMs += owed * tickMs;
    if (owed >= electionTicks) {
      this.stalls += 1;
      this.#heldUpUntilMs = this.#ports.clock.monotonicMs();
    }
    const ticks = Math.min(owed, heartbeatTicks);
    this.#awakeMs += ticks * tickMs;
    this.#torn?.look(this.raft, this.#lastTerm);
    for (let i = 0; i < ticks; i += 1) this.raft.tick();
    if (this.#awakeMs - this.#lookedMs < lookMsOf(this.#tuning) * 0.75) return;
    this.#lookedMs = this.#awakeMs;
    this.#events.look();
  }

  /** Wakes up for each heartbeat or look: a tick by itself has nothing to do. */
  #armTick(): void {
    const { tickMs, heartbeatTicks } = this.#tuning;
    const wakes = Math.ceil((heartbeatTicks * tickMs) / lookMsOf(this.#tuning));
    const dueMs = this.#lastTickMs + Math.ceil(heartbeatTicks / wakes) * tickMs;
    const wakeMs = Math.ceil(dueMs - this.#ports.clock.monotonicMs());
    this.#tickTimer = this.#ports.clock.after(Math.max(tickMs, wakeMs), () => {
      if (this.#stopped) return;
      this.guard(() => this.#tick());
      this.pump();
      this.#armTick();
    });
  }

  #noteLeadership(): void {
    const { lead, state, term } = this.raft;
    const known = this.#leadership;
    if (lead === known.lead && state === known.state && term === known.term) return;
    this.#leadership = { lead, state, term };
    this.#events.onLeadershipChanged();
  }

  #handleReady(): void {
    const ready = this.raft.ready();
    for (const state of ready.readStates) this.#events.onReadState(state);
    for (const message of ready.messages) {
      if (message.to === LOCAL_APPEND_THREAD) this.#append(message);
      else if (message.to === LOCAL_APPLY_THREAD) {
        for (const entry of message.entries) this.#applyQueue.entries.push(entry);
        this.#applyQueue.responses.push(...message.responses);
      } else if (this.#mayElect(message)) this.#events.send(message);
    }
  }

  #append(message: Message): void {
    // The log store gets everything in the core's order, and an install waits for what is being applied.
    if (this.#installs.hold(message)) return;
    if (message.snapshot !== null) {
      this.#installs.take(message, message.snapshot);
      this.#applyNext();
      return;
    }
    const hardState = hardStateOf(message);
    if (this.#appendsPending === 0) this.#oldestAppendMs = this.#awakeMs;
    this.#appendsPending += 1;
    this.#ports.logStore.append({ hardState, entries: message.entries }).then(
      () => {
        this.#appendsPending -= 1;
        this.#oldestAppendMs = this.#awakeMs;
        if (this.#stopped) return;
        this.guard(() => {
          this.#cache.append(message.entries);
          this.#deliver(message.responses);
        });
        // Appends that shared a sync share their answer, too.
        if (this.#appendsPending === 0) this.pump();
        else this.schedulePump();
      },
      (error: unknown) => this.#fail(error),
    );
  }

  /** All entries at hand go to the chat store in order; a configuration change ends its batch. */
  #applyNext(): void {
    if (this.#applying || this.#stopped) return;
    if (this.#installs.next !== undefined) {
      this.#installNext(this.#installs.next);
      return;
    }
    const last = this.#applyQueue.entries.at(-1);
    if (last === undefined) return;
    // An operator who has seen a change of the membership may ask for the next one at once.
    const isUrgent =
      this.#events.isAwaited(last.index) ||
      this.raft.commit - this.raft.applied >= BATCH_ENTRIES ||
      this.#applyQueue.entries.some(({ type }) => type !== "EntryNormal");
    if (!isUrgent && !this.#applyThrottle.allows()) return;
    this.#applying = true;
    // As much as the core lets be under way at once: that bounds it.
    const { entries, responses } = this.#applyQueue;
    this.#applyQueue = { entries: [], responses: [] };
    this.#apply(entries).then(
      () => this.#chatWorkDone(responses),
      (error: unknown) => this.#fail(error),
    );
  }

  /** What stood before the copy in the queue is in it. */
  #installNext({ message, head }: Install): void {
    this.#applying = true;
    const stale = this.#applyQueue;
    this.#applyQueue = { entries: [], responses: [] };
    this.#install(message, head).then(
      () => {
        const responses = [...stale.responses, ...message.responses];
        this.#chatWorkDone(responses, this.#installs.finish(head));
      },
      (error: unknown) => this.#fail(error),
    );
  }

  /** `held`: writes of the core that had to wait. */
  #chatWorkDone(responses: readonly Message[], held: readonly Message[] = []): void {
    this.#applying = false;
    if (this.#stopped) return;
    this.guard(() => {
      this.#deliver(responses);
      this.#cache.trim(this.raft.applied);
      for (const message of held) this.#append(message);
    });
    this.pump();
  }

  /** The copy takes the place of the chat file and of the log, in one transaction of the log store. */
  async #install(message: Message, head: CopyHead): Promise<void> {
    const { chatStore, logger } = this.#ports;
    if (chatStore === undefined) throw new Error("nothing to install a copy into");
    const installed = await chatStore.install(head, hardStateOf(message));
    if (this.#stopped) return;
    this.#cache.reset(installed.log);
    logger.info({ index: head.index, bytes: head.bytes }, "a copy of the chat file was installed");
    this.#events.onInstalled(installed.chat);
  }

  async #apply(entries: readonly Entry[]): Promise<void> {
    const { chatStore } = this.#ports;
    if (chatStore === undefined) return;
    let from = 0;
    // The core has gone on to the membership of a snapshot that waits: nothing from before it may change that.
    while (from < entries.length && this.#installs.next === undefined) {
      let to = from;
      while (to < entries.length && entries[to]?.type === "EntryNormal") to += 1;
      const isChange = to < entries.length;
      if (isChange) to += 1;
      const part = entries.slice(from, to);
      const confState = isChange ? this.#applyConfChange(part.at(-1)) : undefined;
      const batch = await chatStore.apply({
        entries: part.map((entry) => ({
          index: entry.index,
          term: entry.term,
          command: entry.type === "EntryNormal" ? entry.data : NO_BYTES,
        })),
        confState,
      });
      if (this.#stopped) return;
      this.#events.onApplied(batch);
      from = to;
    }
  }

  #applyConfChange(entry: Entry | undefined): Membership | undefined {
    if (entry === undefined) return undefined;
    const decoded = decodeConfChange(entry.data);
    // What can't be decoded was never proposed by a correct leader; it changes nothing anywhere.
    if (!decoded.ok) return undefined;
    // A witness's membership may be newer than its log.
    if (entry.index <= this.#membership.asOf) return undefined;
    const confState = this.raft.applyConfChange(decoded.change);
    return this.#events.onConfChange(entry.index, decoded.change, confState);
  }

  #deliver(responses: readonly Message[]): void {
    for (const response of responses) {
      if (response.to === this.raft.id) this.raft.step(response);
      else this.#events.send(response);
    }
  }

  #fail(error: unknown): void {
    if (this.#stopped) return;
    this.stop();
    this.#events.onFatal(error);
  }
}

/** Undefined = unchanged. */
function hardStateOf({ term, vote, commit }: Message): HardState | undefined {
  return term === 0 && vote === 0 && commit === 0 ? undefined : { term, vote, commit };
}
