import { setImmediate as nextTurn } from "node:timers/promises";
import { STATE_VERSION, STATE_VERSION_0_4_0 } from "@parley/chat";
import {
  HoldStateVersionRequest,
  HoldStateVersionResponse,
  messageOf,
  RolloutReport,
} from "@parley/protocol";
import { expect, onTestFinished, test } from "vitest";
import { until } from "../../../tests/harness/until.ts";
import { LocalCluster } from "./local-cluster.ts";

test("a hold fails if a raise is appended just behind it, and succeeds when it is repeated", async () => {
  const cluster = new LocalCluster(2);
  onTestFinished(() => cluster.close());
  const replica = (id: number) => cluster.nodes.get(id)?.replica;
  let mayRaise = () => true;
  cluster.rollout = {
    report: () => messageOf(RolloutReport, {}),
    mayRaiseStateVersion: () => mayRaise(),
  };
  cluster.stateVersions.set(2, STATE_VERSION_0_4_0);
  await Promise.all([cluster.start(1), cluster.start(2)]);
  await until(
    () => replica(1)?.accessCache.stateVersion === STATE_VERSION_0_4_0,
    "the older version",
  );
  const token = await cluster.register(1, "owner");
  const hold = async (id: number) => {
    const request = HoldStateVersionRequest.encode({ held: true }).finish();
    const context = { token, remote: "test", deadlineMs: performance.now() + 20_000 };
    return HoldStateVersionResponse.decode(
      await cluster.services(id).cluster.holdStateVersion(request, context),
    );
  };

  let isDue = false;
  mayRaise = () => {
    isDue = true;
    return false;
  };
  await cluster.kill(2);
  cluster.stateVersions.delete(2);
  await cluster.start(2);
  await until(() => isDue, "a leader that wants to raise the version");
  const leader = await cluster.leader();

  // The follower's answers wait from when the hold is proposed, and then arrive one by one.
  const { schedule } = cluster.network;
  const waiting: (() => void)[] = [];
  cluster.network.schedule = (source, deliver) =>
    source !== cluster.addressOf(leader) && replica(leader)?.pendingWrites
      ? waiting.push(deliver)
      : schedule(source, deliver);
  let isRaised = false;
  mayRaise = () => {
    isRaised = waiting.length > 0;
    return isRaised;
  };
  const outcome = hold(leader).catch((error) => error.message);
  await until(() => isRaised, "the raise");
  while (waiting.length > 0 && !replica(leader)?.status().stateVersionHeld) {
    waiting.shift()?.();
    for (let turn = 0; turn < 10; turn++) await nextTurn();
  }
  cluster.network.schedule = schedule;
  for (const deliver of waiting) deliver();
  expect(await outcome).toEqual(expect.stringContaining("The hold came too late"));

  const follower = 3 - leader;
  await until(() => replica(follower)?.accessCache.stateVersion === STATE_VERSION, "the follower");
  expect(await hold(follower)).toEqual({ stateVersion: STATE_VERSION });
});
