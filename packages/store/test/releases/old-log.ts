// Writes a log as 0.1.0 did, in any state that a crash could leave.
// tests/e2e/released has a real one.
import { writeFileSync } from "node:fs";
import { crc32 } from "node:zlib";
import type { Entry } from "@parley/raft";
import { ByteWriter } from "../../src/bytes.ts";
import { highWaterPath } from "../../src/files.ts";
import { entryTypeCode, identityStage } from "../../src/log/codec.ts";
import { LAYOUT, RaftFile } from "../../src/log/raft-file.ts";
import type { Changes } from "../../src/log/raft-state.ts";

const SLOT_BYTES = 4_096;

export class OldLog {
  readonly file: RaftFile;
  private readonly slots = new Uint8Array(2 * SLOT_BYTES);
  private sequence = 0;
  private last = { index: 0, term: 0 };

  constructor(dbPath: string) {
    this.file = new RaftFile(dbPath);
    this.file.create([]);
    this.file.db.exec(`PRAGMA user_version = ${LAYOUT.sqlite};
      CREATE TABLE entry (idx INTEGER PRIMARY KEY, term INTEGER NOT NULL, type INTEGER NOT NULL,
        data BLOB NOT NULL, checksum INTEGER NOT NULL) STRICT`);
    this.writeRecord();
  }

  /** One transaction, and then the high-water record. */
  save(changes: Changes, entries: readonly Entry[] = []): void {
    const { db } = this.file;
    this.file.save(changes, () => {
      const insert = db.prepare("INSERT INTO entry VALUES (?, ?, ?, ?, ?)");
      for (const { index, term, type, data } of entries) {
        const code = entryTypeCode(type);
        const head = new ByteWriter().u53(index).u53(term).u8(code).finish();
        insert.run(index, term, code, data, crc32(data, crc32(head)));
      }
    });
    this.last = entries.at(-1) ?? this.last;
    this.writeRecord();
  }

  close(): void {
    this.file.close();
  }

  private writeRecord(): void {
    const { identity, hardState } = this.file.readState();
    const { sequence, last } = this;
    const record = new ByteWriter().u32(0x5748_5031).u32(identityStage(identity)).u53(sequence);
    record.u53(hardState.term).u53(hardState.vote).u53(last.index).u53(last.term);
    this.slots.set(record.raw(new Uint8Array(12)).checksum().finish(), (sequence % 2) * SLOT_BYTES);
    this.sequence += 1;
    writeFileSync(highWaterPath(this.file.path), this.slots);
  }
}
