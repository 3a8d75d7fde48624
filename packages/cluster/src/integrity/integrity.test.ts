import {
  LogClaim,
  LogReach,
  messageOf,
  PeerFrame,
  PeerFrameFields,
  RaftMessage,
} from "@parley/protocol";
import { type Entry, makeMessage, NO_BYTES } from "@parley/raft";
import { describe, expect, test } from "vitest";
import { runningDriver } from "../../test/support/running-driver.ts";
import { messageFromWire } from "../peers/raft-messages.ts";
import type { Doubt, LogState } from "../ports.ts";
import { POWER_CUT_DELAY_MS as DELAY_MS } from "./power-cut.ts";

const POWER_CUT: Doubt = { had: { index: 0, term: 0 }, term: 5, tail: "unchecked" };
const DAMAGE: Doubt = { had: { index: 12, term: 5 }, term: 5, tail: "known" };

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
    /** A peer tells its claim, which is the same as its log unless `more` says otherwise. */
    hear(raftId: number, lastIndex: number, more: Partial<LogClaim> = {}) {
      up.add(raftId);
      const ends = [{ index: lastIndex, term: 5 }];
      const claim = messageOf(LogClaim, {
        ends,
        storedTerm: 6,
        voters: [1, 2, 3],
        dataVoter: true,
        ...more,
      });
      const reach = messageOf(LogReach, { term: claim.storedTerm, lastTerm: 5, lastIndex, claim });
      integrity.receive(raftId, messageOf(PeerFrame, { reach }));
    },
    wouldElect: (index: number) => integrity.mayElect({ index, term: 5 }),
  };
}

describe("P9: after a power cut", () => {
  test("it neither votes nor campaigns, however long it is alone", async () => {
    const { driver, run, sent, meet, wouldElect } = await member({ doubt: POWER_CUT });
    run(10 * DELAY_MS);
    meet(2, 8);
    driver.step(makeMessage({ type: "MsgPreVote", from: 2, to: 1, term: 6, logTerm: 5, index: 8 }));
    run(DELAY_MS - 100);
    await Promise.resolve();
    expect([sent, wouldElect(8)]).toEqual([[], false]);
  });

  test("it gives up on an absent server 5 s after it met the first", async () => {
    const { run, sent, meet, warnings } = await member({ doubt: POWER_CUT });
    meet(2, 8);
    run(DELAY_MS + 2_000);
    expect(sent.map(({ type }) => type)).toContain("MsgPreVote");
    expect(warnings).toEqual([expect.stringContaining("voting without proof")]);
  });

  test("it waits anew for each new peer, also if that says nothing of its log", async () => {
    const { up, run, wouldElect } = await member({ doubt: POWER_CUT });
    for (const raftId of [4, 5]) {
      up.add(raftId);
      run(DELAY_MS - 100);
      expect(wouldElect(9)).toBe(false);
      run(300);
      expect(wouldElect(9)).toBe(true);
    }
  });

  test("it votes at once for the longest log when all have spoken, and later for any", async () => {
    const { meet, wouldElect, run } = await member({ doubt: POWER_CUT });
    meet(2, 9);
    meet(3, 10);
    expect([wouldElect(9), wouldElect(10)]).toEqual([false, true]);
    run(DELAY_MS + 100);
    expect(wouldElect(9)).toBe(true);
  });

  test("a damaged peer's log counts as far as it had reached", async () => {
    const { meet, hear, wouldElect, run } = await member({ doubt: POWER_CUT });
    meet(2, 9);
    meet(3, 7, { doubt: { damaged: true, needed: 10, wantedIndex: 0, wantedTerm: 0 } });
    expect(wouldElect(9)).toBe(false);
    hear(3, 7, { ends: [{ index: 10, term: 5 }], damaged: true });
    expect([wouldElect(9), wouldElect(10)]).toEqual([false, true]);
    run(DELAY_MS + 100);
    expect(wouldElect(9)).toBe(true);
  });

  test("it does not campaign for a term that it may have led and forgotten", async () => {
    const { driver, meet } = await member({ doubt: POWER_CUT });
    meet(2, 8, { term: 6 });
    expect(driver.raft.status()).toMatchObject({ term: 6, vote: 0 });
  });

  test("without one, there is no wait", async () => {
    expect((await member()).wouldElect(8)).toBe(true);
  });
});

describe("P9: a damaged log", () => {
  test("helps only a log that has what it had, and says whom it waits for", async () => {
    const { integrity, hear, run, wouldElect } = await member({ doubt: DAMAGE });
    hear(2, 11);
    run(10 * DELAY_MS);
    expect([wouldElect(11), wouldElect(12)]).toEqual([false, true]);
    expect(integrity.problem).toContain("from n3, which may hold the only copy of entry 12");
  });

  test("takes no hello for a promise, such as those of earlier releases", async () => {
    const { meet, run, wouldElect } = await member({ doubt: DAMAGE });
    for (const raftId of [2, 3]) meet(raftId, 9, { term: 6, voters: [1, 2, 3] });
    run(10 * DELAY_MS);
    expect(wouldElect(9)).toBe(false);
  });

  test("gives up what the others disclaim, unless a change of members is under way", async () => {
    const wouldElectAmong = async (voters: number[]) => {
      const { hear, wouldElect } = await member({ doubt: DAMAGE });
      for (const raftId of [2, 3]) hear(raftId, 9, { voters });
      return wouldElect(9);
    };
    expect([await wouldElectAmong([1, 2, 3]), await wouldElectAmong([])]).toEqual([true, false]);
  });

  test("names an entry that a majority had, and that nobody can read", async () => {
    const { integrity, hear, wouldElect } = await member({ doubt: DAMAGE });
    hear(2, 9);
    hear(3, 9, { ends: [{ index: 10, term: 5 }], damaged: true });
    expect(wouldElect(9)).toBe(false);
    expect(integrity.problem).toContain("no server has all entries up to 10");
    expect(integrity.missingIndex).toBe(10);
  });

  test("names an entry that only a learner has, which can't lead", async () => {
    const { integrity, hear } = await member({ doubt: DAMAGE });
    for (const raftId of [2, 3]) hear(raftId, 9, { ends: [{ index: 12, term: 5 }], damaged: true });
    hear(4, 12, { dataVoter: false });
    expect(integrity.problem).toContain("no server has all entries up to 10");
  });

  test("keeps its claim when its leader comes back with a shorter log", async () => {
    const { driver, meet, run, wouldElect } = await member({ doubt: DAMAGE });
    meet(2, 12);
    driver.step(makeMessage({ type: "MsgHeartbeat", from: 2, to: 1, term: 5 }));
    meet(2, 8);
    run(200);
    expect(wouldElect(8)).toBe(false);
  });

  test("makes a peer leave the term, but only one that has had no leader for a while", async () => {
    const { driver, hear, run } = await member();
    hear(2, 8, { damaged: true, openTerm: 5, storedTerm: 5 });
    expect(driver.raft.term).toBe(5);
    run(1_100);
    hear(2, 8, { damaged: true, openTerm: 5, storedTerm: 5 });
    expect(driver.raft.term).toBe(6);
  });

  test("gets the claim of a learner too, which never forgets its dead leader", async () => {
    const { driver, hear, run, queued } = await member();
    driver.raft.applyConfChange({
      version: 1,
      change: { kind: "add-learner", nodeId: 1 },
      context: NO_BYTES,
    });
    driver.step(makeMessage({ type: "MsgHeartbeat", from: 2, to: 1, term: 5 }));
    run(3_000);
    expect(driver.raft.lead).toBe(2);
    hear(2, 8, { damaged: true, openTerm: 5, storedTerm: 5 });
    run(300);
    expect(queued.map(({ bytes }) => LogReach.decode(bytes).claim?.voters)).toContainEqual([2, 3]);
  });

  test("is not condemned for what it knows that it has lost", async () => {
    const { meet, verdicts } = await member({ doubt: DAMAGE });
    meet(2, 12, { acknowledged: 12 });
    expect(verdicts).toEqual([]);
  });
});

describe("P9: without a leader", () => {
  type Member = Awaited<ReturnType<typeof member>>;
  const entry = (index: number, term = 5): Entry => ({
    type: "EntryNormal",
    term,
    index,
    data: NO_BYTES,
  });

  /** Each takes the other for member 2. */
  function deliver(from: Member, to: Member) {
    for (const { field, bytes } of from.queued.splice(0)) {
      const isGap = field === PeerFrameFields.gap;
      const fields = isGap ? { gap: RaftMessage.decode(bytes) } : { reach: LogReach.decode(bytes) };
      to.integrity.receive(2, messageOf(PeerFrame, fields));
    }
  }

  function talk(one: Member, other: Member): void {
    for (let round = 0; round < 3; round += 1) {
      for (const server of [one, other]) {
        server.up.add(2);
        server.run(300);
      }
      deliver(one, other);
      deliver(other, one);
    }
  }

  test("two damaged logs fill each other", async () => {
    const one = await member({ doubt: DAMAGE, salvage: [[entry(10), entry(11)]] });
    const other = await member({ doubt: DAMAGE, salvage: [[entry(9)], [entry(12)]] });
    talk(one, other);
    expect([one.driver.raft.lastIndex, other.driver.raft.lastIndex]).toEqual([12, 12]);
  });

  test("a whole log that has compacted a peer's gap takes the entries behind it", async () => {
    const damaged = await member({ doubt: DAMAGE, salvage: [[entry(11), entry(12)]] });
    const hardState = { term: 5, vote: 0, commit: 10 };
    const whole = await member({ hardState, compactedIndex: 10, lastIndex: 10 });
    talk(damaged, whole);
    expect([damaged.driver.raft.lastIndex, whole.driver.raft.lastIndex]).toEqual([8, 12]);
  });

  test("a whole log keeps the entries that it replaces, and hands them out", async () => {
    const whole = await member();
    const append = { from: 3, to: 1, term: 5, logTerm: 5, index: 8, entries: [entry(9)] };
    whole.driver.step(makeMessage({ type: "MsgApp", ...append }));
    whole.run(1_100);
    const ends = [entry(9, 6), entry(8)].map(({ index, term }) => ({ index, term }));
    const stale = await member({ doubt: DAMAGE, salvage: [[entry(9, 6)]] });
    stale.hear(2, 8, { ends, wanted: ends[0] });
    whole.hear(2, 8, { ends, damaged: true });
    deliver(stale, whole);
    expect(whole.driver.raft.last).toEqual({ index: 9, term: 6 });

    whole.queued.length = 0;
    whole.hear(3, 8, { wanted: { index: 9, term: 5 } });
    const answers = whole.queued.map(({ bytes }) => messageFromWire(RaftMessage.decode(bytes)));
    expect(answers).toMatchObject([{ entries: [{ index: 9, term: 5 }] }]);
  });

  test.each([
    ["cover what was seen committed", { term: 7, index: 10, commit: 10 }, 0],
    ["cover no more than they hold", { term: 7, index: 11, commit: 11 }, 1],
    ["don't cover what was seen in the log's last term", { term: 6, index: 10, commit: 10 }, 1],
    ["don't cover what was seen in the node's term", { term: 8, index: 10, commit: 10 }, 1],
  ])("spares %s", async (_, seen, condemned) => {
    const whole = await member();
    const entries = [entry(9), entry(10)];
    const append = { from: 3, to: 1, term: 7, logTerm: 5, index: 8, entries };
    whole.driver.step(makeMessage({ type: "MsgApp", ...append }));
    whole.run(1_100);
    const ends = [entry(9, 6), entry(8)].map(({ index, term }) => ({ index, term }));
    const stale = await member({ doubt: DAMAGE, salvage: [[entry(9, 6)]] });
    stale.hear(2, 8, { ends, wanted: ends[0] });
    whole.hear(2, 8, { ends, damaged: true });
    deliver(stale, whole);
    expect(whole.driver.raft).toMatchObject({ term: 8, last: { index: 9, term: 6 } });

    whole.meet(3, 20, { seen: { raftId: 1, ...seen } });
    expect(whole.verdicts).toHaveLength(condemned);
  });

  test("entries of a term whose start nobody knows are not taken", async () => {
    const doubt: Doubt = { had: { index: 10, term: 6 }, term: 6, tail: "known" };
    const { driver } = await member({ doubt, salvage: [[entry(9, 6), entry(10, 6)]] });
    expect(driver.raft.lastIndex).toBe(8);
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
