// The judge of the search through damaged disks: its reading of the manual, and its verdicts.
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { Blow } from "../src/damage-search/damage.ts";
import { HISTORIES } from "../src/damage-search/histories.ts";
import { judge } from "../src/damage-search/judge.ts";
import {
  EARLIER_LOSS,
  EXCUSES,
  type Expectation,
  expectationFor,
  OTHER_WORDS,
} from "../src/damage-search/manual.ts";
import { record } from "../src/damage-search/recording.ts";
import type { Incident } from "../src/damage-search/rig/ledger.ts";
import { everyState, type State } from "../src/damage-search/states.ts";

const MANUAL = new URL("../../../docs/reference/damaged-disks.md", import.meta.url);

/** After a power cut, with the oldest chat files. Each blow is like "n1 flip 4". */
async function damaged(history: keyof typeof HISTORIES, blows: readonly string[]): Promise<State> {
  const recording = await record(HISTORIES[history], "power cut");
  const servers = recording.servers.map((server) => ({
    ...server,
    blows: new Map(
      server.log.writes.flatMap((write) => {
        const isHit = (blow: Blow): boolean =>
          write.entries.some(({ index }) => blows.includes(`n${server.id} ${blow} ${index}`));
        return (["flip", "zero"] as const).filter(isHit).map((blow) => [write, blow] as const);
      }),
    ),
    missingSegments: [],
    chatIndex: server.machine.chat.durableIndex,
    isChatLost: false,
  }));
  return { recording, servers, weight: 1 };
}

async function expected(history: keyof typeof HISTORIES, ...blows: string[]): Promise<Expectation> {
  return expectationFor(await damaged(history, blows));
}

const SENTENCES = Object.entries({ ...EXCUSES, ...OTHER_WORDS, earlier: EARLIER_LOSS });

test.each(SENTENCES)("the manual has the sentence for: %s", (_, sentence) => {
  expect(readFileSync(MANUAL, "utf8")).toContain(sentence);
});

test.each([
  ["leader-ahead", ["n1 flip 4"], undefined, []],
  ["leader-ahead", ["n1 flip 3", "n2 flip 3", "n3 flip 3"], "an entry is unreadable", [3]],
  // n2 may have stored n1's last entries, since it doesn't know where its log ended.
  ["leader-ahead", ["n1 flip 4", "n2 zero 3"], "an entry is unreadable", [4]],
  ["leader-ahead", ["n2 zero 3", "n3 zero 3"], "most ends are unknown", [6]],
  ["deposed-leader", ["n2 flip 4", "n3 flip 4"], "an entry is unreadable", [4]],
  ["unnoted", ["n1 flip 5", "n2 flip 5"], "most ends are unknown", [5]],
  ["unnoted", ["n2 zero 5"], "a loss left no trace", []],
  ["unnoted-ahead", ["n1 zero 5"], undefined, []],
] as const)("%s with %j has the excuse: %s", async (history, blows, excuse, firstMissing) => {
  expect(await expected(history, ...blows)).toMatchObject({ excuse, firstMissing });
});

test("a loss without a trace excuses no entry that was committed before, no other disk, and no crash", async () => {
  const state = await damaged("unnoted", ["n2 zero 5"]);
  const verdictOn = (kind: Incident["kind"], id: number, index: number, late = [1]) => {
    const incident: Incident = { kind, id, index, detail: "" };
    return judge(expectationFor(state, late), { progress: "nowhere", incident, problems: [] });
  };
  expect(verdictOn("loss", 3, 5)).toBe("not judged");
  expect(verdictOn("loss", 3, 5, []), "n1 is in time").toBe("a leader lacks an acknowledged entry");
  expect(verdictOn("loss", 3, 4)).toBe("a leader lacks an acknowledged entry");
  expect(verdictOn("wiped", 2, 0)).toBe("not judged");
  expect(verdictOn("wiped", 1, 0)).toBe("a server stops");
  expect(verdictOn("crash", 2, 0)).toBe("a server stops");
});

test.each([
  // n2 and n3 can't tell this from a crash before entry 5, which would leave entry 4 uncommitted.
  ["figure-8", ["n2 zero 5"], [1], [4]],
  ["figure-8", ["n2 zero 5", "n1 flip 5"], [], [4]],
  // n1 turns up in time, and its log can be put together.
  ["figure-8", ["n2 zero 5"], [], []],
  ["figure-8", ["n2 zero 5"], [2], []],
  ["figure-8", ["n2 zero 5"], [3], []],
  ["figure-8", ["n2 zero 5", "n1 flip 4"], [], []],
  // No readable log has another entry 4.
  ["figure-8", ["n2 zero 5", "n2 flip 4", "n3 flip 4"], [1], []],
  ["unnoted", ["n2 zero 5"], [1], []],
  // The damage has left a trace.
  ["figure-8", ["n2 flip 5"], [1], []],
] as const)(
  "%s with %j and %j late may lose, before entry 5: %j",
  async (history, blows, late, lost) => {
    const expectation = expectationFor(await damaged(history, blows), late);
    const isExcused = (index: number): boolean => {
      const incident: Incident = { kind: "loss", id: 3, index, detail: "" };
      return judge(expectation, { progress: "nowhere", incident, problems: [] }) === "not judged";
    };
    expect([1, 2, 3, 4].filter(isExcused)).toEqual(lost);
  },
);

test("the states that are tried stand for all 4,096 patterns in three logs of four", async () => {
  const recording = await record(HISTORIES["one-term"], "kill");
  const states = everyState(recording, { blows: ["flip"], fromIndex: 2, chats: ["oldest"] });
  const repairable = states.filter((state) => expectationFor(state).excuse === undefined);
  const sum = (some: typeof states): number => some.reduce((all, { weight }) => all + weight, 0);
  expect(states).toHaveLength(816);
  expect(sum(states)).toBe(8 ** 4);
  expect(sum(repairable)).toBe(7 ** 4);
});
