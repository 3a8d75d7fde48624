// Values as people write them: numbers in quotes or with a unit, yes and no, names in capitals.
import * as v from "valibot";

/** A schema from `read`, which returns undefined for a value it rejects. */
export function written<T>(read: (value: unknown) => T | undefined, expected: string) {
  return v.pipe(
    v.unknown(),
    v.rawTransform<unknown, T>(({ dataset, addIssue, NEVER }) => {
      const found = read(dataset.value);
      if (found !== undefined) return found;
      addIssue({ message: `${shown(dataset.value)} is not ${expected}` });
      return NEVER;
    }),
  );
}

const SHOWN_MAX = 60;

function shown(value: unknown): string {
  const text = JSON.stringify(value) ?? "nothing";
  return text.length > SHOWN_MAX ? `${text.slice(0, SHOWN_MAX)}…` : text;
}

/** Empty for lists and sections. */
function textOf(value: unknown): string {
  return ["string", "number", "boolean"].includes(typeof value) ? String(value).trim() : "";
}

export function text(expected: string) {
  return written(
    (value) => (typeof value === "string" && value !== "" ? value : undefined),
    expected,
  );
}

/** What a unit multiplies by; NaN for an unknown one. */
type Units = (unit: string) => number;

function numberIn(value: unknown, min: number, max: number, unitsOf?: Units): number | undefined {
  const [, digits = "", unit = ""] =
    /^(\d{1,16}(?:\.\d{1,6})?)\s*([a-z]*)$/i.exec(textOf(value)) ?? [];
  const factor = unit === "" ? 1 : unitsOf?.(unit.toLowerCase());
  if (digits === "" || factor === undefined) return undefined;
  const number = factor === 1 ? Number(digits) : Math.round(Number(digits) * factor);
  return Number.isSafeInteger(number) && number >= min && number <= max ? number : undefined;
}

export function whole(min: number, max: number) {
  return written((value) => numberIn(value, min, max), `a whole number from ${min} to ${max}`);
}

/** kB, MB … are powers of 1000; KiB, MiB …, and K, M … alone, of 1024. */
function bytesOf(unit: string): number {
  const [, letter = "", rest = ""] = /^([kmgt]?)(i?b)?$/.exec(unit) ?? [];
  if (letter === "") return unit === "b" ? 1 : Number.NaN;
  return (rest === "b" ? 1_000 : 1_024) ** ("kmgt".indexOf(letter) + 1);
}

export function bytes(min: number, max: number) {
  const expected = `a size from ${min} to ${max} bytes, such as 64MiB or 1GB`;
  return written((value) => numberIn(value, min, max, bytesOf), expected);
}

const TIMES: readonly (readonly [unit: RegExp, ms: number])[] = [
  [/^(ms|msecs?|milliseconds?)$/, 1],
  [/^(s|secs?|seconds?)$/, 1_000],
  [/^(m|mins?|minutes?)$/, 60_000],
  [/^(h|hrs?|hours?)$/, 3_600_000],
  [/^(d|days?)$/, 86_400_000],
];

function msOf(unit: string): number {
  return TIMES.find(([written]) => written.test(unit))?.[1] ?? Number.NaN;
}

export function milliseconds(min: number, max: number) {
  const expected = `a duration from ${min} to ${max} ms, such as 500 or 2s`;
  return written((value) => numberIn(value, min, max, msOf), expected);
}

export function seconds(min: number, max: number) {
  const expected = `a duration from ${min} to ${max} seconds, such as 90 or 2min`;
  return written((value) => numberIn(value, min, max, (unit) => msOf(unit) / 1_000), expected);
}

export const yesOrNo = written((value) => {
  if (/^(true|yes|on)$/i.test(textOf(value))) return true;
  return /^(false|no|off)$/i.test(textOf(value)) ? false : undefined;
}, "true or false");

export function oneOf<const T extends string>(...names: readonly T[]) {
  const read = (value: unknown) => names.find((name) => name === textOf(value).toLowerCase());
  return written(read, `one of ${names.join(", ")}`);
}
