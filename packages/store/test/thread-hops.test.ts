// A guard that needs no clock: what a batch costs in messages between threads.
import { Worker } from "node:worker_threads";
import { expect, onTestFinished, test, vi } from "vitest";
import { logStoreAt, SqliteChatStore } from "../src/index.ts";
import { chatEntries } from "./contract/chat-script.ts";
import { scratchDirectory } from "./scratch-directory.ts";

test("a batch is one bare buffer to the apply thread, and one back", async () => {
  const { dbPath, remove } = scratchDirectory();
  const owner = logStoreAt(dbPath);
  await owner.open();
  const chat = new SqliteChatStore({ dbPath, owner });
  onTestFinished(async () => {
    vi.restoreAllMocks();
    await chat.close();
    await owner.close();
    remove();
  });
  await chat.open(undefined);
  const there = vi.spyOn(Worker.prototype, "postMessage");
  const back = vi.spyOn(Worker.prototype, "emit");
  const entries = chatEntries(200);
  const sizes = [1, 5, 80, 114];
  for (const size of sizes) {
    await chat.apply({ entries: entries.splice(0, size), confState: undefined });
  }
  const bare = sizes.map(() => true);
  expect(there.mock.calls.map(([message]) => message instanceof ArrayBuffer)).toEqual(bare);
  expect(back.mock.calls.map(([, message]) => message instanceof ArrayBuffer)).toEqual(bare);
});
