import type { SnapshotHead } from "@parley/chat/service";
import { VirtualClock } from "@parley/sim";
import { expect, test, vi } from "vitest";
import { streamBackup } from "./backup.ts";

test("P11: a backup that is cancelled while it waits for its reader ends and frees its snapshot", async () => {
  const clock = new VirtualClock();
  const snapshot = { index: 1, term: 1, bytes: 9, sha256: new Uint8Array(32), stateHash: "" };
  const store = { read: async () => ({ bytes: new Uint8Array(1), crc32: 0 }) };
  const source = { take: vi.fn(), hold: vi.fn(), release: vi.fn(), store };
  const sink = { send: vi.fn(), end: vi.fn(), backlogBytes: () => 1e9 };
  const reader = new AbortController();
  const backup = streamBackup(
    source,
    snapshot as SnapshotHead,
    { clusterId: "cluster", madeAtMs: 1 },
    clock,
    sink,
    reader.signal,
  );
  await clock.advance(20);
  expect(source.release).not.toHaveBeenCalled();
  reader.abort();
  await clock.finish(backup);
  expect(source.release).toHaveBeenCalledOnce();
  expect(sink.send).toHaveBeenCalledOnce();
});
