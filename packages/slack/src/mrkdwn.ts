// Reads Slack's markup; export/mrkdwn.ts writes it. Many senders escape nothing, so whatever is not
// clearly markup stays as it was typed. It runs on outside input, and takes linear time (P11).
import { type CardPart, CardPartKind, type CardSpan } from "@parley/protocol";
import { AFTER_ADDRESS, keepsWritten, type Notation, rolesOfMarks } from "@parley/protocol/text";
import { type Draft, dateSpans, partOf, type Style, span, urlOf } from "./draft.ts";
import { SHORTCODES, toEmoji } from "./emoji.ts";
import { unescaped } from "./escapes.ts";

const {
  CARD_PART_KIND_TEXT: TEXT,
  CARD_PART_KIND_QUOTE: QUOTE,
  CARD_PART_KIND_CODE: CODE,
} = CardPartKind;

const FENCE = "```";
/** `>5` and `>=5` are comparisons. */
const QUOTED = /^(?:>|&gt;)(?!=|\d(?!\d{0,8}[.)] )) ?/;
const QUOTES_THE_REST = /^(?:>|&gt;){3} ?/;
const WORD = /[\p{L}\p{M}\p{N}]/u;
const EVERYBODY = ["here", "channel", "everyone"];
/** Doubled stars are Markdown's, which Grafana sends. `__` is missing on purpose: `__init__`. */
const STYLES: Readonly<Record<string, "bold" | "italic" | "struck">> = {
  "*": "bold",
  "**": "bold",
  _: "italic",
  "~": "struck",
};

const TOKEN = new RegExp(
  [
    /`(?<code>[^`\n]+)`/u,
    /<(?<bracketed>[^<>\n]+)>/u,
    new RegExp(
      String.raw`(?<![\p{L}\p{N}])(?<address>https?://(?:(?!&[lg]t;|${AFTER_ADDRESS.source})[^\s<>\x60"])+)`,
      "u",
    ),
    new RegExp(String.raw`(?<![\p{L}\p{N}])(?<emoji>${SHORTCODES})`, "u"),
    /(?<![\p{L}\p{N}])@(?<name>[\p{L}\p{N}](?:[\p{L}\p{M}\p{N}._-]{0,62}[\p{L}\p{M}\p{N}])?)/u,
    /(?<marks>\*+|_+|~+)/u,
    /\n/u,
  ]
    .map(({ source }) => source)
    .join("|"),
  "gu",
);

/** A reference, a link's address, an escape, an emoji's name, a bare name, and the marks. */
const MRKDWN: Notation = {
  marks:
    /()<(?:[@#!][^<>\n]*>|[^<>|\n]*\||mailto:)?|&(?:amp|lt|gt);|(?<![\p{L}\p{N}:])(?::[\w+-]{1,80}:)+|@[\p{L}\p{M}\p{N}._-]+|[*_~`>]/gu,
};

/**
 * How much of the markup counts. "title": brackets and addresses, but no marks or code. "label",
 * for a link: marks and code, but no further links. "plain": only emoji.
 */
export type Markup = "all" | "title" | "label" | "plain";

/** A span, or marks that may turn out to begin or end a style. */
type Token = CardSpan | { readonly marks: string; isPaired: boolean };

export function partsOfMrkdwn(draft: Draft, text: string): CardPart[] {
  const pieces = text.split(FENCE);
  // With an odd number of fences, the last one is plain text, unless its partner was cut off.
  if (pieces.length % 2 === 0 && !draft.isCut) pieces.push(pieces.splice(-2).join(FENCE));
  return pieces.flatMap((piece, at) =>
    at % 2 === 1 ? partOf(CODE, [span(unescaped(piece))]) : proseOf(draft, piece),
  );
}

function proseOf(draft: Draft, text: string): CardPart[] {
  const runs: { isQuote: boolean; lines: string[] }[] = [];
  let isAllQuoted = false;
  for (const line of text.split("\n")) {
    const mark = isAllQuoted ? null : (QUOTES_THE_REST.exec(line) ?? QUOTED.exec(line));
    isAllQuoted ||= QUOTES_THE_REST.test(line);
    const isQuote = isAllQuoted || mark !== null;
    if (runs.at(-1)?.isQuote !== isQuote) runs.push({ isQuote, lines: [] });
    runs.at(-1)?.lines.push(line.slice(mark?.[0].length));
  }
  return runs.flatMap(({ isQuote, lines }) =>
    partOf(isQuote ? QUOTE : TEXT, spansOfMrkdwn(draft, lines.join("\n"))),
  );
}

/** For a place that has no blocks, such as a field. There a code block becomes code in the line. */
export function lineOfParts(parts: readonly CardPart[]): CardSpan[] {
  return parts.flatMap(({ kind, spans, rows }, at) => [
    span(at === 0 ? "" : "\n"),
    ...spans.map((one) => ({ ...one, code: one.code || kind === CODE })),
    ...rows
      .flatMap(({ cells }) =>
        cells.flatMap((cell, column) => [span(column === 0 ? "\n" : " · "), ...cell.spans]),
      )
      .slice(1),
  ]);
}

export function spansOfMrkdwn(draft: Draft, text: string, markup: Markup = "all"): CardSpan[] {
  const tokens: Token[] = [];
  /** By their marks. Those of an earlier line stay unpaired. */
  const openers = new Map<string, { isPaired: boolean }>();
  let end = 0;
  for (const match of text.matchAll(TOKEN)) {
    const { 0: source, index, groups = {} } = match;
    tokens.push(span(unescaped(text.slice(end, index))));
    end = index + source.length;
    if (source === "\n") openers.clear();
    const isMarked = markup === "all" || markup === "label";
    if (groups.marks === undefined || !isMarked || !(source in STYLES)) {
      tokens.push(...atomOf(draft, source, groups, markup, openers));
      continue;
    }
    const [before, after] = [text.charAt(index - 1), text.charAt(end)];
    const token = { marks: source, isPaired: false };
    const opener = openers.get(source);
    const { canOpen, canClose } = rolesOfMarks(text, index, end);
    // Slack formats no part of a word.
    const canEnd = canClose && /[^\s([{]/.test(before) && !WORD.test(after);
    const canBegin = canOpen && /\S/.test(after) && !WORD.test(before);
    if (opener !== undefined && canEnd) {
      opener.isPaired = token.isPaired = true;
      openers.delete(source);
    } else if (canBegin) openers.set(source, token);
    tokens.push(token);
  }
  tokens.push(span(unescaped(text.slice(end))));
  const spans = styled(tokens);
  // Without a token, the text is as it was.
  if (end === 0 || keepsWritten(text, [spans.map((one) => one.text).join("")], MRKDWN))
    return spans;
  draft.hasPlainBlock = true;
  return [span(unescaped(text))];
}

/** For Markdown's prose, in which only Slack's mentions and emoji are still to be read. */
export function spansOfReferences(
  draft: Draft,
  text: string,
  isWritten: (reference: string) => boolean,
): CardSpan[] {
  const spans: CardSpan[] = [];
  let end = 0;
  for (const { 0: source, index, groups = {} } of text.matchAll(TOKEN)) {
    const { bracketed = "", emoji } = groups;
    if (emoji === undefined && !isWritten(source)) continue;
    const found = emoji ? [span(toEmoji(emoji))] : referenceOf(draft, bracketed);
    spans.push(span(text.slice(end, index)), ...(found ?? [span(source)]));
    end = index + source.length;
  }
  return [...spans, span(text.slice(end))];
}

function styled(tokens: readonly Token[]): CardSpan[] {
  const on = { bold: false, italic: false, struck: false };
  return tokens.flatMap((token) => {
    if (!("marks" in token)) {
      const { bold, italic, struck } = token;
      const style = { bold: bold || on.bold, italic: italic || on.italic };
      return { ...token, ...style, struck: struck || on.struck };
    }
    const style = STYLES[token.marks];
    if (!token.isPaired || style === undefined) return span(token.marks, on);
    on[style] = !on[style];
    return [];
  });
}

function atomOf(
  draft: Draft,
  source: string,
  { code, bracketed, address, emoji, name }: Partial<Record<string, string>>,
  markup: Markup,
  openers: Map<string, { isPaired: boolean }>,
): Token[] {
  const asTyped = [span(unescaped(source))];
  if (emoji !== undefined) return [span(toEmoji(emoji))];
  if (markup === "plain") return asTyped;
  if (code !== undefined) return markup === "title" ? asTyped : [span(unescaped(code), CODED)];
  if (markup === "label") return asTyped;
  if (bracketed !== undefined) return referenceOf(draft, bracketed) ?? asTyped;
  if (address !== undefined) return addressOf(unescaped(address), openers);
  if (name === undefined || !draft.linksNames) return asTyped;
  return [EVERYBODY.includes(name) ? draft.mentionAll(name) : draft.mention(name)];
}

const CODED: Style = { code: true };

/** What stands between angle brackets. Undefined if it is nothing that Slack knows. */
function referenceOf(draft: Draft, inside: string): CardSpan[] | undefined {
  const bar = inside.indexOf("|");
  const target = unescaped(bar < 0 ? inside : inside.slice(0, bar));
  const labelled = bar < 0 ? "" : inside.slice(bar + 1);
  const [label, rest] = [unescaped(labelled), target.slice(1)];
  if (/^@[\p{L}\p{M}\p{N}._-]+$/u.test(target)) return [draft.mention(rest, label || rest)];
  if (/^#[A-Z\d]{9,}$/.test(target)) return [draft.room(rest, label)];
  if (target.startsWith("!")) {
    const [word = "", detail = "", format = "", link] = rest.split("^");
    if (EVERYBODY.includes(word)) return [draft.mentionAll(word)];
    if (word === "subteam") return [draft.mentionGroup(detail, label)];
    return word === "date" ? dateSpans(detail, format, label, link) : undefined;
  }
  const url = urlOf(target);
  if (url === "") return undefined;
  if (label.trim() === "") return [span(target.replace(/^mailto:/, ""), { url })];
  return spansOfMrkdwn(draft, labelled, "label").map((one) => ({ ...one, url }));
}

/** A bare address, without what belongs to the sentence or ends a style around it. */
function addressOf(source: string, openers: Map<string, { isPaired: boolean }>): Token[] {
  const after: Token[] = [];
  let unopened = source.split(")").length - source.split("(").length;
  let end = source.length;
  for (;;) {
    const last = openers.has("**") && source.endsWith("**", end) ? "**" : source.charAt(end - 1);
    const opener = openers.get(last);
    if (opener !== undefined) {
      opener.isPaired = true;
      openers.delete(last);
      after.push({ marks: last, isPaired: true });
    } else if (".,:;!?'".includes(last) || (last === ")" && unopened-- > 0)) after.push(span(last));
    else break;
    end -= last.length;
  }
  const address = source.slice(0, end);
  return [span(address, { url: urlOf(address) }), ...after.reverse()];
}
