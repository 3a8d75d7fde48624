import { ForwardRequest, ParleyError } from "@parley/protocol";
import { VirtualClock } from "@parley/sim";
import { expect, test } from "vitest";
import { fakeNode } from "../../test/support/fake-node.ts";
import { Proposals } from "./proposals.ts";

/** A follower of node 2 in term 4. */
class Follower {
  readonly clock = new VirtualClock();
  readonly raft = { state: "StateFollower", lead: 2, term: 4 };
  /** The index of each write that was answered, or the reason why it failed. */
  readonly outcomes: (number | string)[] = [];
  readonly #forwarded: number[] = [];
  isLinkUp = true;
  readonly node = fakeNode({
    raft: this.raft,
    driver: { schedulePump() {} },
    mesh: {
      to: () => ({
        queue: (_field: number, bytes: Uint8Array) => {
          if (this.isLinkUp) this.#forwarded.push(ForwardRequest.decode(bytes).id);
          return this.isLinkUp;
        },
      }),
    },
    clock: this.clock,
    applied: 0,
    backpressure: { forClients: () => undefined },
  });
  readonly proposals = new Proposals(this.node);

  propose(signal?: AbortSignal): number[] {
    this.proposals.propose(new Uint8Array(1), {
      deadlineMs: this.clock.monotonicMs() + 10_000,
      signal,
      onApplied: ({ index }) => this.outcomes.push(index),
      onFailed: ({ reason }) => this.outcomes.push(reason),
    });
    return this.flush();
  }

  /** The ids that are forwarded in this turn. */
  flush(): number[] {
    this.proposals.flush();
    return this.#forwarded.splice(0);
  }

  async after(ms: number): Promise<number[]> {
    await this.clock.advance(ms);
    this.proposals.tick();
    return this.flush();
  }

  reply(from: number, id: number, term: number, index: number, error?: ParleyError): void {
    this.proposals.onForwardReply(from, { id, term, index, error: error?.toWire() });
  }

  apply(index: number, term: number): void {
    this.node.applied = index;
    this.proposals.onApplied({ index, term });
  }
}

test("P3: a later write waits behind one that waits, also when the link is back meanwhile", () => {
  const one = new Follower();
  one.isLinkUp = false;
  one.propose();
  one.isLinkUp = true;
  expect(one.propose()).toEqual([]);
  one.proposals.retry();
  expect(one.flush()).toEqual([1, 2]);
});

test("a node that is stuck blames itself, not the majority", () => {
  const one = new Follower();
  one.propose();
  one.isLinkUp = false;
  one.propose();
  one.proposals.giveUp();
  expect(one.outcomes).toEqual(["OUTCOME_UNKNOWN", "NOT_READY"]);
});

test("P2, P3: a new leader gets all that is unanswered, once and in order", () => {
  const one = new Follower();
  one.propose();
  one.propose();
  one.reply(2, 1, 4, 7);
  Object.assign(one.raft, { lead: 3, term: 5 });
  expect(one.propose()).toEqual([1, 2, 3]);
  expect(one.flush()).toEqual([]);
});

test("an answer of an earlier leader does not stand in the way of the answer of the new one", () => {
  const one = new Follower();
  one.propose();
  Object.assign(one.raft, { lead: 3, term: 5 });
  one.flush();
  one.reply(2, 1, 4, 1_000);
  one.reply(3, 1, 5, 8);
  one.apply(8, 5);
  expect(one.outcomes).toEqual([8]);
});

test.each<[string, (one: Follower) => void]>([
  ["another term's entry", (one) => one.apply(7, 5)],
  ["a snapshot of the chat", (one) => one.proposals.onJump(9)],
])("P1: a write whose place %s has taken is not answered, and goes again", async (_, take) => {
  const one = new Follower();
  one.propose();
  one.reply(2, 1, 4, 7);
  take(one);
  expect(await one.after(50)).toEqual([1]);
  expect(one.outcomes).toEqual([]);
});

test("P2: a write that may be in the log is not reported as refused, a new one is", async () => {
  const one = new Follower();
  one.propose();
  one.proposals.onLinkLost(2);
  one.propose();
  expect(await one.after(50)).toEqual([1, 2]);
  for (const id of [1, 2]) one.reply(2, id, 0, 0, new ParleyError("OVERLOADED", "full"));
  expect(await one.after(50)).toEqual([1]);
  one.reply(2, 1, 4, 3);
  one.apply(3, 4);
  expect(one.outcomes).toEqual(["OVERLOADED", 3]);
});

test("a forward without an answer is repeated after a while", async () => {
  const one = new Follower();
  one.propose();
  expect(await one.after(1_900)).toEqual([]);
  expect(await one.after(200)).toEqual([1]);
});

test("a write whose caller has gone is not sent on", async () => {
  const one = new Follower();
  const abort = new AbortController();
  one.raft.lead = 0;
  one.propose(abort.signal);
  abort.abort();
  one.raft.lead = 2;
  expect(one.flush()).toEqual([]);
  expect(one.outcomes).toEqual(["CANCELLED"]);
  expect(one.proposals.pending).toBe(0);
});

test("past its deadline: nobody knows, or nothing was written", async () => {
  const one = new Follower();
  one.propose();
  one.raft.lead = 0;
  one.propose();
  await one.after(10_100);
  expect(one.outcomes).toEqual(["OUTCOME_UNKNOWN", "NO_QUORUM"]);
});
