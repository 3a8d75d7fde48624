// How a bot's card looks on a terminal.
import { pc } from "@parley/platform/colours";
import { type Card, type CardPart, CardPartKind, type CardSpan } from "@parley/protocol";
import { actionsOf, joinSpans } from "@parley/protocol/cards";
import { printable, shortTime } from "./format.ts";
import { eachLine } from "./markdown.ts";

const AT_MS_MAX = 8.64e15;

/** Buttons that call the app are numbered, for `click`. */
export function cardText(card: Card): string {
  const actions = actionsOf(card).map(({ action }) => action);
  const sections = card.sections.map(({ framed, colour, parts }) => {
    const text = parts.map((part) => partText(part, actions)).join("\n");
    return framed ? text.replace(/^/gm, `${barOf(colour)} `) : text;
  });
  const sender = card.sender === "" ? [] : pc.dim(`(${printable(card.sender)})`);
  // A bar that began beside the author would not line up with the rest.
  return [sender, card.sections[0]?.framed && card.sender === "" ? "" : [], sections]
    .flat()
    .join("\n");
}

/** In the terminal's own colour that is nearest. */
function barOf(colour: string): string {
  const levels = [1, 3, 5].map((at) => Number.parseInt(colour.slice(at, at + 2), 16));
  const isOn = (level: number) => level > 0.6 * Math.max(...levels);
  const index = levels.reduce((sum, level, at) => sum + (isOn(level) ? 2 ** at : 0), 0);
  const paints = [pc.dim, pc.red, pc.green, pc.yellow, pc.blue, pc.magenta, pc.cyan];
  return (paints[index] ?? pc.dim)("▌");
}

function partText({ kind, spans, rows, buttons }: CardPart, actions: readonly string[]): string {
  const text = spansText(spans);
  const cells = rows.map((row) => row.cells.map((cell) => spansText(cell.spans)));
  const numbered = ({ label, action }: { label: string; action: string }) =>
    `[${action === "" ? "" : `${actions.indexOf(action) + 1}: `}${printable(label)}]`;
  switch (kind) {
    case CardPartKind.CARD_PART_KIND_HEADING:
      return eachLine(text, pc.bold);
    case CardPartKind.CARD_PART_KIND_NOTE:
      return eachLine(text, pc.dim);
    case CardPartKind.CARD_PART_KIND_QUOTE:
      return text.replace(/^/gm, pc.dim("> "));
    case CardPartKind.CARD_PART_KIND_CODE:
      return eachLine(text, (line) => `  ${pc.cyan(line)}`);
    case CardPartKind.CARD_PART_KIND_DIVIDER:
      return pc.dim("────────");
    case CardPartKind.CARD_PART_KIND_FIELDS:
      return cells
        .map(([label, ...rest]) => (label && `${pc.bold(label)}: `) + rest.join(" "))
        .join("\n");
    case CardPartKind.CARD_PART_KIND_TABLE:
      return cells
        .map((row, at) => (at === 0 ? row.map(pc.bold) : row).join(pc.dim(" │ ")))
        .join("\n");
    case CardPartKind.CARD_PART_KIND_BUTTONS:
      return buttons
        .map((button) => {
          if (button.url !== "") return `${numbered(button)} ${addressText(button.url)}`;
          const { label, choices } = button;
          return choices.length === 0
            ? numbered(button)
            : [printable(label), ...choices.map(numbered)].join(" ");
        })
        .join("  ");
    default:
      return text;
  }
}

function spansText(spans: readonly CardSpan[]): string {
  const write = ({ text, bold, italic, struck, code, url, atMs }: CardSpan, at: number): string => {
    const styles = [
      bold && pc.bold,
      italic && pc.italic,
      struck && pc.strikethrough,
      code && pc.cyan,
    ];
    const words = atMs > 0 && atMs <= AT_MS_MAX ? shortTime(atMs) : printable(text);
    const styled = styles.reduce(
      (inside, style) => (style ? eachLine(inside, style) : inside),
      words,
    );
    const endsLink = url !== "" && url !== spans[at + 1]?.url && !url.startsWith("/");
    return endsLink && url !== text ? `${styled} ${addressText(url)}` : styled;
  };
  // Without colours, only marks can show what is struck out.
  return pc.isColorSupported ? spans.map(write).join("") : joinSpans(spans, write);
}

function addressText(url: string): string {
  return pc.dim(`<${printable(url)}>`);
}
