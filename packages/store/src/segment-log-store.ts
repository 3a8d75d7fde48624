/**
 * The raft log in segments, and what one message costs. A group is everything that came while the one before it was written; the end of
 * its write is the acknowledgement (P1). All that changes the log has its turn, in the order of the calls. DESIGN.md beside this folder says why it is so.
 */
import { statfs } from "node:fs/promises";
import { dirname } from "node:path";
import type {
  DamagedEntry,
  LogAge,
  LogPosition,
  LogState,
  LogStore,
  LogWrite,
  NodeIdentity,
} from "@parley/cluster/ports";
import type { Entry, HardState } from "@parley/raft";
import { unpackEntries } from "./entry-codec.ts";
import { StorageError } from "./errors.ts";
import { GroupWriter } from "./group-writer.ts";
import type { LogInstall } from "./log-engine.ts";
import { LogTurns } from "./log-turns.ts";
import { checkWrites, isPromise, mergedEntries } from "./log-writes.ts";
import { identityStage, type RaftState } from "./raft-state.ts";
import type { NewSegment } from "./segment-files.ts";
import type { SegmentLogRequest } from "./segment-log-worker.ts";
import type { OpenedLog } from "./segment-recovery.ts";
import { StoredEntries } from "./stored-entries.ts";
import { WorkerLink } from "./worker-link.ts";

const WORKER = new URL("./segment-log-worker.ts", import.meta.url);
/** So long the raft file may not know where the log ends. */
const NOTE_MS = 1_000;

interface Opened {
  readonly writer: GroupWriter;
  readonly entries: StoredEntries;
  /** As in the raft file, but for what goes there along with something else. */
  state: RaftState;
}

/** All rejections are {@link StorageError}s; all but `invalid` reads and compactions are final. */
export class SegmentLogStore implements LogStore {
  readonly path: string;
  private readonly link: WorkerLink<SegmentLogRequest>;
  private readonly onSync: ((syncMs: number) => void) | undefined;
  private readonly turns: LogTurns;
  private closing: Promise<void> | undefined;
  private noteTimer: NodeJS.Timeout | undefined;
  private opened: Opened | undefined;
  private hardState: HardState = { term: 0, vote: 0, commit: 0 };
  private isUnproven = false;

  /** `onSync` is told how long each group took to reach the disk. */
  constructor(path: string, onSync?: (syncMs: number) => void) {
    this.path = path;
    this.onSync = onSync;
    this.link = new WorkerLink(WORKER, path, path);
    this.turns = new LogTurns(path, (writes) => this.write(writes));
  }

  async open(): Promise<LogState> {
    try {
      const log = (await this.link.call({ kind: "open" })) as OpenedLog;
      const make = (number: number, bytes: number): Promise<NewSegment> =>
        this.link.call({ kind: "make-segment", number, bytes }) as Promise<NewSegment>;
      this.opened = {
        writer: new GroupWriter(this.path, log.segment, log.end, make),
        entries: new StoredEntries(log, async (runs, lo, hi, bytesMax) => {
          const answer = await this.link.call({ kind: "read", runs, lo, hi, bytesMax });
          return answer instanceof Uint8Array ? unpackEntries(answer) : (answer as DamagedEntry);
        }),
        state: log.state,
      };
      this.hardState = log.state.hardState;
      this.isUnproven = log.isUnproven;
      return { ...this.logState, isUnproven: log.isUnproven, spared: log.spared };
    } catch (cause) {
      // The thread must not outlive a log that never opened; why it did not matters more.
      await this.link.close().catch(() => {});
      throw cause;
    }
  }

  append(write: LogWrite): Promise<void> {
    return this.holdsCommit(write) ? Promise.resolve() : this.turns.append(write);
  }

  /**
   * A newer commit index alone may be lost (Raft paper, figure 2: volatile state): it goes to disk with the next group. Not while something
   * is being written: what the caller says next may rest on that.
   */
  private holdsCommit({ hardState, entries }: LogWrite): boolean {
    if (hardState === undefined || entries.length > 0) return false;
    if (
      isPromise(this.hardState, hardState) ||
      this.turns.isBusy ||
      this.turns.refusal !== undefined
    ) {
      return false;
    }
    this.hardState = hardState;
    return true;
  }

  private async write(writes: readonly LogWrite[]): Promise<void> {
    const { path, hardState: known, log } = this;
    const { compacted } = log.state;
    const lastIndex = log.entries.last.index;
    checkWrites(writes, { path, hardState: known, compacted, lastIndex });
    const hardState = writes.findLast((write) => write.hardState !== undefined)?.hardState ?? known;
    const entries = mergedEntries(writes);
    const promises = isPromise(known, hardState);
    if (entries.length > 0 || promises) {
      const begunMs = performance.now();
      await this.writeGroup(hardState, entries);
      // A term or a vote is not to be lost with the newest group.
      if (promises) await this.writeGroup(hardState, []);
      this.onSync?.(performance.now() - begunMs);
    }
    this.hardState = hardState;
  }

  private async writeGroup(hardState: HardState, entries: readonly Entry[]): Promise<void> {
    const { isUnproven, log } = this;
    const identity = identityStage(log.state.identity);
    const place = await log.writer.write({
      after: log.writer.end,
      hardState,
      identity,
      isUnproven,
      entries,
    });
    log.entries.add(entries, place, log.writer.end - place);
    this.noteTimer ??= setTimeout(() => this.note(), NOTE_MS).unref();
  }

  /** Has the raft file know what the log has reached: a log that ends before it has lost something. */
  private note(): void {
    this.noteTimer = undefined;
    if (this.turns.refusal === undefined) {
      this.save({}).catch((cause: StorageError) => this.turns.fail(cause));
    }
  }

  async read(lo: number, hi: number, bytesMax: number): Promise<readonly Entry[] | DamagedEntry> {
    // What was written before is to be seen.
    if (this.turns.isBusy) await this.turns.take(async () => {});
    const { refusal } = this.turns;
    if (refusal !== undefined) throw refusal;
    const { entries, state } = this.log;
    const first = state.compacted.index + 1;
    if (lo < first || hi <= lo || hi > entries.last.index + 1) {
      const has = `${first} … ${entries.last.index}`;
      throw this.invalid(`entries ${lo} … ${hi - 1} were asked for, but the log has ${has}`);
    }
    const found = await entries.read(lo, hi, bytesMax);
    const isSpared = "damagedIndex" in found && found.damagedIndex <= state.durableApplied;
    if (!("damagedIndex" in found) || isSpared) return found;
    throw this.turns.fail(new StorageError("corrupt", this.path, found.found, found.damagedIndex));
  }

  // ---- What is rare ----------------------------------------------------------------------------

  async compact(index: number, dataFloor = 0): Promise<LogPosition> {
    await this.turns.take(async () => {
      const { entries, state, writer } = this.log;
      const { compacted, durableApplied } = state;
      if (index > durableApplied) {
        const only = `only ${durableApplied} is durably applied`;
        throw this.invalid(`entries up to ${index} are to go, but ${only}`);
      }
      if (index <= compacted.index) return;
      const cut = await entries.without(index, durableApplied, writer.end);
      if (cut === undefined) return;
      await this.save({ ...cut, dataFloor: Math.max(state.dataFloor, dataFloor) });
      entries.cut(cut);
    });
    return this.log.state.compacted;
  }

  /**
   * Makes a copy of the chat file the current one, together with what it means for the log, in one transaction (P1). Entries that continue the copy
   * are kept; all others are in it, or in conflict with it and so never were committed (paper, figure 13).
   */
  async install({ generation, position, hardState, witness }: LogInstall): Promise<LogState> {
    await this.turns.take(async () => {
      const { entries, state, writer } = this.log;
      const { compacted } = state;
      const { index, term } = position;
      this.checkGeneration(generation);
      if (index < compacted.index) {
        throw this.invalid(
          `a copy as of ${index} leaves a gap: the log begins after ${compacted.index}`,
        );
      }
      const continues = (await this.termAt(index)) === term;
      if (!continues && index === compacted.index) {
        throw this.invalid(
          `a copy as of ${index} has term ${term}, but ${compacted.term} is compacted`,
        );
      }
      const anew = { compacted: position, logRest: [], logBegin: writer.end };
      const kept =
        index > compacted.index ? await entries.without(index, index, writer.end) : state;
      const cut = continues && kept !== undefined ? kept : anew;
      const known = hardState ?? this.hardState;
      const next = { ...known, commit: Math.max(known.commit, index) };
      await this.save({
        ...{ compacted: cut.compacted, logRest: cut.logRest, logBegin: cut.logBegin },
        hardState: next,
        chatGeneration: generation,
        durableApplied: index,
        ...(witness === undefined ? {} : { witness }),
      });
      entries.cut(cut);
      this.hardState = next;
    });
    return this.logState;
  }

  /** The term at an index from the compacted one on; undefined = the log ends before it. */
  private async termAt(index: number): Promise<number | undefined> {
    const { entries, state } = this.log;
    if (index === state.compacted.index) return state.compacted.term;
    if (index > entries.last.index) return undefined;
    const found = await entries.read(index, index + 1, 0);
    if (!("damagedIndex" in found)) return found[0]?.term;
    throw new StorageError("corrupt", this.path, found.found, found.damagedIndex);
  }

  async setIdentity(identity: NodeIdentity): Promise<void> {
    await this.turns.take(async () => {
      await this.save({ identity });
      // Also in the log: a raft file that has lost it does not pass for a new one.
      await this.writeGroup(this.hardState, []);
    });
  }

  /** Which chat file is current. Known once the log is open. */
  get chatGeneration(): number {
    return this.log.state.chatGeneration;
  }

  /** Switches to another chat file, durably; generations only rise. */
  async setChatGeneration(generation: number): Promise<void> {
    this.checkGeneration(generation);
    // Nothing is applied to the new file yet.
    await this.save({ chatGeneration: generation, durableApplied: 0 });
  }

  /**
   * Everything up to `index` is durably applied, so the log can do without those entries. Saved along with the next that goes to the raft
   * file.
   */
  async noteDurableApplied(index: number): Promise<void> {
    const { entries, state } = this.log;
    if (index > state.durableApplied && index <= entries.last.index) {
      this.log.state = { ...state, durableApplied: index };
    }
  }

  /** What a witness had noted last. */
  get witnessState(): Uint8Array | undefined {
    return this.log.state.witness;
  }

  /** The state of a witness that has applied everything up to `index`. */
  async noteWitness(index: number, state: Uint8Array): Promise<void> {
    await this.noteDurableApplied(index);
    await this.save({ witness: state });
  }

  async noteAge(age: LogAge): Promise<void> {
    await this.save({ age });
    await this.link.call({ kind: "sweep" });
  }

  /** The next group says so. */
  noteProven(): void {
    this.isUnproven = false;
  }

  async noteStateVersion(_version: number): Promise<void> {}

  async sizeBytes(): Promise<number> {
    return this.log.entries.byteLength;
  }

  async freeBytes(): Promise<number> {
    try {
      const { bavail, bsize } = await statfs(dirname(this.path));
      return bavail * bsize;
    } catch (cause) {
      throw StorageError.from(cause, this.path, "asking for the free space");
    }
  }

  /** After what was asked before. Safe to call again, and after a failure. */
  close(): Promise<void> {
    this.closing ??= this.shutDown();
    return this.closing;
  }

  private async shutDown(): Promise<void> {
    clearTimeout(this.noteTimer);
    try {
      await this.turns.end(async () => {
        if (this.opened !== undefined) await this.save({});
      });
    } finally {
      await this.link.close();
      this.opened?.writer.close();
    }
  }

  /** One transaction of the raft file, with all that waits for one. */
  private async save(changes: Partial<RaftState>): Promise<void> {
    const { hardState, log } = this;
    const { durableApplied } = log.state;
    const logEnd = { place: log.writer.end, index: log.entries.last.index };
    const all = { durableApplied, hardState, logEnd, ...changes };
    await this.link.call({ kind: "save", changes: all });
    log.state = { ...log.state, ...changes };
  }

  private get logState(): LogState {
    const { entries, state } = this.log;
    const { identity, compacted, dataFloor, age } = state;
    return {
      identity,
      hardState: this.hardState,
      compactedIndex: compacted.index,
      compactedTerm: compacted.term,
      lastIndex: entries.last.index,
      lastTerm: entries.last.term,
      dataFloor,
      age,
    };
  }

  private get log(): Opened {
    if (this.opened !== undefined) return this.opened;
    throw new StorageError("closed", this.path, `${this.path} is not open`);
  }

  private checkGeneration(generation: number): void {
    const { chatGeneration: known } = this.log.state;
    if (generation > known) return;
    throw this.invalid(`chat generation ${generation} follows ${known}: generations only rise`);
  }

  private invalid(what: string): StorageError {
    return new StorageError("invalid", this.path, `${this.path}: ${what}`);
  }
}
