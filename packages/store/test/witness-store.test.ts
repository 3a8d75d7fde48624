// A witness's saved state may lag behind its log, but never behind the log's start.
import type { LogStore, SnapshotHead } from "@parley/cluster/ports";
import { expect, test } from "vitest";
import { logStoreAt, type WitnessFile, WitnessStore } from "../src/index.ts";
import { THREE_VOTERS } from "./contract/chat-store-contract.ts";
import { entriesOf, entryOf, hardStateOf } from "./contract/log-store-contract.ts";
import { scratchDirectory } from "./scratch-directory.ts";
import { MemoryLogDisk, MemoryLogStore } from "./support/memory.ts";

const SNAPSHOT: SnapshotHead = {
  snapshotId: "",
  index: 100,
  term: 2,
  confState: THREE_VOTERS,
  bytes: 0,
  sha256: new Uint8Array(0),
  stateHash: "",
  witness: { membership: { ...THREE_VOTERS, lastChangeId: "newer" }, membershipIndex: 120 },
};

const STORES: Readonly<
  Record<string, (dbPath: string, disk: MemoryLogDisk) => LogStore & WitnessFile>
> = {
  memory: (_, disk) => new MemoryLogStore(disk),
  segments: (dbPath) => logStoreAt(dbPath),
};

for (const [kind, storeAt] of Object.entries(STORES)) {
  test(`what is noted while a snapshot is installed does not take its place (${kind})`, async () => {
    const directory = scratchDirectory();
    const disk = new MemoryLogDisk();
    const open = () => storeAt(directory.dbPath, disk);

    const log = open();
    await log.open();
    const witness = new WitnessStore(log);
    await witness.open(THREE_VOTERS);
    await log.append({ hardState: hardStateOf(1, 1, 20), entries: entriesOf(1, 21) });
    const entries = entriesOf(1, 21).map((entry) => ({ ...entry, command: entry.data }));
    await witness.apply({ entries, confState: undefined });
    const installing = witness.install(SNAPSHOT, hardStateOf(2, 1, 100));
    // As compaction does, which knows nothing of it.
    await witness.checkpoint();
    await installing;
    await log.append({ hardState: hardStateOf(2, 1, 101), entries: [entryOf(101, 2)] });
    await log.close();

    const again = open();
    expect((await again.open()).compactedIndex).toBe(100);
    const chat = await new WitnessStore(again).open(THREE_VOTERS, 100);
    expect(chat.accessCache.appliedIndex).toBe(100);
    expect(chat.confState?.lastChangeId).toBe("newer");
    await again.close();
    directory.remove();
  });
}
