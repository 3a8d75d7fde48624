// A card's words as plain text. They are its message's body, which search, pushes and older clients
// use. It has its own import path, which keeps it out of the SDK.
import {
  type Card,
  type CardButton,
  type CardChoice,
  type CardPart,
  CardPartKind,
  type CardSpan,
  type Message,
} from "./generated/parley/v1/types.ts";
import type { MessageText } from "./text/read.ts";

const ELLIPSIS = "…";
/** The label of a menu of actions, which keeps no choice. */
export const OVERFLOW_LABEL = ELLIPSIS;

/** Where a card's links may lead. */
export function isCardUrl(url: string): boolean {
  return /^(?:(?:https?:\/\/|mailto:)[!-~\xa1-\uffff]+|\/r\/\d{1,16})$/i.test(url);
}

export function partsOf({ sections }: Card): CardPart[] {
  return sections.flatMap(({ parts }) => parts);
}

export function spansOf({ spans, rows }: CardPart): CardSpan[] {
  return [...spans, ...rows.flatMap(({ cells }) => cells.flatMap((cell) => cell.spans))];
}

/** What a reader has to lay out. */
export function elementsIn(card: Card): number {
  let count = card.sections.length;
  for (const part of partsOf(card)) {
    count += 1 + spansOf(part).length;
    for (const { cells } of part.rows) count += 1 + cells.length;
    for (const { choices } of part.buttons) count += 1 + choices.length;
  }
  return count;
}

/** The buttons that call the card's app, and the items of its menus, in their order. */
export function actionsOf(card: Card): Pick<CardButton, "label" | "action" | "confirm">[] {
  const buttons = partsOf(card).flatMap((part) => part.buttons);
  const all = buttons.flatMap((button) => [
    button,
    ...button.choices.map((choice) => ({ ...choice, confirm: button.confirm })),
  ]);
  return all.filter(({ action }) => action !== "");
}

/** The menu's last pick among `chosen`, the actions picked so far, or else the one it shows. */
export function choiceIn(menu: CardButton, chosen: readonly string[]): CardChoice | undefined {
  if (menu.label === OVERFLOW_LABEL) return undefined;
  const own = chosen.flatMap((action) => menu.choices.find((one) => one.action === action) ?? []);
  return own.at(-1) ?? menu.choices.find(({ label }) => label === menu.label);
}

/** Only links, code blocks, quotations and what is struck out keep their Markdown. */
export function textOfCard(card: Card): string {
  return textOfParts(partsOf(card));
}

function textOfParts(parts: readonly CardPart[]): string {
  return parts
    .map(textOfPart)
    .filter((text) => text.trim() !== "")
    .join("\n");
}

/** What a summary is made from. There a button's label would pass for something that was said. */
export function withoutButtons(message: Pick<Message, "body" | "exact" | "card">): MessageText {
  const parts = message.card ? partsOf(message.card) : [];
  const said = parts.filter(({ kind }) => kind !== CardPartKind.CARD_PART_KIND_BUTTONS);
  return said.length === parts.length ? message : { body: textOfParts(said) || message.body };
}

function textOfPart({ kind, spans, rows, buttons }: CardPart): string {
  switch (kind) {
    case CardPartKind.CARD_PART_KIND_CODE:
      return ["```", spans.map(({ text }) => text).join(""), "```"].join("\n");
    case CardPartKind.CARD_PART_KIND_QUOTE:
      return textOfSpans(spans).replace(/^/gm, "> ");
    case CardPartKind.CARD_PART_KIND_FIELDS:
      return rows.map((row) => textsOfRow(row).filter(Boolean).join(": ")).join("\n");
    case CardPartKind.CARD_PART_KIND_TABLE:
      return rows.map(textsOfRow).map(textOfTableRow).join("\n");
    case CardPartKind.CARD_PART_KIND_BUTTONS:
      return buttons.map(({ label, url }) => linked(label, url)).join(" · ");
    default:
      return textOfSpans(spans);
  }
}

function textsOfRow({ cells }: CardPart["rows"][number]): string[] {
  return cells.map((cell) => textOfSpans(cell.spans));
}

/** An empty cell keeps its place, so that the cells after it keep their columns. */
function textOfTableRow(texts: readonly string[]): string {
  return texts.slice(0, texts.findLastIndex((text) => text !== "") + 1).join(" · ");
}

function textOfSpans(spans: readonly CardSpan[]): string {
  return joinSpans(spans, ({ text, url }) => linked(text, url));
}

/** Puts `~~` around what is struck out, which would otherwise read as valid. */
export function joinSpans(
  spans: readonly CardSpan[],
  write: (span: CardSpan, at: number) => string,
): string {
  let text = "";
  let run = "";
  for (const [at, span] of spans.entries()) {
    run += write(span, at);
    if (span.struck && spans[at + 1]?.struck) continue;
    // Marks count only next to a word.
    text += span.struck ? run.replace(/\S(?:.*\S)?/s, "~~$&~~") : run;
    run = "";
  }
  return text;
}

function linked(label: string, url: string): string {
  if (url === "" || url === label || url.startsWith("/")) return label;
  // Unpaired brackets in a label would break Markdown's link.
  const isPaired = /^(?:[^[\]]|\[[^[\]]*\])*$/.test(label);
  const target = url.replaceAll("(", "%28").replaceAll(")", "%29");
  return isPaired ? `[${label}](${target})` : `${label} <${url}>`;
}

/** The text, or as much of it as fits with an ellipsis. No character is split. */
export function cutToBytes(text: string, bytesMax: number): string {
  if (text.length * 3 <= bytesMax) return text;
  const fitting = (bytes: number) => new TextEncoder().encodeInto(text, new Uint8Array(bytes)).read;
  if (fitting(bytesMax) === text.length) return text;
  return text.slice(0, fitting(Math.max(0, bytesMax - 3))) + ELLIPSIS;
}
