// Gives the same generated input to the readers of two programs, and lists what differs.
import * as fc from "fast-check";
import type { Release } from "../../../harness/program-before.ts";

/** What a reader returns for input that it does not accept. */
export const REFUSED = "refused";

export interface Input {
  readonly text: string;
}

/** One kind of input, and how each program reads it. */
export interface Reader<I extends Input = Input> {
  readonly name: string;
  readonly cases: number;
  /** `release` is the earlier of the two programs. */
  inputs(release: Release): fc.Arbitrary<I>;
  /** The meaning of each input as plain data, or REFUSED. Without a release, to today's program. */
  read(inputs: readonly I[], release?: Release): unknown[] | Promise<unknown[]>;
}

export interface Difference extends Input {
  readonly before: unknown;
  readonly after: unknown;
}

export interface Comparison {
  /** Input that the earlier program accepts, and the later one refuses or reads otherwise. */
  readonly differences: readonly Difference[];
  readonly acceptedShare: number;
  readonly distinctMeanings: number;
}

/** One of some texts, which are separated by `|`. */
export function oneOf(...texts: string[]): fc.Arbitrary<string> {
  return fc.constantFrom(...texts.join("|").split("|"));
}

export function joined(...parts: (fc.Arbitrary<string | number> | string)[]): fc.Arbitrary<string> {
  const all = parts.map((part) => (typeof part === "string" ? fc.constant(part) : part));
  return fc.tuple(...all).map((values) => values.join(""));
}

export function repeated(
  part: fc.Arbitrary<string>,
  between: string,
  maxLength: number,
): fc.Arbitrary<string> {
  return fc.array(part, { minLength: 1, maxLength }).map((parts) => parts.join(between));
}

/** An object may gain fields. All else must be equal. */
function isKept(before: unknown, after: unknown): boolean {
  if (typeof before !== "object" || before === null) return Object.is(before, after);
  if (typeof after !== "object" || after === null) return false;
  if (Array.isArray(before) && before.length !== Reflect.get(after, "length")) return false;
  return Object.entries(before).every(([key, value]) => isKept(value, Reflect.get(after, key)));
}

/** Without `later`, it compares with today's program. The shortest differences come first. */
export async function compare(
  reader: Reader,
  seed: number,
  earlier: Release,
  later?: Release,
): Promise<Comparison> {
  const inputs = await fc.sample(fc.noBias(reader.inputs(earlier)), {
    seed,
    numRuns: reader.cases,
  });
  const before = await reader.read(inputs, earlier);
  const after = await reader.read(inputs, later);
  const promised = inputs
    .map((input, at) => ({ ...input, before: before[at], after: after[at] }))
    .filter((one) => one.before !== REFUSED);
  const accepted = promised.filter((one) => one.after !== REFUSED);
  return {
    differences: promised
      .filter((one) => !isKept(one.before, one.after))
      .sort((one, other) => one.text.length - other.text.length),
    acceptedShare: accepted.length / inputs.length,
    distinctMeanings: new Set(accepted.map((one) => JSON.stringify(one.after))).size,
  };
}
