import { expect, test } from "vitest";
import { logStoreAt } from "../src/index.ts";
import { DiskLogStore } from "../src/log/store.ts";
import { entriesOf, hardStateOf, logStoreContract } from "./contract/log-store-contract.ts";
import { scratchDirectory } from "./scratch-directory.ts";
import { MemoryLogDisk, MemoryLogStore } from "./support/memory.ts";

logStoreContract("memory", () => {
  const disk = new MemoryLogDisk();
  return {
    store: () => new MemoryLogStore(disk),
    durablyApplied: async () => {},
    dispose: () => {},
  };
});

logStoreContract("segments", () => {
  const directory = scratchDirectory();
  return {
    store: () => logStoreAt(directory.dbPath),
    durablyApplied: async (store, index) => {
      if (store instanceof DiskLogStore) await store.noteDurableApplied(index);
    },
    dispose: () => directory.remove(),
  };
});

test("P1: what is not durably applied is never forgotten", async () => {
  const directory = scratchDirectory();
  const store = logStoreAt(directory.dbPath);
  await store.open();
  await store.append({ hardState: hardStateOf(1), entries: entriesOf(1, 101) });
  await store.noteDurableApplied(40);
  await expect(store.compact(41)).rejects.toMatchObject({ kind: "invalid" });
  expect(await store.compact(40)).toEqual({ index: 40, term: 1 });
  await store.close();
  directory.remove();
});
