// The tree that a message's text stands for, and its limits.
import type { Numbering } from "./numbering.ts";

export type Emphasis = "strong" | "em" | "del";
/** A `span` holds an `@` that mentions nobody. A `p` without children is an empty line. */
export type Wrapper = Emphasis | "p" | "code" | "blockquote" | "ul" | "hr" | "span";
type TablePart = "table" | "thead" | "tbody" | "tr" | "th" | "td";

/** Each kind is named after the element that shows it. */
export type Syntax =
  | string
  | { kind: Wrapper | TablePart; children: Syntax[] }
  | { kind: "a"; children: Syntax[]; url: string }
  | { kind: "ol"; children: Syntax[]; numbering?: Numbering }
  | { kind: "li"; children: Syntax[]; value: number | undefined; isDone: boolean | undefined }
  | { kind: "pre"; children: [string]; language: string };

export type Element = Exclude<Syntax, string>;

/** Deeper nesting is shown as typed. */
export const DEPTH_MAX = 12;
const ELEMENTS_MAX = 3_000;
const COLUMNS_MAX = 64;

/** As in the SDK's `splitLines`. */
export const LINE_END = /\r\n|[\n-\r\u0085\u2028\u2029]/;

/** Links lead only to the web, to an email address, or to a room of this chat. */
export function isLinkUrl(url: string): boolean {
  return /^(?:https?:\/\/|mailto:|\/r\/\d)/i.test(url);
}

/** Every reader has to lay a message out, so such a one is shown as typed (P11). */
export function isTooIntricate(tree: readonly Syntax[]): boolean {
  return weightOf(tree) > ELEMENTS_MAX;
}

function weightOf(nodes: readonly Syntax[]): number {
  let weight = 0;
  for (const node of nodes) {
    if (typeof node === "string") continue;
    if (node.kind === "tr" && node.children.length > COLUMNS_MAX) return Number.POSITIVE_INFINITY;
    weight += 1 + weightOf(node.children);
  }
  return weight;
}

export function kindOf(node: Syntax | undefined): Element["kind"] | undefined {
  return typeof node === "object" ? node.kind : undefined;
}

export function childrenOf(node: Syntax | undefined): Syntax[] {
  return typeof node === "object" ? node.children : [];
}

export function numberingOf(list: Element): Numbering | undefined {
  return list.kind === "ol" ? list.numbering : undefined;
}

export function isEmptyLine(node: Syntax | undefined): boolean {
  return kindOf(node) === "p" && childrenOf(node).length === 0;
}

/** All strings within a node, with nothing between them. */
export function textIn(node: Syntax): string {
  return typeof node === "string" ? node : node.children.map(textIn).join("");
}

/** Joins neighbouring strings, and drops empty ones. */
export function joined(nodes: readonly Syntax[]): Syntax[] {
  const all: Syntax[] = [];
  for (const node of nodes) {
    if (typeof node === "string" && typeof all.at(-1) === "string") all.push(all.pop() + node);
    else if (node !== "") all.push(node);
  }
  return all;
}
