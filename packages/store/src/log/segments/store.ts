/**
 * The log in segments. A group is one `O_DSYNC` write from the main loop, and the end of that write
 * is the acknowledgement (P1). Everything slow and rare goes to the log's thread.
 */
import { close, constants, open, write } from "node:fs";
import { promisify } from "node:util";
import type { LogPosition, NodeIdentity } from "@parley/cluster/ports";
import type { Entry, HardState } from "@parley/raft";
import { StorageError } from "../../errors.ts";
import { segmentPath } from "../../files.ts";
import { Thread } from "../../thread.ts";
import {
  encodeGroup,
  identityStage,
  limitBytes,
  type NewSegment,
  packedBytes,
  placeOf,
  type ReadResult,
  SECTOR_BYTES,
  SEGMENT_SECTORS,
  sectorsFor,
  unpackRead,
} from "../codec.ts";
import { type Changes, DiskLogStore, type LoadedLog, type OnSync } from "../store.ts";
import { LogIndex } from "./log-index.ts";
import type { SegmentLogApi } from "./worker.ts";

const WORKER = new URL("./worker.ts", import.meta.url);
/** How long the raft file may lag behind the log's end. */
const NOTE_MS = 1_000;
const READ_GROUPS_MAX = 4_096;

export class SegmentLogStore extends DiskLogStore {
  private readonly thread: Thread<SegmentLogApi>;
  private index = new LogIndex();
  private current: (NewSegment & { readonly fd: number }) | undefined;
  /** Ordered when the current segment is half full. */
  private next: Promise<NewSegment> | undefined;
  /** The place after the newest group, which may be in an earlier segment. */
  private end = 0;
  private isUnproven = false;
  private noteTimer: NodeJS.Timeout | undefined;

  constructor(path: string, onSync?: OnSync) {
    super(path, onSync);
    this.thread = new Thread(WORKER, path, path);
  }

  protected async load(): Promise<LoadedLog> {
    const { state, last, index, segment, end, isUnproven, spared } = await this.thread.call("open");
    this.index = new LogIndex(index);
    this.end = end;
    this.isUnproven = isUnproven;
    await this.switchTo(segment);
    return { state, last, isUnproven, spared };
  }

  protected writeGroup(hardState: HardState, entries: readonly Entry[]): Promise<void> {
    const written = this.writeOnce(hardState, entries);
    // A term or vote must survive the loss of the newest group.
    return this.isNewVote(hardState) ? written.then(() => this.writeOnce(hardState, [])) : written;
  }

  private async writeOnce(hardState: HardState, entries: readonly Entry[]): Promise<void> {
    const sectors = sectorsFor(entries);
    if (this.freeSector + sectors > this.segment.sectors) await this.roll(1 + sectors);
    const { segment, freeSector, isUnproven } = this;
    const identity = identityStage(this.state.identity);
    const group = { after: this.end, hardState, identity, isUnproven, entries };
    await this.writeAt(freeSector, encodeGroup(group, freeSector, segment.salt));
    const place = placeOf(segment.number, freeSector);
    this.end = place + sectors;
    if (entries[0] !== undefined) this.index.add(entries[0].index, place, sectors);
    const { index, term } = entries.at(-1) ?? this.last;
    this.last = { index, term };
    this.noteTimer ??= setTimeout(() => this.noteEnd(), NOTE_MS).unref();
    if (this.next === undefined && this.freeSector * 2 > segment.sectors) {
      this.next = this.thread.call("createSegment", segment.number + 1, SEGMENT_SECTORS);
      // `roll` reports a failure.
      this.next.catch(() => {});
    }
  }

  private writeAt(sector: number, bytes: Uint8Array): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const { fd, number } = this.segment;
    write(fd, bytes, 0, bytes.byteLength, sector * SECTOR_BYTES, (cause, written) => {
      if (cause === null && written === bytes.byteLength) return resolve();
      const why = cause ?? new Error(`only ${written} of ${bytes.byteLength} bytes were written`);
      reject(StorageError.from(why, segmentPath(this.path, number), "writing the log"));
    });
    return promise;
  }

  private get segment(): NewSegment & { readonly fd: number } {
    if (this.current === undefined) throw StorageError.closed(this.path);
    return this.current;
  }

  private get freeSector(): number {
    return Math.max(1, this.end - placeOf(this.segment.number, 0));
  }

  /** Goes on in a new segment of at least so many sectors. */
  private async roll(sectors: number): Promise<void> {
    let next = await this.next;
    if (next === undefined || next.sectors < sectors) {
      const number = (next ?? this.segment).number + 1;
      next = await this.thread.call("createSegment", number, Math.max(SEGMENT_SECTORS, sectors));
    }
    this.next = undefined;
    await this.switchTo(next);
  }

  private async switchTo(segment: NewSegment): Promise<void> {
    const path = segmentPath(this.path, segment.number);
    const fd = await promisify(open)(path, constants.O_RDWR | constants.O_DSYNC);
    this.closeSegment();
    this.current = { ...segment, fd };
  }

  /** Errors don't matter: every write is on disk already. */
  private closeSegment(): void {
    if (this.current !== undefined) close(this.current.fd, () => {});
    this.current = undefined;
  }

  /** A log that ends before what the raft file says has lost something (P9). */
  private noteEnd(): void {
    this.noteTimer = undefined;
    // A failure is kept for the next caller.
    if (this.isOpen) this.save({}).catch(() => {});
  }

  protected async readEntries(lo: number, hi: number, bytesMax: number): Promise<ReadResult> {
    const { index } = this;
    const firstInGroups = Math.min(hi, index.firsts[0] ?? hi);
    if (lo >= firstInGroups) {
      const at = index.find(lo);
      const end = Math.min(hi, index.firsts[at + READ_GROUPS_MAX] ?? hi);
      const runs = index.slice(at, READ_GROUPS_MAX);
      return unpackRead(await this.thread.call("read", runs, lo, end, bytesMax));
    }
    const rest = this.state.logRest.filter(({ index }) => index >= lo && index < firstInGroups);
    const left = bytesMax - packedBytes(rest);
    if (firstInGroups === hi || left <= 0) return limitBytes(rest, bytesMax);
    const more = await this.readEntries(firstInGroups, hi, left);
    return "damagedIndex" in more ? rest : [...rest, ...more];
  }

  /** A damaged group is skipped, as far as `indexMax` allows. */
  protected async planCompaction(
    index: number,
    indexMax = this.state.durableApplied,
  ): Promise<Changes | undefined> {
    const following = this.index.find(index) + 1;
    const next = this.index.firsts[following] ?? this.last.index + 1;
    const found = await this.readEntries(index, next, Number.POSITIVE_INFINITY);
    if ("damagedIndex" in found) {
      return next <= indexMax ? await this.planCompaction(next, indexMax) : undefined;
    }
    const [entry, ...logRest] = found;
    const logBegin = this.index.places[following] ?? this.end;
    return entry && { compacted: { index: entry.index, term: entry.term }, logRest, logBegin };
  }

  protected async planInstall(compacted: LogPosition, continues: boolean): Promise<Changes> {
    const kept = continues && (await this.planCompaction(compacted.index, compacted.index));
    return kept || { compacted, logRest: [], logBegin: this.end };
  }

  protected async commit(changes: Changes): Promise<void> {
    const logEnd = { place: this.end, index: this.last.index };
    await this.thread.call("save", { logEnd, ...changes });
    const { compacted, logBegin, logRest } = changes;
    if (compacted === undefined || logBegin === undefined) return;
    this.index.dropBefore(logBegin);
    if (this.index.firsts.length === 0 && logRest?.length === 0) this.last = compacted;
  }

  override setIdentity(identity: NodeIdentity): Promise<void> {
    return this.enqueue(async () => {
      await this.save({ identity });
      // A group records it too, so a raft file that has lost it does not pass for a new one.
      await this.writeOnce(this.state.hardState, []);
    });
  }

  /** The next group records it. */
  override noteProven(): void {
    this.isUnproven = false;
  }

  async sizeBytes(): Promise<number> {
    return this.index.sectorCount * SECTOR_BYTES + packedBytes(this.state.logRest);
  }

  protected sweep(): Promise<void> {
    return this.thread.call("sweep");
  }

  protected release(): Promise<void> {
    clearTimeout(this.noteTimer);
    return this.thread.close().finally(() => this.closeSegment());
  }
}
