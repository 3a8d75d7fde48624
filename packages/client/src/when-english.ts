// Times in English, alone or at either end of a sentence. Scripts rely on these meanings.
import { eitherHalf, firstAfter, fixedWhenOf, MORNING, type When } from "./when-fixed.ts";
import { phraseOf } from "./when-in-words.ts";

const TEXT_LENGTH_MAX = 100;
const WORDS_MAX = 8;

/** Reads a moment after `nowMs`. A time without a day is the next such time. */
export function whenOf(typed: string, nowMs: number): When {
  if (typed.length > TEXT_LENGTH_MAX) return { kind: "unknown" };
  const text = typed.normalize("NFKC").trim().replace(/\s+/g, " ");
  const exact = fixedWhenOf(text, nowMs);
  const phrase = exact.kind === "unknown" ? phraseOf(text, nowMs) : undefined;
  if (phrase === undefined) return exact;
  if (!("atMs" in phrase)) return eitherHalf(phrase.day, phrase.clock ?? MORNING, nowMs);
  const when = firstAfter(nowMs, [phrase.atMs]);
  const local = phrase.local && eitherHalf(phrase.local.day, phrase.local.clock ?? MORNING, nowMs);
  if (when.kind !== "at" || local?.kind !== "at") return when;
  return { ...when, otherAtMs: local.atMs, isZoneAmbiguous: true };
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

/** Reads a time before the text, after it, or around it. The text lies from `start` to `end`. */
export function surroundingWhen(
  sentence: string,
  nowMs: number,
): { when: When; start: number; end: number } {
  const leading = leadingWhen(sentence, nowMs);
  const start = sentence.length - leading.rest.length;
  const { when, rest } = trailingWhen(sentence.slice(0, start), leading.rest, nowMs) ?? leading;
  return { when, start, end: start + rest.length };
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
