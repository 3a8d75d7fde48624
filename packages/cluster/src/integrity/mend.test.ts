import { type Entry, NO_BYTES } from "@parley/raft";
import { expect, test } from "vitest";
import type { LogPosition, LogState } from "../ports.ts";
import { endOf, type Mending, mendLog } from "./mend.ts";

const entry = (index: number, term: number): Entry => ({
  type: "EntryNormal",
  index,
  term,
  data: NO_BYTES,
});

/** The log ends in term 5. Entry 11, which begins term 6, is the first one behind the damage. */
async function endAfterMending({
  lastIndex = 8,
  applied = { index: 10, term: 5 },
  storedTerm = 6,
  isAlone = false,
}) {
  const found = {
    hardState: { term: storedTerm, vote: 0, commit: 8 },
    compactedIndex: 0,
    lastIndex,
    lastTerm: 5,
    doubt: { had: { index: 12, term: 6 }, needed: 12, term: storedTerm, tail: "known" },
    salvage: [[entry(11, 6), entry(12, 6)]],
  } as unknown as LogState;
  const logStore = {
    skipTo: async ({ index, term }: LogPosition) => ({
      ...found,
      lastIndex: index,
      lastTerm: term,
    }),
    append: async () => {},
  };
  const ports = { logStore, store: { checkpoint: async () => {} } };
  return endOf(await mendLog(found, { ports, applied, isAlone } as unknown as Mending)).index;
}

test("P6: a new term's entries follow the last applied one, while the node is in that term", async () => {
  expect(await endAfterMending({})).toBe(12);
});

test("P9: not once it is in a later term, whose leader may have replaced that entry", async () => {
  expect(await endAfterMending({ storedTerm: 7 })).toBe(10);
});

test("P9: nor do they follow an entry that is not applied", async () => {
  expect(await endAfterMending({ lastIndex: 10, applied: { index: 8, term: 5 } })).toBe(10);
});

test("a lone voter, which never replaces entries, takes them in any case", async () => {
  const applied = { index: 8, term: 5 };
  expect(await endAfterMending({ lastIndex: 10, applied, storedTerm: 7, isAlone: true })).toBe(12);
});
