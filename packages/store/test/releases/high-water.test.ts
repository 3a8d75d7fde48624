// What a log of 0.1.0 must have, by its high-water record (P1, P9).
import { describe, expect, test } from "vitest";
import {
  type FoundRecord,
  findLoss,
  type HighWater,
  type LogSummary,
} from "../../src/releases/0.1.0/high-water.ts";

describe("findLoss", () => {
  const water: HighWater = {
    sequence: 9,
    term: 5,
    vote: 2,
    lastIndex: 10,
    lastTerm: 4,
    identity: 2,
  };
  const record: FoundRecord = { kind: "found", highWater: water };
  function logWith(changes: Partial<LogSummary>): LogSummary {
    return {
      term: 5,
      vote: 2,
      compactedIndex: 0,
      lastIndex: 10,
      identity: 2,
      termAt: () => 4,
      ...changes,
    };
  }

  test.each<[string, Partial<LogSummary>]>([
    ["the same log", {}],
    ["a longer log", { lastIndex: 12 }],
    ["a later term with no vote", { term: 6, vote: 0 }],
    [
      "a log that was compacted past the record",
      { compactedIndex: 11, lastIndex: 11, termAt: () => undefined },
    ],
    ["a log that was compacted up to the record", { compactedIndex: 10, lastIndex: 10 }],
  ])("%s is intact", (_, changes) => {
    expect(findLoss(record, logWith(changes))).toBeUndefined();
  });

  test.each<[string, Partial<LogSummary>]>([
    ["a shorter log", { lastIndex: 9 }],
    ["an earlier term", { term: 4 }],
    ["another vote in the same term", { vote: 3 }],
    ["no vote in the same term", { vote: 0 }],
    ["another entry at the last index", { termAt: () => 3 }],
    ["an unreadable entry at the last index", { termAt: () => undefined }],
    ["less of an identity", { identity: 1 }],
  ])("%s counts as wiped, and says why", (_, changes) => {
    expect(findLoss(record, logWith(changes))?.length).toBeGreaterThan(20);
  });

  test("a vote that was not given yet binds nothing", () => {
    const unvoted: FoundRecord = { kind: "found", highWater: { ...water, vote: 0 } };
    expect(findLoss(unvoted, logWith({ vote: 3 }))).toBeUndefined();
  });
});
