// Reads one line of the exact form. A mark counts wherever it stands, unless it is escaped.
import { type Emphasis, joined, type Syntax } from "./tree.ts";

/** ASCII's punctuation, and the wide sign for mentions. */
export const ESCAPABLE = /[!-/:-@[-`{-~＠]/;
/** One underscore between letters or digits is text, as in `snake_case`. */
export const UNDERSCORE = /(?<![a-zA-Z\d])_|_(?![a-zA-Z\d])/;

/** A failed address ends at the second unclosed bracket, so little is read twice (P11). */
const TOKEN = new RegExp(
  [
    String.raw`\\(${ESCAPABLE.source})`,
    /\]\(((?:https?:\/\/|mailto:|\/r\/\d)(?:[^\0- ()\\]|\\[()\\]|\([^\0- ()\\]*\))*)\)/.source,
    /<((?:https?:\/\/|mailto:)[^\0- <>]+)>/.source,
    /<br>|`+|\[|\*\*|~~|__/.source,
    UNDERSCORE.source,
  ].join("|"),
  "gi",
);
const ESCAPE_IN_URL = /\\(.)/g;

const KINDS: Readonly<Record<string, Emphasis>> = {
  "**": "strong",
  "~~": "del",
  _: "em",
  __: "em",
};

/** By each open mark, the index of the node that holds it. It stays text unless it is closed. */
type Openers = Map<string, number>;

export function readExactLine(line: string): Syntax[] {
  if (!/[\\<`[*~_]/.test(line)) return line === "" ? [] : [line];
  const nodes: Syntax[] = [];
  const openers: Openers = new Map();
  let ticks: Map<number, number[]> | undefined;
  for (let end = 0; ; ) {
    TOKEN.lastIndex = end;
    const match = TOKEN.exec(line);
    nodes.push(line.slice(end, match?.index));
    if (match === null) return joined(nodes);
    const [source, escaped, target, address] = match;
    end = match.index + source.length;
    const kind = KINDS[source];
    if (escaped) {
      nodes.push("@＠".includes(escaped) ? { kind: "span", children: [escaped] } : escaped);
    } else if (target && openers.has("[")) {
      const url = target.replace(ESCAPE_IN_URL, "$1");
      const label = close("[", nodes, openers);
      nodes.push({ kind: "a", url, children: label.length > 0 ? label : [url] });
    } else if (address) {
      // No link lies within another.
      openers.delete("[");
      nodes.push({ kind: "a", url: address, children: [address] });
    } else if (kind && openers.has(source)) {
      nodes.push({ kind, children: close(source, nodes, openers) });
    } else if (kind || source === "[") {
      openers.set(source, nodes.length);
      nodes.push(source);
    } else if (source.startsWith("`")) {
      ticks ??= indexBackticks(line);
      const closer = takeNext(ticks.get(source.length) ?? [], end);
      nodes.push(closer === undefined ? source : codeOf(line.slice(end, closer)));
      if (closer !== undefined) end = closer + source.length;
    } else nodes.push(source.startsWith("<") ? "\n" : source);
  }
}

/** Removes an open mark and the nodes after it, and returns those. */
function close(mark: string, nodes: Syntax[], openers: Openers): Syntax[] {
  const start = openers.get(mark) ?? 0;
  for (const [other, at] of openers) if (at >= start) openers.delete(other);
  return joined(nodes.splice(start).slice(1));
}

function codeOf(source: string): Syntax {
  return { kind: "code", children: [source.replace(/^ (.+) $/, "$1")] };
}

/** Where the runs of each length begin, last first. A search from each would not be linear. */
function indexBackticks(line: string): Map<number, number[]> {
  const startsByLength = new Map<number, number[]>();
  for (const { 0: run, index } of [...line.matchAll(/`+/g)].reverse()) {
    const starts = startsByLength.get(run.length) ?? [];
    starts.push(index);
    startsByLength.set(run.length, starts);
  }
  return startsByLength;
}

function takeNext(descending: number[], from: number): number | undefined {
  for (;;) {
    const start = descending.pop();
    if (start === undefined || start >= from) return start;
  }
}
