import {
  type LogDoubt,
  LogReach,
  messageOf,
  PeerFrame,
  PeerFrameFields,
  RaftMessage,
} from "@parley/protocol";
import { type Entry, makeMessage, NO_BYTES } from "@parley/raft";
import { describe, expect, test } from "vitest";
import { runningDriver } from "../../test/support/running-driver.ts";
import type { Doubt, LogState } from "../ports.ts";
import { DOUBT_MS } from "./doubt.ts";

const POWER_CUT: Doubt = { had: { index: 0, term: 0 }, needed: 0, term: 5, tail: "unchecked" };
const DAMAGE: Doubt = { had: { index: 12, term: 5 }, needed: 10, term: 5, tail: "known" };
const IN_DOUBT: LogDoubt = { damaged: true, needed: 0, wantedIndex: 0, wantedTerm: 0 };

async function member(found: Partial<LogState> = {}) {
  const running = await runningDriver(found);
  const { integrity, up } = running;
  return {
    ...running,
    /** A peer connects, whose log ends at this index of term 5. */
    meet(raftId: number, lastIndex: number, more: Partial<LogReach> = {}) {
      up.add(raftId);
      const reach = messageOf(LogReach, { term: 5, lastTerm: 5, lastIndex, ...more });
      integrity.introduced(raftId, reach);
    },
    wouldElect: (index: number) => integrity.mayElect({ index, term: 5 }),
  };
}

describe("P9: after a power cut", () => {
  test("it neither votes nor campaigns, however long it is alone", async () => {
    const { driver, run, sent, meet, wouldElect } = await member({ doubt: POWER_CUT });
    run(10 * DOUBT_MS);
    meet(2, 8);
    driver.step(makeMessage({ type: "MsgPreVote", from: 2, to: 1, term: 6, logTerm: 5, index: 8 }));
    run(DOUBT_MS - 100);
    await Promise.resolve();
    expect([sent, wouldElect(8)]).toEqual([[], false]);
  });

  test("it gives up on an absent server once an election was possible for 5 s", async () => {
    const { run, sent, meet, warnings } = await member({ doubt: POWER_CUT });
    meet(2, 8);
    run(DOUBT_MS + 2_000);
    expect(sent.map(({ type }) => type)).toContain("MsgPreVote");
    expect(warnings).toEqual([expect.stringContaining("voting without proof")]);
  });

  test("P6: it counts a majority of the voters that a longer log knows of, too", async () => {
    const wouldElectAmong = async (voters: number[]) => {
      const { run, meet, wouldElect } = await member({ doubt: POWER_CUT });
      // Its own voters are 1, 2 and 3.
      meet(4, 9, { voters });
      run(DOUBT_MS + 100);
      return wouldElect(9);
    };
    expect(await wouldElectAmong([1, 4, 5])).toBe(true);
    expect(await wouldElectAmong([1, 2, 3, 4, 5])).toBe(false);
  });

  test("it waits for nothing once all have spoken, but only the longest log may win", async () => {
    const { meet, wouldElect, run } = await member({ doubt: POWER_CUT });
    meet(2, 9, { doubt: IN_DOUBT });
    meet(3, 10, { doubt: IN_DOUBT });
    expect([wouldElect(9), wouldElect(10)]).toEqual([false, true]);
    run(2 * DOUBT_MS - 100);
    expect(wouldElect(9)).toBe(false);
  });

  test("a later term is no proof, since it may have forgotten that term", async () => {
    const { integrity, meet, run } = await member({ doubt: POWER_CUT });
    meet(2, 9, { term: 6, lastTerm: 6 });
    run(DOUBT_MS - 100);
    expect(integrity.mayElect({ index: 9, term: 6 })).toBe(false);
    run(200);
    expect(integrity.mayElect({ index: 9, term: 6 })).toBe(true);
  });

  test("P6: among unknown voters, a later term waits 10 s from the last peer's arrival", async () => {
    const { integrity, up, run, wouldElect } = await member({ doubt: POWER_CUT });
    const wouldElectLater = () => integrity.mayElect({ index: 9, term: 6 });
    run(10 * DOUBT_MS);
    // Like servers of 0.2.0, they say nothing of their logs.
    for (const raftId of [4, 5]) {
      up.add(raftId);
      expect(wouldElectLater()).toBe(false);
      run(2 * DOUBT_MS - 100);
      expect(wouldElectLater()).toBe(false);
      run(300);
      expect([wouldElectLater(), wouldElect(9)]).toEqual([true, false]);
    }
  });

  test("time without any peer does not count as waiting for a later term", async () => {
    const { integrity, up, run } = await member({ doubt: POWER_CUT });
    up.add(4);
    run(200);
    up.delete(4);
    run(10 * DOUBT_MS);
    up.add(4);
    expect(integrity.mayElect({ index: 9, term: 6 })).toBe(false);
    run(2 * DOUBT_MS);
    expect(integrity.mayElect({ index: 9, term: 6 })).toBe(true);
  });

  test("P6: readable entries that a later term has replaced block no election", async () => {
    const { integrity, meet } = await member({ doubt: { ...DAMAGE, tail: "torn" } });
    for (const raftId of [2, 3]) meet(raftId, 9, { term: 6, lastTerm: 6, doubt: IN_DOUBT });
    expect(integrity.mayElect({ index: 9, term: 6 })).toBe(true);
  });

  test("it does not campaign for a term that it may have led and forgotten", async () => {
    const { driver, meet, run, sent } = await member({ doubt: POWER_CUT });
    meet(2, 8, { term: 6 });
    meet(3, 8);
    const grantedAfter = async (term: number) => {
      run(DOUBT_MS);
      for (const from of [3, 2])
        driver.step(makeMessage({ type: "MsgPreVoteResp", from, to: 1, term }));
      await Promise.resolve();
      return driver.raft.status();
    };
    expect(await grantedAfter(6)).toMatchObject({ term: 6, vote: 0 });
    expect(sent.map(({ type }) => type)).not.toContain("MsgVote");
    expect(await grantedAfter(7)).toMatchObject({ term: 7, vote: 1 });
  });

  test("without one, there is no wait", async () => {
    expect((await member()).wouldElect(8)).toBe(true);
  });
});

describe("P9: a damaged log", () => {
  test("helps only a log that has what it had, and says whom it waits for", async () => {
    const { integrity, meet, run, wouldElect } = await member({ doubt: DAMAGE });
    meet(2, 11);
    run(10 * DOUBT_MS);
    expect([wouldElect(11), wouldElect(12)]).toEqual([false, true]);
    expect(integrity.problem).toContain("until it hears from n3");
  });

  test("gives up nothing that was committed, even if no server has it", async () => {
    const { integrity, meet, wouldElect } = await member({ doubt: DAMAGE });
    for (const raftId of [2, 3]) meet(raftId, 9, { doubt: IN_DOUBT });
    expect(wouldElect(9)).toBe(false);
    expect(integrity.problem).toContain("no server has all entries up to 10");
  });

  test("is not condemned for what it knows that it has lost", async () => {
    const { meet, verdicts } = await member({ doubt: DAMAGE });
    meet(2, 12, { acknowledged: 12 });
    expect(verdicts).toEqual([]);
  });
});

describe("P7: a peer that has compacted the entries of a gap", () => {
  type Member = Awaited<ReturnType<typeof member>>;
  const entry = (index: number, more: Partial<Entry> = {}): Entry => ({
    type: "EntryNormal",
    term: 5,
    index,
    data: NO_BYTES,
    ...more,
  });

  /** Each takes the other for member 2. */
  function deliver(from: Member, to: Member) {
    for (const { field, bytes } of from.queued.splice(0)) {
      const isGap = field === PeerFrameFields.gap;
      const fields = isGap ? { gap: RaftMessage.decode(bytes) } : { reach: LogReach.decode(bytes) };
      to.integrity.receive(2, messageOf(PeerFrame, fields));
    }
  }

  /** The peer's log ends at entry 10, and the damaged one has lost entry 9. */
  async function peersEndAfterRepair(salvage: Entry[], doubt?: Doubt, isWitness = false) {
    const damaged = await member({ doubt: { ...DAMAGE, needed: 12 }, salvage: [salvage] });
    const hardState = { term: 5, vote: 0, commit: 10 };
    const peer = await member({ doubt, hardState, compactedIndex: 10, lastIndex: 10 });
    if (isWitness) damaged.witnesses.add(2);
    for (const one of [damaged, peer]) {
      one.up.add(2);
      one.run(300);
    }
    deliver(damaged, peer);
    deliver(peer, damaged);
    deliver(damaged, peer);
    return peer.driver.raft.lastIndex;
  }

  test.each([
    ["after a power cut", POWER_CUT],
    ["with an intact log", undefined],
  ])("takes the entries behind it, %s", async (_, doubt) => {
    expect(await peersEndAfterRepair([entry(10), entry(11), entry(12)], doubt)).toBe(12);
  });

  test("takes none that follow another entry than its last", async () => {
    expect(await peersEndAfterRepair([entry(10, { term: 4 }), entry(11), entry(12)])).toBe(10);
  });

  test("takes none if it is a witness", async () => {
    expect(await peersEndAfterRepair([entry(10), entry(11), entry(12)], POWER_CUT, true)).toBe(10);
  });

  test("takes no change of membership", async () => {
    const change = entry(12, { type: "EntryConfChangeV2" });
    expect(await peersEndAfterRepair([entry(10), entry(11), change, entry(13)])).toBe(11);
  });
});

describe("P9: a disk that went back in time is condemned", () => {
  const seen = (term: number, index: number) => ({ seen: { raftId: 1, term, index, commit: 0 } });

  test.each([
    [{ acknowledged: 9 }, "ends at index 8, but this node had acknowledged 9"],
    [seen(5, 9), "ends at index 8, but this node had acknowledged 9"],
    [seen(6, 8), "is in term 5, but this node had reached term 6"],
  ])("by a peer that says %j", async (reach, found) => {
    const { meet, verdicts, driver } = await member();
    meet(2, 20, { acknowledged: 8, ...seen(5, 8) });
    expect(verdicts).toEqual([]);
    meet(2, 20, reach);
    expect(verdicts).toMatchObject([{ found: expect.stringContaining(found), lastIndex: 0 }]);
    expect(driver.isStopped).toBe(true);
  });
});

describe("P9: a fork stops the node that has the lost entries", () => {
  const span = (term: number, first: number, last: number) => ({ term, first, last, nonce: 0 });
  const frameOf = (term: number, ...spans: ReturnType<typeof span>[]) =>
    messageOf(PeerFrame, { history: { term, spans } });

  test("by the history that a leader tells", async () => {
    const { integrity, verdicts } = await member();
    integrity.receive(2, frameOf(6, span(5, 1, 8), span(6, 9, 9)));
    expect(verdicts).toEqual([]);
    integrity.receive(2, frameOf(7, span(5, 1, 6), span(7, 7, 7)));
    expect(verdicts).toMatchObject([{ firstIndex: 7, lastIndex: 8 }]);
  });

  test("by the nonce, if a term had two leaders, even after a crash in its first moment", async () => {
    const ledBy = (nonce: number) => frameOf(6, span(5, 1, 8), { ...span(6, 9, 9), nonce });
    const before = await member();
    before.integrity.receive(2, ledBy(7));
    const entries = [{ type: "EntryNormal", term: 6, index: 9, data: NO_BYTES }] as const;
    const after = { from: 2, to: 1, term: 6, logTerm: 5, index: 8, commit: 9 };
    before.driver.step(makeMessage({ type: "MsgApp", ...after, entries }));
    before.driver.pump();
    before.driver.stop();
    const { integrity, verdicts } = await member({ notes: before.notes() });
    integrity.receive(3, ledBy(8));
    expect(verdicts).toMatchObject([{ firstIndex: 9, lastIndex: 9 }]);
  });

  /** It shares only the first six entries. */
  const forked = (more: Partial<LogReach>) =>
    messageOf(LogReach, { term: 6, commit: 8, spans: [span(5, 1, 6), span(6, 7, 8)], ...more });

  test.each([
    ["a working cluster keeps it out", true, false, 0],
    ["it stops if the other one is the working cluster", false, true, 1],
    ["if neither is, both wait", false, false, 0],
  ])("by a hello: %s", async (_, isLed, isOtherLed, condemned) => {
    const { integrity, verdicts } = await member();
    expect(integrity.isForkedFrom(2, forked({ isLed: isOtherLed }), isLed)).toBe(true);
    expect(verdicts).toHaveLength(condemned);
    expect(integrity.problem?.includes("from entry 7") ?? false).toBe(isLed === isOtherLed);
  });

  test("by a hello with uncommitted entries, only if they are of a later term", async () => {
    const { integrity } = await member({ hardState: { term: 6, vote: 0, commit: 8 } });
    const uncommitted = (term: number) =>
      forked({ term, commit: 6, spans: [span(5, 1, 6), span(term, 7, 8)] });
    const isForked = (term: number) => integrity.isForkedFrom(2, uncommitted(term), true);
    expect([isForked(6), isForked(7)]).toEqual([false, true]);
  });

  test("by the entries of a leader that tells none", async () => {
    const { driver, verdicts, sent } = await member();
    driver.step(makeMessage({ type: "MsgApp", from: 2, to: 1, term: 6, logTerm: 6, index: 7 }));
    expect([verdicts, sent]).toMatchObject([[{ lastIndex: 8 }], []]);
  });
});
