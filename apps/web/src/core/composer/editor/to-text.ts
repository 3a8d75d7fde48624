// From the editor's document to text without escapes, with the markers of lists and quotations.
import { formatNumber } from "@parley/protocol/text";
import { type Fragment, Mark, type Node } from "prosemirror-model";
import { marks, nodes } from "./schema.ts";

/** Only `plain` has no marks within its lines, and only `typed` has fences around code. */
export type TextForm = "plain" | "unfenced" | "typed";

const SIGNS: Readonly<Record<string, string>> = { strong: "**", em: "_", del: "~~", code: "`" };

export function toText(blocks: Fragment, form: TextForm): string {
  return blocks.content.map((block) => writeBlock(block, form)).join("\n");
}

export function itemNumbers(list: Node): number[] {
  let number: number = list.attrs.start - 1;
  return list.children.map(({ attrs }) => {
    number = attrs.value ?? number + 1;
    return number;
  });
}

function writeBlock(block: Node, form: TextForm): string {
  switch (block.type) {
    case nodes.line:
      return writeLine(block, form);
    case nodes.pre:
      if (form !== "typed") return block.textContent;
      return `\`\`\`${block.attrs.language}\n${block.textContent}\n\`\`\``;
    case nodes.hr:
      return "---";
    case nodes.blockquote:
      return toText(block.content, form).replace(/^/gm, "> ");
    case nodes.ul:
    case nodes.ol:
      return writeList(block, form);
    case nodes.tr:
      return block.children.map((cell) => toText(cell.content, form)).join("\t");
    default:
      return toText(block.content, form);
  }
}

function writeList(list: Node, form: TextForm): string {
  const items = itemNumbers(list).map((number, at) => {
    const { attrs, content } = list.child(at);
    const marker =
      list.type === nodes.ul ? "- " : `${formatNumber(number, list.attrs.type ?? undefined)}. `;
    const box = attrs.isDone === null ? "" : attrs.isDone ? "[x] " : "[ ] ";
    return marker + box + toText(content, form).replaceAll("\n", `\n${" ".repeat(marker.length)}`);
  });
  return items.join("\n");
}

function writeLine(line: Node, form: TextForm): string {
  const pieces = line.children.map((node, at, all) => {
    const notOn = (other?: Node) =>
      node.marks.filter((mark) => !mark.isInSet(other?.marks ?? Mark.none));
    const opening = notOn(all[at - 1]).map((mark) => signsAround(mark, form)[0]);
    const closing = notOn(all[at + 1]).map((mark) => signsAround(mark, form)[1]);
    return opening.join("") + node.textContent + closing.reverse().join("");
  });
  return pieces.join("");
}

function signsAround({ type, attrs }: Mark, form: TextForm): [string, string] {
  if (type === marks.a)
    return form === "plain" ? ["", ` <${attrs.url}>`] : ["[", `](${attrs.url})`];
  const sign = form === "plain" ? "" : (SIGNS[type.name] ?? "");
  return [sign, sign];
}
