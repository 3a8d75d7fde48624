// The replicated state machine: committed entries in; rows, outcomes and events out. The same log
// gives the same tables on every node, however it is cut into batches. Total: no bytes of a command
// make it throw; what it does throw at (an entry out of order, a command of a newer version, an error
// of SQLite) stops the node.
import type { Command } from "@parley/protocol";
import { applyCommand } from "./apply/apply-command.ts";
import {
  ApplyContext,
  accountChange,
  blockedChange,
  memberChange,
  roomChange,
  sessionChange,
} from "./apply/context.ts";
import { passTime } from "./apply/pass-time.ts";
import { commandProblem, decodeCommand } from "./check-command.ts";
import { type ChatDatabase, prepare, prepareArrays, type Statement } from "./database.ts";
import { InvariantViolation, invariant, ProgramTooOldError, present } from "./invariant.ts";
import { firstArray, metaChecksum, openSchema, recomputeStateHash } from "./schema.ts";
import { SearchIndex } from "./search/index-table.ts";
import { ChatState } from "./state.ts";
import { STATE_VERSION, STATE_VERSION_FIRST } from "./state-version.ts";
import { type ChatTime, dateShift, timeOf } from "./time.ts";
import type {
  AccessChange,
  AccessSnapshot,
  AppliedBatch,
  AppliedEntry,
  CommittedEntry,
  Outcome,
} from "./types.ts";

/** The state hash is kept for every index that this divides, … */
export const HASH_INTERVAL = 256;
/** … the newest so many of them. */
export const HASHES_KEPT = 64;

export interface StateHash {
  readonly appliedIndex: number;
  /** 16 hexadecimal digits; equal on every node at an equal applied index. */
  readonly hash: string;
}

export class ChatMachine {
  readonly #db: ChatDatabase;
  readonly #state: ChatState;
  readonly #search: SearchIndex;
  readonly #begin: Statement;
  readonly #commit: Statement;
  readonly #writeMeta: Statement;
  readonly #addHash: Statement;
  readonly #dropHashes: Statement;
  readonly #findHash: Statement;
  #appliedIndex: number;
  #appliedTerm: number;
  #confState: Uint8Array | undefined;
  /** A transaction is open: the file lacks what was applied since the last commit. */
  #isOpen = false;
  /** A transaction failed: memory may be ahead of the file, so nothing more is answered. */
  #isBroken = false;

  private constructor(db: ChatDatabase) {
    this.#db = db;
    const meta = present(
      firstArray(
        prepareArrays(
          db,
          `SELECT applied_index, applied_term, stamp_ms, register_floor, hash_a, hash_b, conf_state,
           state_version, registration, date_shift_ms, date_back_revision, checksum,
           search_indexed, search_followed FROM meta`,
        ),
      ),
      "the chat file has its meta row",
    );
    invariant(metaChecksum(meta.slice(0, 11)) === meta[11], "the meta row fits its checksum");
    const stateVersion = meta[7] as number;
    if (stateVersion > STATE_VERSION) {
      throw new ProgramTooOldError(
        `the chat's state has version ${stateVersion}, and this program knows versions up to ${STATE_VERSION}`,
      );
    }
    this.#appliedIndex = meta[0] as number;
    this.#appliedTerm = meta[1] as number;
    this.#confState = (meta[6] as Uint8Array | null) ?? undefined;
    const position = { indexed: meta[12] as number, followed: meta[13] as number };
    this.#search = new SearchIndex(db, position, this.#appliedIndex);
    const kept = {
      time: timeOf(meta[2] as number, meta[9] as number),
      dateBackRevision: meta[10] as number,
      registerFloor: meta[3] as string,
      stateVersion,
      registration: meta[8] as number,
      hashA: meta[4] as number,
      hashB: meta[5] as number,
    };
    this.#state = new ChatState(db, kept, this.#search);
    this.#begin = prepare(db, "BEGIN IMMEDIATE");
    this.#commit = prepare(db, "COMMIT");
    this.#writeMeta = prepare(
      db,
      `UPDATE meta SET applied_index = ?, applied_term = ?, stamp_ms = ?, register_floor = ?,
       hash_a = ?, hash_b = ?, conf_state = ?, state_version = ?, registration = ?, date_shift_ms = ?,
       date_back_revision = ?, checksum = ?, search_indexed = ?, search_followed = ?`,
    );
    this.#addHash = prepare(db, "INSERT INTO state_hashes (at_index, hash) VALUES (?, ?)");
    this.#dropHashes = prepare(db, "DELETE FROM state_hashes WHERE at_index <= ?");
    this.#findHash = prepareArrays(db, "SELECT hash FROM state_hashes WHERE at_index = ?");
  }

  /**
   * Creates the tables in an empty file, or checks the version of those that are there and loads what
   * is kept in memory. Pragmas are the caller's. Throws a ProgramTooOldError on a newer version, an
   * InvariantViolation on what it can't be.
   */
  static open(db: ChatDatabase): ChatMachine {
    openSchema(db);
    return new ChatMachine(db);
  }

  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  get appliedTerm(): number {
    return this.#appliedTerm;
  }

  get time(): ChatTime {
    return this.#state.time;
  }

  /** The encoded configuration as of the applied index, opaque here; undefined in a new file. */
  confState(): Uint8Array | undefined {
    return this.#confState;
  }

  /**
   * Applies entries that follow on the applied index, `confState` being the configuration after the last of them, if that changed. The answers
   * may go out at once, as the log has the entries; the rows are in the file from the next `commit` on. Throws an InvariantViolation, a
   * ProgramTooOldError or SQLite's error; then the file is as of the last commit, and the machine answers no more.
   */
  apply(entries: readonly CommittedEntry[], confState?: Uint8Array): AppliedBatch {
    this.#assertUsable();
    this.#assertContiguous(entries);
    const applied = this.#write(() => entries.map((entry) => this.#applyEntry(entry)));
    if (confState !== undefined) this.#confState = confState;
    return { appliedIndex: this.#appliedIndex, entries: applied };
  }

  /**
   * Ends the transaction of all that was applied since the last one, with the applied index and the configuration in it: other
   * connections see it from now on. Throws what SQLite throws; then the machine answers no more.
   */
  commit(): void {
    this.#assertUsable();
    if (!this.#isOpen) return;
    this.#write(() => {
      this.#state.flush();
      this.#saveMeta();
      this.#commit.run();
    });
    this.#isOpen = false;
  }

  /** Whether deleted files are left, of which some go with every command. */
  get hasDeletedFiles(): boolean {
    return this.#state.files.isSweeping;
  }

  /** Whether so much waits for the full-text index that a slice is worth its transaction. */
  get indexingDue(): boolean {
    return this.#search.isDue(this.#appliedIndex);
  }

  /** Whether that slice must not wait for a quiet moment. */
  get indexingOverdue(): boolean {
    return this.#search.isOverdue(this.#appliedIndex);
  }

  /**
   * Brings the full-text index one slice further, a few milliseconds, and returns by how many
   * messages. Only the speed of searches depends on it. Throws what SQLite throws; then the machine
   * answers no more.
   */
  indexSlice(): number {
    this.#assertUsable();
    return this.#write(() => this.#search.advance(this.#appliedIndex));
  }

  /** One slice, and a commit. */
  index(): void {
    this.indexSlice();
    this.commit();
  }

  /** In the transaction that is open, or in a new one. */
  #write<T>(rows: () => T): T {
    try {
      if (!this.#isOpen) this.#begin.run();
      this.#isOpen = true;
      return rows();
    } catch (cause) {
      this.#isBroken = true;
      this.#rollBack();
      throw cause;
    }
  }

  /** For a cluster of other nodes, which begins with this state. */
  forgetConfiguration(): void {
    this.#assertUsable();
    this.#confState = undefined;
    this.apply([]);
    this.commit();
  }

  #saveMeta(): void {
    const { time, dateBackRevision, registerFloor, stateVersion, registration, sum } = this.#state;
    const values = [
      this.#appliedIndex,
      this.#appliedTerm,
      time.ageMs,
      registerFloor,
      sum.a,
      sum.b,
      this.#confState ?? null,
      stateVersion,
      registration,
      dateShift(time),
      dateBackRevision,
    ];
    const { indexed, followed } = this.#search.position(this.#appliedIndex);
    this.#writeMeta.run(...values, metaChecksum(values), indexed, followed);
  }

  #rollBack(): void {
    try {
      this.#db.exec("ROLLBACK");
    } catch {
      // SQLite has rolled back by itself; the error that led here is the one to report.
    }
  }

  #assertUsable(): void {
    if (this.#isBroken)
      throw new InvariantViolation("the chat state failed before and has stopped");
  }

  #assertContiguous(entries: readonly CommittedEntry[]): void {
    let index = this.#appliedIndex;
    let term = this.#appliedTerm;
    for (const entry of entries) {
      if (entry.index !== index + 1 || entry.term < term) {
        throw new InvariantViolation(
          `entry ${entry.index} of term ${entry.term} does not follow on the applied index ${index} of term ${term}`,
        );
      }
      index = entry.index;
      term = entry.term;
    }
  }

  #applyEntry(entry: CommittedEntry): AppliedEntry {
    const { index, term } = entry;
    this.#appliedIndex = index;
    this.#appliedTerm = term;
    let applied: AppliedEntry;
    if (entry.command.length === 0) {
      applied = { index, term, outcome: { kind: "empty" }, changes: [], deliveries: [] };
    } else {
      applied = this.#applyBytes(entry);
    }
    if (index % HASH_INTERVAL === 0) this.#keepHash(index);
    return applied;
  }

  #applyBytes(entry: CommittedEntry): AppliedEntry {
    const { index, term } = entry;
    const decoded = decodeCommand(entry.command);
    if (decoded.kind === "newer-version") {
      throw new ProgramTooOldError(
        `entry ${index} needs version ${decoded.version} of the state, and this program knows versions up to ${STATE_VERSION}`,
      );
    }
    const problem = decoded.kind === "malformed" ? decoded.error : commandProblem(decoded.command);
    if (decoded.kind === "malformed" || problem !== undefined) {
      const error = present(problem, "a malformed command has a problem").toWire();
      const outcome: Outcome = { kind: "refused", error };
      return { index, term, outcome, changes: [], deliveries: [] };
    }
    return this.#applyCommand(index, term, decoded.command);
  }

  #applyCommand(index: number, term: number, command: Command): AppliedEntry {
    const context = new ApplyContext(this.#state, index);
    passTime(context, command.stampMs);
    const { files } = this.#state;
    const { use } = files;
    const result = applyCommand(context, command);
    if (files.use !== use) context.changes.push({ kind: "files", ...files.use });
    const outcome: Outcome =
      result instanceof Uint8Array
        ? { kind: "ok", response: result }
        : { kind: "refused", error: result.toWire() };
    return { index, term, outcome, changes: context.changes, deliveries: context.deliveries };
  }

  #keepHash(index: number): void {
    this.#addHash.run(index, this.#digest());
    this.#dropHashes.run(index - HASHES_KEPT * HASH_INTERVAL);
  }

  #digest(): string {
    return this.#state.digest(this.#appliedIndex, this.#appliedTerm);
  }

  /** The changes that lead an empty mirror to the state at the applied index. */
  accessSnapshot(): AccessSnapshot {
    this.#assertUsable();
    const { stateVersion } = this.#state;
    const changes: AccessChange[] = [
      { kind: "time", time: this.#state.time },
      { kind: "files", ...this.#state.files.use },
    ];
    if (stateVersion > STATE_VERSION_FIRST) changes.push({ kind: "state-version", stateVersion });
    for (const account of this.#state.accounts()) {
      changes.push(accountChange(account));
      const blocked = this.#state.blockedBy(account.id);
      if (blocked.size > 0) changes.push(blockedChange(account.id, blocked));
    }
    for (const session of this.#state.sessions()) changes.push(sessionChange(session));
    for (const room of this.#state.rooms()) {
      changes.push(roomChange(room));
      for (const member of this.#state.memberRows(room.id)) {
        if (member.role !== 0) changes.push(memberChange(member));
      }
    }
    return {
      appliedIndex: this.#appliedIndex,
      appliedTerm: this.#appliedTerm,
      changes,
    };
  }

  /**
   * The state hash at `atIndex` (0 = the applied index) while it is kept: always at the applied index,
   * and at the newest 64 multiples of 256.
   */
  stateHash(atIndex: number): StateHash | undefined {
    this.#assertUsable();
    if (atIndex === 0 || atIndex === this.#appliedIndex) {
      if (this.#isOpen) this.#write(() => this.#state.flush());
      return { appliedIndex: this.#appliedIndex, hash: this.#digest() };
    }
    const values = firstArray(this.#findHash, atIndex);
    return values === undefined ? undefined : { appliedIndex: atIndex, hash: values[0] as string };
  }

  /** The hash from the tables, whole; equal to `stateHash(0)` unless the file was damaged. */
  recomputeHash(): string {
    this.commit();
    return recomputeStateHash(this.#db);
  }
}
