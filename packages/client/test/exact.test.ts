import { SINCE_0_4_0, SINCE_0_5_0 } from "@parley/protocol";
import { expect, test } from "vitest";
import type { ClientOptions, OutboxPeerEvents } from "../src/index.ts";
import { newWorld, sends, watch } from "./client-world.ts";
import { messageAt } from "./virtual-world.ts";

const EXACT = { body: "**to**day", exact: true };

/** It is not connected yet, so it does not know the version. */
async function worldOf(stateVersion: number, options: Partial<ClientOptions> = {}) {
  const world = newWorld(1, options);
  const view = world.cluster.view();
  world.cluster.view = () => ({ ...view, stateVersion });
  await world.client.start();
  expect(world.client.stateVersion).toBe(0);
  return world;
}

test("what is written before the version is known goes with its flag or its format", async () => {
  const { client, clock, node } = await worldOf(SINCE_0_5_0);
  client.enqueue(1, EXACT);
  client.enqueue(1, "*a*", { format: "commonmark" });
  await clock.advance(10);
  expect(sends(node(1).session.requests)).toMatchObject([EXACT, { format: "commonmark" }]);
});

test("an older cluster gets none of it: it stays as failed, and holds up nothing", async () => {
  const { client, clock, node } = await worldOf(SINCE_0_4_0);
  const outcomes = [
    client.send(1, EXACT),
    client.send(1, "*a*", { format: "commonmark" }),
    client.call("edit", { roomId: 1, seq: 1, ...EXACT }),
  ].map((one) => watch<unknown>(one));
  client.enqueue(1, "plain");
  await clock.advance(10);
  for (const { error } of outcomes) expect(error).toMatchObject({ reason: "NOT_YET_SUPPORTED" });
  expect(node(1).session.requests).toMatchObject([
    { op: { value: { body: "plain", afterClientMessageId: "" } } },
  ]);
  expect(client.outbox()[0]).toMatchObject({ ...EXACT, failure: { subject: "message" } });
});

test("P6: it waits at a node that is cut off, and may have missed the upgrade", async () => {
  const { client, clock, node } = await worldOf(SINCE_0_4_0);
  await clock.advance(10);
  node(1).session.send({ cluster: { ...node(1).view(), hasQuorum: false } });
  await clock.advance(10);
  client.enqueue(1, EXACT);
  await clock.advance(100);
  expect(node(1).session.requests).toEqual([]);
  node(1).session.send({
    cluster: { ...node(1).view(), hasQuorum: true, stateVersion: SINCE_0_5_0 },
  });
  await clock.advance(1_000);
  expect(sends(node(1).session.requests)).toMatchObject([EXACT]);
});

test.each([
  [undefined, [{ op: { $case: "edit", value: EXACT } }]],
  [true, []],
])(
  "another tab has sent it with exact = %s, and only a lost flag is mended",
  async (exact, asked) => {
    const tabs: OutboxPeerEvents[] = [];
    const outboxPeers = { join: tabs.push.bind(tabs), announce() {}, claim() {}, leave() {} };
    const { client, clock, node } = await worldOf(SINCE_0_5_0, { outboxPeers });
    client.enqueue(1, EXACT);
    await clock.advance(10);
    for (const item of client.outbox()) {
      const message = { ...messageAt(5, item), exact };
      tabs[0]?.onNews({ kind: "committed", item, result: { message, replicas: 1 } });
    }
    await clock.advance(10);
    expect(node(1).session.requests).toMatchObject(asked);
  },
);

test("before the upgrade, no other tab is asked to send it, also at a retry", async () => {
  const told: string[] = [];
  const announce = ({ kind }: { kind: string }) => void told.push(kind);
  const outboxPeers = { join() {}, announce, claim() {}, leave() {} };
  const { client, clock } = await worldOf(SINCE_0_4_0, { outboxPeers });
  await clock.advance(10);
  const { clientMessageId } = client.enqueue(1, EXACT);
  await clock.advance(10);
  await client.retryFailed(clientMessageId);
  expect(told).toEqual(["failed", "failed"]);
  expect(client.outbox()).toMatchObject([{ failure: { reason: "NOT_YET_SUPPORTED" } }]);
});

test("a tab that repeats an earlier sender's message restores its flag", async () => {
  const join = (tab: OutboxPeerEvents) => tab.onLead();
  const outboxPeers = { join, announce() {}, claim() {}, leave() {} };
  const { client, clock, node } = await worldOf(SINCE_0_5_0, { outboxPeers });
  const edits: unknown[] = [];
  node(1).onRequest = (session, request) => {
    if (request.op.$case === "edit") edits.push(request.op.value);
    if (request.op.$case !== "send") return;
    const value = { message: messageAt(5, request.op.value), replicas: 1 };
    session.reply(request, { $case: "send", value });
  };
  client.enqueue(1, EXACT);
  await clock.advance(20);
  expect(edits).toMatchObject([EXACT]);
});
