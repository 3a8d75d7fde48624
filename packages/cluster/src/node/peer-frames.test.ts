import { MemberState, messageOf, NodeReport, PeerFrameFields } from "@parley/protocol";
import { expect, test } from "vitest";
import { fakeNode } from "../../test/support/fake-node.ts";
import { PeerFrames } from "./peer-frames.ts";

test("however patient a node is, its peers hear of it often enough for those that are not", () => {
  const toldMs: number[] = [];
  let nowMs = 0;
  const mesh = {
    peerIds: [2],
    to: () => ({
      queue: (field: number) => field === PeerFrameFields.report && toldMs.push(nowMs) > 0,
    }),
  };
  const report = messageOf(NodeReport, { raftId: 1, state: MemberState.MEMBER_STATE_FOLLOWER });
  const status = { report: () => report };
  const liveness = { freshMs: 30_000 };
  const clock = { monotonicMs: () => nowMs };
  const integrity = { sighted() {} };
  const frames = new PeerFrames(fakeNode({ mesh, status, liveness, clock, integrity }));
  for (; nowMs < 3_000; nowMs += 50) frames.gossip();
  const pauses = toldMs.slice(1).map((atMs, at) => atMs - (toldMs[at] ?? 0));
  // Servers whose election timeout is 300 ms take twice of that for silence.
  expect(Math.max(...pauses)).toBeLessThan(300);
});
