// Moments as people write them: "in 20m", "tomorrow 9:00", "2027-03-28 14:30". They are in this
// device's time zone, where summer time skips one hour each year and repeats another.
import { eitherHalf, firstAfter, fixedWhenOf, MORNING, type When } from "./when-fixed.ts";
import { phraseOf } from "./when-in-words.ts";

export { localStamp } from "./platform.ts";
export { fixedWhenOf, type When } from "./when-fixed.ts";

const TEXT_LENGTH_MAX = 100;
const WORDS_MAX = 8;

/** Reads a moment after `nowMs`. A time without a day is the next such time. */
export function whenOf(typed: string, nowMs: number): When {
  if (typed.length > TEXT_LENGTH_MAX) return { kind: "unknown" };
  const text = typed.normalize("NFKC").trim().replace(/\s+/g, " ");
  const exact = fixedWhenOf(text, nowMs);
  const phrase = exact.kind === "unknown" ? phraseOf(text, nowMs) : undefined;
  if (phrase === undefined) return exact;
  if ("atMs" in phrase) return firstAfter(nowMs, [phrase.atMs]);
  return eitherHalf(phrase.day, phrase.clock ?? MORNING, nowMs);
}

/** Splits "tomorrow 9:00 Call Ann" after the most words that name a moment. */
export function leadingWhen(typed: string, nowMs: number): { when: When; rest: string } {
  const ends = [...typed.slice(0, TEXT_LENGTH_MAX).matchAll(/\S(?=\s|$)/g)].slice(0, WORDS_MAX);
  for (const { index } of ends.reverse()) {
    const start = typed.slice(0, index + 1);
    // In "in 1h a second opinion", the second is part of the text.
    if (/\d\D*\s(?:an?|one)\s/i.test(start)) continue;
    const when = whenOf(start, nowMs);
    if (when.kind !== "unknown") return { when, rest: typed.slice(index + 1).trim() };
  }
  return { when: { kind: "unknown" }, rest: typed };
}

/**
 * Reads a reminder as it is said: "me in 10 minutes to call Tom", "call Ann at 4pm", or with the
 * day before the text and the time after it.
 */
export function reminderOf(typed: string, nowMs: number): { when: When; rest: string } {
  const said = typed.trim().replace(/^me\s+/i, "");
  const leading = leadingWhen(said, nowMs);
  const start = said.slice(0, said.length - leading.rest.length);
  const { when, rest } = trailingWhen(start, leading.rest, nowMs) ?? leading;
  return { when, rest: rest.replace(/^to\s+/i, "") };
}

/** How a time at the end of a sentence begins. In "run 5 minutes" the duration is text. */
const TRAILING = /\s(?=(?:at|on|in|next|this)\s|to(?:day|night|morrow)\b|\d\d?(?::\d\d| ?[ap]m))/gi;

/** The moment that the last words of `text` name, together with the words in `start`. */
function trailingWhen(start: string, text: string, nowMs: number) {
  const from = Math.max(0, text.length - TEXT_LENGTH_MAX);
  for (const { index } of text.slice(from).matchAll(TRAILING)) {
    const when = whenOf(start + text.slice(from + index), nowMs);
    if (when.kind !== "unknown") return { when, rest: text.slice(0, from + index).trim() };
  }
  return undefined;
}
