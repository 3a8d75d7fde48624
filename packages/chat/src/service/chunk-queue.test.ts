import { type Command, ParleyError } from "@parley/protocol";
import { VirtualClock } from "@parley/sim";
import { expect, test } from "vitest";
import { ChunkQueue } from "./chunk-queue.ts";
import { Writes } from "./writes.ts";

/** 200 chunks come at once. `others` entries are logged between any two. */
async function run(commitMs: number, others: number, patienceMs = 60_000) {
  const clock = new VirtualClock();
  const queue = new ChunkQueue(clock, (why) => new ParleyError("OVERLOADED", why));
  const startMs = clock.monotonicMs();
  const seen = { atOnce: 0, tookMs: 0, refused: 0 };
  let running = 0;
  let revision = 0;
  const submit = async () => {
    seen.atOnce = Math.max(seen.atOnce, ++running);
    await new Promise<void>((resolve) => clock.after(commitMs, resolve));
    running -= 1;
    revision += 1 + others;
    seen.tookMs = clock.monotonicMs() - startMs;
    return { response: new Uint8Array(), revision };
  };
  for (let at = 0; at < 200; at += 1)
    queue.add({ deadlineMs: startMs + patienceMs }, submit).catch(() => seen.refused++);
  await clock.advance(60_000);
  return seen;
}

test("between near nodes chunks go one by one, and in an eighth of the time while others write", async () => {
  expect(await run(2, 0)).toEqual({ atOnce: 1, tookMs: 400, refused: 0 });
  expect(await run(2, 1)).toEqual({ atOnce: 1, tookMs: 199 * 16 + 2, refused: 0 });
});

test("P11: between distant nodes a bounded window is in flight", async () => {
  const { atOnce, tookMs } = await run(200, 1);
  expect(atOnce).toBe(16);
  expect(tookMs).toBeLessThanOrEqual(20 * 200);
});

test.each(["upload", "uploadPiece"])("a chunk of %s passes its account's backlog", (name) => {
  const proposed: unknown[] = [];
  const replica = {
    accessCache: { refusal: () => undefined },
    pendingWrites: 0,
    propose: ({ op }: Command) => proposed.push(op?.$case),
  };
  const tuning = { pendingWritesMax: 1_000 };
  const writes = new Writes({ replica: replica as never, clock: new VirtualClock(), tuning });
  function propose($case: string, value: object) {
    const command = { accountId: 1, op: { $case, value } } as unknown as Command;
    writes.propose(command, { deadlineMs: Infinity }, { resolve() {}, reject() {} });
  }
  for (let at = 0; at < 100; at += 1) propose("edit", { body: "" });
  for (let at = 0; at < 32; at += 1) propose(name, { data: new Uint8Array(1) });
  expect(writes.pending).toBeGreaterThan(0);
  expect(proposed.filter((each) => each === name)).toHaveLength(32);
});

test("chunks wait no longer than their deadline", async () => {
  expect(await run(5_000, 0, 1_000)).toMatchObject({ refused: 199 });
});
