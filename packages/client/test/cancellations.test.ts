// Cancelled messages that an earlier process left behind are all deleted, a few at a time.
import { DeleteResponse, messageOf } from "@parley/protocol";
import { expect, test } from "vitest";
import { MemoryOutbox } from "../src/index.ts";
import { DELETIONS_AT_ONCE } from "../src/outbox/cancellations.ts";
import { newWorld } from "./client-world.ts";
import { item } from "./outbox-store-contract.ts";

/** `refusalOf` resolves with the node's reason to refuse a deletion, if it has one. */
function world(count: number, refusalOf: (seq?: number) => Promise<string | undefined>) {
  const outbox = new MemoryOutbox();
  for (let seq = 1; seq <= count; seq += 1) {
    const withdrawal = { seq, requestId: "" };
    outbox.put({ ...item(`m${seq}`), clusterId: "", accountId: 0, withdrawal });
  }
  const { clock, client, node } = newWorld(1, { outbox });
  const asked: string[] = [];
  node(1).onRequest = async (session, request) => {
    if (request.op.$case !== "delete") return;
    asked.push(request.op.value.requestId);
    const reason = await refusalOf(request.op.value.seqs[0]);
    if (reason !== undefined) session.refuse(request, reason);
    else session.reply(request, { $case: "delete", value: messageOf(DeleteResponse, {}) });
  };
  return { clock, client, asked };
}

test("P11: however many were taken back, a few are asked for at once, and all in the end, also beside one that is refused", async () => {
  let [running, most] = [0, 0];
  const { clock, client, asked } = world(100, async (seq) => {
    running += 1;
    most = Math.max(most, running);
    await new Promise<void>((resolve) => clock.after(10, resolve));
    running -= 1;
    return seq === 3 ? "NOT_A_MEMBER" : undefined;
  });
  await client.start();
  await clock.advance(1_000);
  expect(most).toBe(DELETIONS_AT_ONCE);
  expect(new Set(asked).size).toBe(100);
  expect(client.outbox()).toMatchObject([{ failure: { reason: "NOT_A_MEMBER" } }]);
});

test("a request id that has expired is replaced, after a pause that grows", async () => {
  const { clock, client, asked } = world(1, async () => "ID_EXPIRED");
  await client.start();
  await clock.advance(60_000);
  expect(asked.length).toBeGreaterThan(1);
  expect(asked.length).toBeLessThan(200);
  expect(new Set(asked).size).toBe(asked.length);
  await client.close();
});
