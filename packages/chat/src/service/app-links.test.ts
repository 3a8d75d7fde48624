import type { AppSignal } from "@parley/protocol";
import { VirtualClock } from "@parley/sim";
import { expect, test } from "vitest";
import { AppLinks } from "./app-links.ts";

type Listener = (signal: AppSignal, peerId: number) => void;

const TAIL = { messageId: 7, first: 0, pieces: ["a"] };

/** Node 1 shares a piece with peers so far away. One that is infinitely far is known to be down. */
function shareWithPeersAt(...distancesMs: number[]) {
  const clock = new VirtualClock();
  const ids = [1, ...distancesMs.map((_, at) => at + 2)];
  const distanceOf = (id: number) => distancesMs[id - 2] ?? 0;
  const listeners = new Map<number, Listener>();
  const view = {
    nodes: ids.map((id) => ({ id })),
    members: ids.map((nodeId) => ({ nodeId, heard: distanceOf(nodeId) < Infinity })),
  };
  const nodes = ids.map((nodeId) => {
    const replica = {
      view: () => view,
      onApplied() {},
      onApps: (listener: Listener) => listeners.set(nodeId, listener),
      tellApps(signal: AppSignal, toId?: number) {
        for (const id of ids.filter((one) => one !== nodeId && one === (toId ?? one))) {
          const delayMs = distanceOf(id) + distanceOf(nodeId);
          if (delayMs < Infinity) clock.after(delayMs, () => listeners.get(id)?.(signal, nodeId));
        }
      },
    };
    return new AppLinks({ replica, clock, nodeId } as never);
  });
  async function share() {
    const startMs = clock.monotonicMs();
    const shared = nodes[0]?.shareTail(TAIL).then(() => ({
      tookMs: clock.monotonicMs() - startMs,
      have: nodes.map((node) => node.tailOf(TAIL.messageId) !== undefined),
    }));
    return await clock.finish(Promise.resolve(shared));
  }
  return share();
}

test("a stream's piece is acknowledged only when any node could take the next", async () => {
  expect(await shareWithPeersAt(5, 100)).toEqual({ tookMs: 200, have: [true, true, true] });
});

test("a node that is down holds no piece up, and a silent one for a second", async () => {
  expect(await shareWithPeersAt(5, Infinity)).toMatchObject({ tookMs: 10 });
  expect(await shareWithPeersAt(5, 60_000)).toMatchObject({ tookMs: 1_000 });
});
