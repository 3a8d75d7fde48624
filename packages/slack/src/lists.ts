// How Slack's rich text nests and numbers its lists.
import type { Numbering } from "@parley/protocol/text";
import { type Fields, textOf } from "./values.ts";

export const INDENT_MAX = 8;

export function indentOf(list: Fields): number {
  return Math.max(0, Math.min(Math.floor(Number(textOf(list.indent))) || 0, INDENT_MAX));
}

/** Digits, letters and roman numerals take turns. */
export function numberingAt(indent: number): Numbering | undefined {
  return ([undefined, "a", "i"] as const)[indent % 3];
}
