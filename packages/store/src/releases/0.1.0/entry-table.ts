/** Reads the log of 0.1.0, which kept each entry as a row of the raft file, under a checksum. */
import { crc32 } from "node:zlib";
import type { LogPosition } from "@parley/cluster/ports";
import type { Entry } from "@parley/raft";
import { ByteWriter } from "../../bytes.ts";
import { attempt, StorageError } from "../../errors.ts";
import { ENTRY_TYPES, identityStage, limitBytes, type ReadResult } from "../../log/codec.ts";
import { asWiped, LAYOUT, type RaftFile, wipedError } from "../../log/raft-file.ts";
import type { LogContents } from "../../log/raft-state.ts";
import { findLoss, readHighWater } from "./high-water.ts";

/** Up to this size a structural check takes tens of milliseconds. */
const QUICK_CHECK_PAGES_MAX = 16_384;

const head = new ByteWriter();

/** Covers index and term too, so a row that turns up elsewhere fails as well. */
function checksumOf(index: number, term: number, type: number, data: Uint8Array): number {
  return crc32(data, crc32(head.reset().u53(index).u53(term).u8(type).finish()));
}

export class EntryTable {
  private readonly file: RaftFile;

  constructor(file: RaftFile) {
    this.file = file;
  }

  /** Entries lo … hi - 1, ending early at `bytesMax`. A damaged or missing one is an answer. */
  read(lo: number, hi: number, bytesMax: number): ReadResult {
    const doing = `reading the log from index ${lo}`;
    try {
      return attempt(this.file.path, doing, () => limitBytes(this.entries(lo, hi), bytesMax));
    } catch (cause) {
      if (!(cause instanceof StorageError) || cause.entryIndex === undefined) throw cause;
      return { damagedIndex: cause.entryIndex, found: cause.message };
    }
  }

  /** The first undamaged entry from one index up to the other. */
  firstReadable(from: number, to: number): LogPosition | undefined {
    for (let index = from; index <= to; index++) {
      const found = this.read(index, index + 1, 0);
      if (!("damagedIndex" in found) && found[0]) return { index, term: found[0].term };
    }
    return undefined;
  }

  /** Compares the log with its high-water record (P9). `loss` says what is missing, if anything. */
  inspect(): LogContents & { readonly loss: string | undefined } {
    try {
      const { state, last } = this.verifiedContents();
      const { hardState, compacted } = state;
      const loss = findLoss(readHighWater(this.file.path), {
        ...hardState,
        compactedIndex: compacted.index,
        lastIndex: last.index,
        identity: identityStage(state.identity),
        termAt: (at) => (at === compacted.index ? compacted : this.firstReadable(at, at))?.term,
      });
      return { state, last, loss };
    } catch (cause) {
      throw asWiped(cause, this.file.path);
    }
  }

  /** Durably applied entries are verified later, when they are read. */
  private verifiedContents(): LogContents {
    const { file } = this;
    const isSmall = Number(file.pragma("page_count")) <= QUICK_CHECK_PAGES_MAX;
    const structure = isSmall ? file.pragma("quick_check(1)") : "ok";
    if (structure !== "ok") throw wipedError(file.path, `the file's structure: ${structure}`);
    const state = file.readState();
    let last = state.compacted;
    if (file.layout === LAYOUT.empty) return { state, last };
    const bound = (of: string) => file.db.prepare(`SELECT ${of}(idx) AS at FROM entry`).get()?.at;
    const first = last.index + 1;
    if ((bound("min") ?? first) !== first) {
      throw wipedError(file.path, `the log begins at index ${bound("min")} instead of ${first}`);
    }
    const lastIndex = Number(bound("max") ?? last.index);
    state.durableApplied = Math.min(state.durableApplied, lastIndex);
    const from = Math.max(first, Math.min(state.durableApplied + 1, lastIndex));
    for (const { index, term } of this.entries(from, lastIndex + 1)) last = { index, term };
    return { state, last };
  }

  private *entries(lo: number, hi: number): Generator<Entry> {
    const rows = this.file.db.prepare(
      "SELECT idx, term, type, data, checksum FROM entry WHERE idx >= ? AND idx < ? ORDER BY idx",
    );
    let index = lo;
    for (const { idx, term, type: code, data, checksum } of rows.iterate(lo, hi)) {
      if (idx !== index) break;
      const isTyped =
        typeof term === "number" && typeof code === "number" && data instanceof Uint8Array;
      if (!isTyped || checksum !== checksumOf(index, term, code, data)) {
        throw this.damaged(index, "checksum mismatch");
      }
      const type = ENTRY_TYPES[code];
      if (type === undefined) throw this.damaged(index, `its type ${code} is unknown`);
      yield { type, term, index, data };
      index += 1;
    }
    if (index < hi) throw this.damaged(index, "it is missing");
  }

  private damaged(index: number, found: string): StorageError {
    const { path } = this.file;
    const message = `${path}: the log entry at index ${index} is damaged (${found}); it is not served.`;
    return new StorageError("corrupt", path, message, index);
  }
}
