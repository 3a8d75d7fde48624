import { MemberState, messageOf, NodeReport } from "@parley/protocol";
import { expect, test } from "vitest";
import type { ClusterObserver } from "../cluster-view.ts";
import type { Clock } from "../ports.ts";
import { Gossip } from "./gossip.ts";
import type { PeerLiveness } from "./peer-liveness.ts";
import type { PeerMesh } from "./peer-mesh.ts";
import { Presence } from "./presence.ts";

test("however patient a node is, its peers hear of it often enough for those that are not", () => {
  const toldMs: number[] = [];
  let nowMs = 0;
  const mesh = {
    peerIds: [2],
    queue: (_: number, field: string) => field === "report" && toldMs.push(nowMs) > 0,
  } as unknown as PeerMesh;
  const report = messageOf(NodeReport, { raftId: 1, state: MemberState.MEMBER_STATE_FOLLOWER });
  const observer = { report: () => report } as unknown as ClusterObserver;
  const liveness = { lastContactMs: () => 0 } as unknown as PeerLiveness;
  const clock = { monotonicMs: () => nowMs } as unknown as Clock;
  const gossip = new Gossip(mesh, observer, liveness, new Presence(), clock, 10_000);
  for (; nowMs < 3_000; nowMs += 50) gossip.tell();
  const pauses = toldMs.slice(1).map((atMs, at) => atMs - (toldMs[at] ?? 0));
  // Servers whose election timeout is 300 ms take twice of that for silence.
  expect(Math.max(...pauses)).toBeLessThan(300);
});
