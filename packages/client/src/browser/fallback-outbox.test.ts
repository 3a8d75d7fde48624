import { afterEach, expect, test, vi } from "vitest";
import { MemoryOutbox } from "../outbox/memory-outbox.ts";
import { FallbackOutbox } from "./fallback-outbox.ts";

afterEach(() => void vi.useRealTimers());

const item = (id: string) => ({
  ...{ clientMessageId: id, clusterId: "cluster", accountId: 7, roomId: 1, body: id },
  ...{ replyToSeq: 0, threadRootSeq: 0, queuedAtMs: 0 },
});

test("storage that doesn't answer holds up one message for 5 s, says so, and gets all when it does", async () => {
  vi.useFakeTimers();
  const answers = Promise.withResolvers<void>();
  const kept: string[] = [];
  const durable = Object.assign(new MemoryOutbox(), {
    put: ({ body }: { body: string }) => answers.promise.then(() => void kept.push(body)),
  });
  const problems: unknown[] = [];
  const outbox = new FallbackOutbox(durable, (problem) => problems.push(problem?.reason));
  const isStored = vi.fn();
  void outbox.put(item("first"))?.then(isStored);
  await vi.advanceTimersByTimeAsync(4_999);
  expect(isStored).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect(isStored).toHaveBeenCalled();
  expect([outbox.put(item("second")), outbox.lasts("first")]).toEqual([undefined, false]);
  expect(problems).toEqual(["STORAGE_UNAVAILABLE"]);

  answers.resolve();
  await vi.advanceTimersByTimeAsync(0);
  expect(kept).toEqual(["first", "second"]);
  expect([outbox.problem, outbox.lasts("second")]).toEqual([undefined, true]);
});
