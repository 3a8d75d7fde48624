import * as fc from "fast-check";
import { expect, test } from "vitest";
import { findPhrases, lookupsOf } from "./phrases.ts";
import { find, invert, type Lookup, lookupOf, without } from "./postings.ts";
import { parseSearch } from "./query.ts";
import { indexedForm, wordsOf } from "./words.ts";

function indexOf(texts: readonly string[]) {
  const buckets = invert(new Map(texts.entries()), Buffer.byteLength(texts.join("")));
  return (lookup: Lookup) => {
    const found = new Set<number>();
    find(buckets[lookup.bucket] as Uint8Array, 0, lookup, (text) => found.add(text));
    return found;
  };
}

const textOf = (units: string[], minLength: number, maxLength: number) =>
  fc.string({ unit: fc.constantFrom(...units), minLength, maxLength, size: "max" });

test("a term or a prefix gives exactly the ASCII texts that have it", async () => {
  const texts = fc.array(textOf([..."abAB1 _\0"], 0, 30));
  const property = fc.property(
    texts,
    textOf([..."ab1"], 2, 3),
    fc.boolean(),
    (all, term, isPrefix) => {
      const fits = (word: string) => (isPrefix ? word.startsWith(term) : word === term);
      const due = all.flatMap((text, at) => (wordsOf(text).split(" ").some(fits) ? at : []));
      expect(indexOf(all)(lookupOf(term, isPrefix))).toEqual(new Set(due));
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 500 });
});

test("in any script, a text has all that is looked up for a phrase in it", async () => {
  const units = [..."aZя1é上海ก่하한ㅠー𠀀क  ,'’", "ж".repeat(20)];
  let matches = 0;
  const property = fc.property(textOf(units, 6, 12), fc.nat(5), fc.nat(5), (text, from, more) => {
    const part = [...text].slice(from, from + 1 + more * more).join("");
    if (wordsOf(part) === "") return;
    const { phrases } = parseSearch(part.replaceAll(" ", "-"), {
      isLenient: false,
      hasExclusions: false,
      wordsOfName: () => 1,
    });
    if (findPhrases(text, phrases) === undefined) return;
    matches += 1;
    const index = indexOf([indexedForm(text)]);
    for (const lookups of phrases.flatMap(lookupsOf)) {
      expect(lookups.some((lookup) => index(lookup).size === 1)).toBe(true);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 2_000 });
  expect(matches).toBeGreaterThan(500);
});

test("without a text, buckets are as if it had never been there", async () => {
  const texts = fc.array(textOf([..."ab1  "], 0, 30), { minLength: 1 });
  const property = fc.property(texts, fc.nat(), (all, any) => {
    const gone = any % all.length;
    const bucketsOf = (some: string[]) => invert(new Map(some.entries()), 30 * some.length);
    // The order of terms may differ.
    const sorted = (bucket: Uint8Array) => [...bucket].sort().join();
    const rest = bucketsOf(all).map((bucket) => without(bucket, gone));
    expect(rest.map(sorted)).toEqual(bucketsOf(all.with(gone, "")).map(sorted));
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});

test("no term is lost among more than the hash table has room for", () => {
  const text = Array.from({ length: 400_000 }, (_, n) => n.toString(36)).join(" ");
  const index = indexOf([text, text]);
  for (let n = 0; n < 400_000; n += 997)
    expect(index(lookupOf(n.toString(36), false)).size).toBe(2);
});
