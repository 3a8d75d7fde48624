// A card as a message's tree, from which an assistant gets CommonMark. A card's texts have no
// markup, so they are never parsed.
import {
  type Card,
  type CardPart,
  CardPartKind,
  type CardRow,
  type CardSpan,
} from "@parley/protocol";
import { partsOf } from "@parley/protocol/cards";
import { childrenOf, kindOf, type Syntax } from "@parley/protocol/text";

/** Neighbouring parts with text are the lines of one paragraph, as in the message's body. */
export function treeOfCard(card: Card): Syntax[] {
  const tree: Syntax[] = [];
  for (const block of partsOf(card).map(blockOf)) {
    const last = tree.at(-1);
    if (childrenOf(block).length === 0) continue;
    if (kindOf(last) === "p" && kindOf(block) === "p")
      childrenOf(last).push("\n", ...childrenOf(block));
    else tree.push(block);
  }
  return tree;
}

function blockOf({ kind, spans, rows, buttons }: CardPart): Syntax {
  switch (kind) {
    case CardPartKind.CARD_PART_KIND_CODE:
      return { kind: "pre", language: "", children: [spans.map(({ text }) => text).join("")] };
    case CardPartKind.CARD_PART_KIND_QUOTE:
      return { kind: "blockquote", children: spans.map(nodeOf) };
    case CardPartKind.CARD_PART_KIND_TABLE:
      return tableOf(rows);
    case CardPartKind.CARD_PART_KIND_FIELDS:
      return { kind: "p", children: separated(rows.map(fieldOf), "\n") };
    case CardPartKind.CARD_PART_KIND_BUTTONS: {
      const labels = buttons.map(({ label, url }) => [linked(label, url)]);
      return { kind: "p", children: separated(labels, " · ") };
    }
    default:
      return { kind: "p", children: spans.map(nodeOf) };
  }
}

function fieldOf({ cells }: CardRow): Syntax[] {
  const texts = cells.map(({ spans }) => spans.filter(({ text }) => text !== "").map(nodeOf));
  return separated(texts, ": ");
}

function separated(groups: readonly Syntax[][], separator: string): Syntax[] {
  return groups.flatMap((nodes) => (nodes.length > 0 ? [separator, ...nodes] : [])).slice(1);
}

/** A card shows a table's first row as its head. */
function tableOf(rows: readonly CardRow[]): Syntax {
  const head = rows.slice(0, 1).map((row) => rowOf(row, "th"));
  const body = rows.slice(1).map((row) => rowOf(row, "td"));
  return {
    kind: "table",
    children: [
      { kind: "thead", children: head },
      { kind: "tbody", children: body },
    ],
  };
}

function rowOf({ cells }: CardRow, kind: "th" | "td"): Syntax {
  const children = cells.map(({ spans }): Syntax => ({ kind, children: spans.map(nodeOf) }));
  return { kind: "tr", children };
}

/** Keeps the formats that change what the words mean, so not bold or italics. */
function nodeOf({ text, url, code, struck }: CardSpan): Syntax {
  const node = linked(code ? { kind: "code", children: [text] } : text, url);
  return struck ? { kind: "del", children: [node] } : node;
}

/** A link within the chat comes as its label, such as a room's name. */
function linked(label: Syntax, url: string): Syntax {
  return url === "" || url.startsWith("/") ? label : { kind: "a", url, children: [label] };
}
