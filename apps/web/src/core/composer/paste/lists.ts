// Builds lists item by item, since Word gives each item only a level and a marker.
import type { Syntax } from "@parley/protocol/text";
import { findDescendant, type HtmlElement } from "./html.ts";

type Numbering = "a" | "A" | "i" | "I";
type Item = Extract<Syntax, { kind: "li" }>;
type List = { kind: "ul" | "ol"; children: Item[]; numbering?: Numbering };

/** A bullet has no value. */
export interface Marker {
  readonly value?: number;
  readonly numbering?: Numbering | undefined;
}

/** Word takes its bullets from symbol fonts, in which some are letters. */
export const BULLET = /^[-*+–—·•‣⁃§oØüvq■-◿❖➢➔\p{Co}]$/u;

const NUMBERINGS = new Map<string | undefined, Numbering>([
  ["lower-alpha", "a"],
  ["lower-latin", "a"],
  ["upper-alpha", "A"],
  ["upper-latin", "A"],
  ["lower-roman", "i"],
  ["upper-roman", "I"],
]);
/** Word's letters and Roman numerals are recognised up to here. Later ones stay text. */
const LETTERED_MAX = 39;

function formatNumber(value: number, numbering?: Numbering): string {
  if (numbering === undefined || value < 1 || value > LETTERED_MAX) return `${value}`;
  const ones = ["", "i", "ii", "iii", "iv", "v", "vi", "vii", "viii", "ix"][value % 10];
  const letters = (value > 26 ? "a" : "") + String.fromCharCode(97 + ((value - 1) % 26));
  const label = "iI".includes(numbering) ? "x".repeat(value / 10) + ones : letters;
  return "AI".includes(numbering) ? label.toUpperCase() : label;
}

/** What a reader sees before the item. */
export function itemMarker({ value, isDone }: Item, list: Syntax | undefined): string {
  if (value !== undefined) return `${formatNumber(value, (list as List).numbering)}.`;
  return isDone === undefined ? "•" : isDone ? "☑" : "☐";
}

export function numberingOf({ attributes, style }: HtmlElement): Numbering | undefined {
  const byAttribute = [...NUMBERINGS.values()].find((one) => one === attributes.type);
  return NUMBERINGS.get(style["list-style-type"]) ?? byAttribute;
}

export function isCheckbox({ attributes }: HtmlElement): boolean {
  return [attributes.type, attributes.role, attributes["aria-roledescription"]].includes(
    "checkbox",
  );
}

export function isChecked({ attributes }: HtmlElement): boolean {
  return "checked" in attributes || attributes["aria-checked"] === "true";
}

export function findWordMarker(paragraph: HtmlElement): HtmlElement | undefined {
  return findDescendant(paragraph, ({ style }) => style["mso-list"] === "ignore");
}

/** A box at the start of the first paragraph makes a task of the item. */
function toItem(blocks: Syntax[], value: number | undefined, isDone: boolean | undefined): Item {
  const [first, ...others] = blocks;
  const [start, ...rest] = typeof first === "object" && first.kind === "p" ? first.children : [];
  if (typeof start !== "string" || !/^[☐☑☒] /.test(start))
    return { kind: "li", value, isDone, children: blocks };
  const children = [start.slice(2), ...rest].filter((node) => node !== "");
  const paragraph: Syntax = { kind: "p", children };
  return { kind: "li", value, isDone: start[0] !== "☐", children: [paragraph, ...others] };
}

/** The lists that the next item may continue, outermost first. */
export class OpenLists {
  #open: { readonly level: number; readonly list: List }[] = [];

  /** Undefined for a marker that no list can show, such as "2.1". */
  readMarker(text: string, level: number): Marker | undefined {
    if (BULLET.test(text)) return {};
    const [, label = ""] = /^\(?(\w{1,7})[.)]$/.exec(text) ?? [];
    if (/^[1-9]\d*$/.test(label)) return { value: Number(label) };
    const readings = (["a", "A", "i", "I"] as const).flatMap((numbering) =>
      Array.from({ length: LETTERED_MAX }, (_, at) => ({ value: at + 1, numbering })),
    );
    const fitting = readings.filter((one) => formatNumber(one.value, one.numbering) === label);
    // "i" is a letter after "h", and else a numeral.
    const last = this.#open.find((one) => one.level === level)?.list.children.at(-1)?.value ?? 0;
    return fitting.find(({ value }) => value === last + 1) ?? fitting.at(-1);
  }

  append(
    blocks: Syntax[],
    level: number,
    { value, numbering }: Marker,
    content: Syntax[],
    isDone?: boolean,
  ): void {
    const isInterrupted = blocks.at(-1) !== this.#open[0]?.list;
    const open = isInterrupted ? [] : this.#open;
    const outer = open.filter((one) => one.level < level);
    const kind = value === undefined ? "ul" : "ol";
    let list = open[outer.length]?.list;
    if (list?.kind !== kind || list.numbering !== numbering) {
      list = { kind, children: [], ...(numbering && { numbering }) };
      (outer.at(-1)?.list.children.at(-1)?.children ?? blocks).push(list);
    }
    list.children.push(toItem(content, value, isDone));
    this.#open = [...outer, { level, list }];
  }
}
