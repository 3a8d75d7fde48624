// All wording goes through here. Each folder of the page makes a catalogue of its own texts.
import { createElement, Fragment, type ReactNode } from "react";

import { formatNumber, isPseudo, pluralOf } from "./locale.ts";
import { accented, CLOSE, OPEN } from "./pseudo.ts";

/** The `count` slot picks the form. */
export interface Plural {
  readonly one: string;
  readonly other: string;
}

/** The names in braces: "About {room}" has the slot `room`. */
type SlotsIn<Pattern> = Pattern extends `${string}{${infer Slot}}${infer Rest}`
  ? Slot | SlotsIn<Rest>
  : never;
type SlotsOf<Entry> = Entry extends Plural
  ? "count" | SlotsIn<Entry["one"]> | SlotsIn<Entry["other"]>
  : SlotsIn<Entry>;
type Values<Entry, Value> = [SlotsOf<Entry>] extends [never]
  ? []
  : [values: Readonly<Record<SlotsOf<Entry>, Value>>];
/** The keys of the texts that have no slots. */
export type PlainKeyOf<Texts> = {
  [Key in keyof Texts]: [SlotsOf<Texts[Key]>] extends [never] ? Key : never;
}[keyof Texts];

const SLOT = /\{(\w+)\}/;

/** Alternates between literal text and slot values. */
function piecesOf<Value>(
  message: string | Plural,
  values: Readonly<Record<string, Value>>,
): (Value | string)[] {
  const pattern =
    typeof message === "string"
      ? message
      : message[pluralOf(Number(values.count)) === "one" ? "one" : "other"];
  const pieces = pattern.split(SLOT).map((piece, at) => {
    if (at % 2 === 0) return isPseudo ? accented(piece) : piece;
    const value = values[piece];
    if (value === undefined) throw new Error(`"${pattern}" has no value for {${piece}}`);
    return typeof value === "number" ? formatNumber(value) : value;
  });
  return isPseudo ? [OPEN, ...pieces, CLOSE] : pieces;
}

const RIGHT_TO_LEFT =
  /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;

/** Unicode isolates keep a right-to-left value from reordering the text around it. */
export function isolated(value: string | number): string | number {
  return typeof value === "string" && RIGHT_TO_LEFT.test(value) ? `\u2068${value}\u2069` : value;
}

/** Formats numbers and isolates right-to-left values. */
export function filledIn(
  message: string | Plural,
  values: Readonly<Record<string, string | number>>,
): string {
  // Most texts have no slots, and a long list asks for them in every row.
  if (!isPseudo && typeof message === "string" && !message.includes("{")) return message;
  const isolates = Object.entries(values).map(([slot, value]) => [slot, isolated(value)] as const);
  return piecesOf<string | number>(message, Object.fromEntries(isolates)).join("");
}

/**
 * Gives typed access to `english`, in which braces mark slots. `t` returns a string, and `rich`
 * takes elements as values. See VOICE.md before adding a text.
 */
export function catalogue<const Texts extends Record<keyof Texts, string | Plural>>(
  english: Texts,
) {
  return {
    english,
    t: <Key extends keyof Texts>(
      key: Key,
      ...[values]: Values<Texts[Key], string | number>
    ): string => filledIn(english[key], values ?? {}),
    rich: <Key extends keyof Texts>(
      key: Key,
      ...[values]: Values<Texts[Key], ReactNode>
    ): ReactNode =>
      createElement(Fragment, null, ...piecesOf<ReactNode>(english[key], values ?? {})),
  };
}
