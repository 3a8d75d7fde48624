import { ParleyError } from "@parley/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseSearch, type Reading, type SearchQuery } from "./query.ts";

const END = Number.MAX_SAFE_INTEGER;
const PLAIN: Reading = { isLenient: false, hasExclusions: false, wordsOfName: () => 1 };
const LENIENT: Reading = { ...PLAIN, isLenient: true, hasExclusions: true };

const parse = (query: string): SearchQuery => parseSearch(query, PLAIN);
const note = (query: string): string | undefined => parse(query).note?.message;

function refusal(query: string): string {
  try {
    parse(query);
  } catch (error) {
    return error instanceof Error ? error.message : "";
  }
  return "";
}

/** What must stand in a message, `…` where a word may go on. */
function phrases(query: string, reading = PLAIN): string[] {
  const found = parseSearch(query, reading);
  return found.phrases.map(({ words, isBegun }) => `${words}${isBegun ? "…" : ""}`);
}

test("words, phrases and beginnings, of which nothing but letters and digits counts", () => {
  expect(phrases('hello "two words" hel* "one tw"*')).toEqual([
    "hello",
    "two words",
    "hel…",
    "one tw…",
  ]);
  const operators = 'a AND NOT (b) ^c {body}:d e+f NEAR(g,2) x"y';
  expect(phrases(operators)).toEqual([
    ...["a", "and", "not", "b", "c", "body d", "e f", "near g 2", "x y"],
  ]);
  expect(phrases("https://example.org/a?b=c")).toEqual(["https example org a b c"]);
});

test("the last word may be half typed, whatever filters stand after it, unless it is quoted or too short", () => {
  expect(phrases("kni")).toEqual(["kni…"]);
  expect(phrases("sharp kni has:link ")).toEqual(["sharp", "kni…"]);
  expect(phrases('sharp "kni"')).toEqual(["sharp", "kni"]);
  expect(phrases("sharp k")).toEqual(["sharp", "k"]);
  expect(phrases("é")).toEqual(["e"]);
  expect(phrases("東")).toEqual(["東…"]);
  expect(phrases("aa* bb* cc")).toEqual(["aa…", "bb…", "cc"]);
});

test("filters stand anywhere among the words, in any letter case, with quotes where a name has spaces", () => {
  const found = parse('FROM:@ann lunch in:"the attic" in:#bench Has:link from:bob has:PIN');
  expect(found.phrases).toEqual([{ words: "lunch", isBegun: true, typed: "lunch" }]);
  expect(found.from).toEqual(["ann", "bob"]);
  expect(found.in).toEqual(["the attic", "#bench"]);
  expect([...found.has]).toEqual(["link", "pin"]);
});

test("days are those of UTC: before one means before it began, after one means after it had ended", () => {
  const { sinceMs, beforeMs } = parse("after:2024-02-28 before:2024-03-01");
  expect(new Date(sinceMs).toISOString()).toBe("2024-02-29T00:00:00.000Z");
  expect(new Date(beforeMs).toISOString()).toBe("2024-03-01T00:00:00.000Z");
  expect(parse("x")).toMatchObject({ sinceMs: 0, beforeMs: END });
  for (const day of ["1970-01-01", "1999-12-31", "2000-02-29", "2026-11-27", "2100-03-01"]) {
    expect(parse(`before:${day}`).beforeMs).toBe(Date.parse(`${day}T00:00:00Z`));
  }
  expect(parse("before:2026-01-01 before:2025-01-01 after:2020-01-01 after:2021-01-01")).toEqual(
    parse("before:2025-01-01 after:2021-01-01"),
  );
});

test("nothing to search for is refused, and a malformed filter gets a note that says why", () => {
  expect(refusal("")).toContain("Enter words to search for");
  expect(refusal("   ")).toContain("Enter words to search for");
  expect(phrases('say "hello')).toEqual(["say", "hello…"]);
  expect(refusal("👍")).toContain("no letter or digit");
  expect(refusal("*")).toContain("no letter or digit");
  expect(refusal('""')).toContain("no letter or digit");
  expect(note("from:")).toContain("from: needs a value");
  expect(note("from: ann")).toContain("from: needs a value");
  expect(note("before:yesterday")).toContain("2026-01-31");
  expect(note("before:2026-02-29")).toContain("2026-02-29 isn't a valid date");
  expect(note("after:2026-13-01")).toContain("valid date");
  expect(note("has:fire")).toContain("one of");
  expect(note("has:cake")).toContain("link, file, mention, reaction, pin");
  expect(phrases("a\u0000b \ud800")).toEqual(["a", "b"]);
});

test("P11: a query has a length, a number of terms, and beginnings that are not too short", () => {
  expect(phrases("é".repeat(257))).toEqual([`${"e".repeat(256)}…`]);
  expect(note("a ".repeat(17))).toContain("too long");
  expect(parse(`a${"\n".repeat(2_000)}b`)).toEqual(parse("a b"));
  expect(note("aa* bb* cc*")).toContain("At most 2");
  expect(note("a*")).toContain("2 letters");
  expect(note("é*")).toContain("2 letters");
  expect(note("e\u0301*")).toContain("2 letters");
  expect(note("foo-b*")).toContain("2 letters");
  expect(phrases("foo-* 東*")).toEqual(["foo…", "東…"]);
});

test("signs between words are skipped, and typographic quotation marks enclose a phrase", () => {
  expect(phrases("Budget - Q3 🚀", LENIENT)).toEqual(["budget", "q3…"]);
  for (const typed of ["“release plan”", "„release plan“", "« release plan »", '"release plan”'])
    expect(phrases(typed, LENIENT), typed).toEqual(["release plan"]);
  expect(phrases("“never closed", LENIENT)).toEqual(["never", "closed…"]);
  expect(parseSearch("in:“the attic”", LENIENT).in).toEqual(["the attic"]);
  // Skipping this one would list all of Ann's messages.
  expect(() => parseSearch("👍 from:@ann", LENIENT)).toThrow("no letter or digit");
});

test("a word after a minus is excluded, unless it is quoted or alone, or is a flag or a number", () => {
  const excluded = (query: string, reading = LENIENT) =>
    parseSearch(query, reading).excluded.map(({ words }) => words);
  expect([phrases("staging -green", LENIENT), excluded("staging -green")]).toEqual([
    ["staging"],
    ["green"],
  ]);
  expect(excluded("from:ann -green")).toEqual(["green"]);
  for (const query of ['rm "-rf"', "-green", "push --force", "offset -5"])
    expect(excluded(query)).toEqual([]);
  expect(excluded("staging -green", PLAIN)).toEqual([]);
});

test("a program that asks for no leniency has the grammar of 0.2.0", () => {
  expect(parse("on:2026-01-31 is:thread to:bob")).toMatchObject({
    phrases: [{ words: "on 2026 01 31" }, { words: "is thread" }, { words: "to bob" }],
    sinceMs: 0,
    isOfThreads: false,
  });
  expect(phrases('is:fi* on:"a b"')).toEqual(["is fi…", "on a", "b"]);
  expect(phrases("“release plan”")).toEqual(["release", "plan…"]);
  expect(note("to:bob OR tea")).toBeUndefined();
});

test("a line that is too long keeps its filters and its first words", () => {
  const found = parseSearch(`${"a ".repeat(15)}b c from:ann`, LENIENT);
  expect(found).toMatchObject({ from: ["ann"], note: { subject: "search_cut" } });
  expect(found.phrases.map(({ words }) => words)).toEqual(Array(15).fill("a"));
});

test("any text gives a bounded query or a refusal, which comes only if it has no word", async () => {
  const pieces = [
    ...'"“”«»*@#:, \n\0\ud800-é東👍',
    "from:",
    "in:",
    "on:",
    "is:",
    "has:",
    "after:",
    "thread",
    "link",
    "OR",
    "2026-02-28",
    "ab",
    " ab* ",
    "long ".repeat(40),
  ];
  const text = fc.array(fc.constantFrom(...pieces), { maxLength: 40 }).map((all) => all.join(""));
  const check = (typed: string, isLenient: boolean) => {
    let found: SearchQuery;
    try {
      found = parseSearch(typed, isLenient ? LENIENT : PLAIN);
    } catch (error) {
      if (!(error instanceof ParleyError)) throw error;
      expect(error.message).toMatch(/^Enter words|no letter or digit/);
      return;
    }
    const { phrases, from } = found;
    expect(phrases.length + from.length + found.in.length).toBeLessThanOrEqual(16);
    expect(phrases.filter(({ isBegun }) => isBegun).length).toBeLessThanOrEqual(2);
    expect(phrases.map(({ words }) => words)).not.toContain("");
    if (!isLenient && !/on:|is:|-\p{L}|[“”«»]/u.test(typed))
      expect(parseSearch(typed, LENIENT).phrases).toEqual(phrases);
  };
  await fc.assert(fc.property(text, fc.boolean(), check), { numRuns: 2_000 });
});
