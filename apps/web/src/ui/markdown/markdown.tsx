// Renders the syntax tree as React elements. No HTML is ever built, so user text can't run. Unknown
// nodes are shown as typed.
import type { Message } from "@parley/client/browser";
import type { Nodes, RootContent } from "mdast";
import { fromMarkdown } from "mdast-util-from-markdown";
import { gfmAutolinkLiteralFromMarkdown } from "mdast-util-gfm-autolink-literal";
import { gfmStrikethroughFromMarkdown } from "mdast-util-gfm-strikethrough";
import { gfmTableFromMarkdown } from "mdast-util-gfm-table";
import { gfmTaskListItemFromMarkdown } from "mdast-util-gfm-task-list-item";
import { gfmAutolinkLiteral } from "micromark-extension-gfm-autolink-literal";
import { gfmStrikethrough } from "micromark-extension-gfm-strikethrough";
import { gfmTable } from "micromark-extension-gfm-table";
import { gfmTaskListItem } from "micromark-extension-gfm-task-list-item";
import { createElement, Fragment, memo, type ReactNode } from "react";
import { t } from "../../text/t.ts";
import { plainName } from "../common/format.ts";
import { CodeBlock } from "./code-block.tsx";

/** Deeper nesting is shown as typed. */
const DEPTH_MAX = 12;
/** Text with more marks could stall the parser. */
const MARKS_MAX = 2_000;
const EXCERPT_CHARACTERS_MAX = 120;
/** Only this much is parsed for an excerpt. */
const EXCERPT_SOURCE_MAX = 1_000;
/** GitHub's syntax without footnotes. */
const SYNTAX = {
  extensions: [gfmAutolinkLiteral(), gfmStrikethrough(), gfmTable(), gfmTaskListItem()],
  mdastExtensions: [
    gfmAutolinkLiteralFromMarkdown(),
    gfmStrikethroughFromMarkdown(),
    gfmTableFromMarkdown(),
    gfmTaskListItemFromMarkdown(),
  ],
};
const SAFE_LINK = /^(?:https?:|mailto:)/i;

/** Matches what servers treat as a mention. */
const MENTION = /((?<![\p{L}\p{M}\p{N}._-])@[\p{L}\p{M}\p{N}._-]*[\p{L}\p{M}\p{N}])/u;

interface Written {
  readonly text: string;
  /** Turns on highlighting of @names. */
  readonly hasMentions?: boolean;
}

export const Markdown = memo(function Markdown({ text, hasMentions = false }: Written) {
  const tree = parsed(text);
  if (tree === undefined) return <p className="plain">{text}</p>;
  return <>{childrenOf(tree, { text, hasMentions }, 0)}</>;
});

/** Splitting puts the mentions at odd indexes. */
function withMentions(text: string): ReactNode {
  const pieces = text.split(MENTION);
  if (pieces.length === 1) return text;
  return pieces.map((piece, at) =>
    at % 2 === 0 ? (
      piece
    ) : (
      // biome-ignore lint/suspicious/noArrayIndexKey: pieces never move
      <span key={at} className="mentioned">
        {piece}
      </span>
    ),
  );
}

function parsed(text: string): Nodes | undefined {
  if ((text.match(/[*_`[\]<>~|#]/g)?.length ?? 0) > MARKS_MAX) return undefined;
  try {
    return fromMarkdown(text, SYNTAX);
  } catch {
    return undefined;
  }
}

/** The text on one line, without formatting. */
export function lineOf(text: string): string {
  const tree = parsed(text);
  const read = tree === undefined ? "" : readOf(tree);
  return (read.trim() === "" ? text : read).replace(/\s+/g, " ").trim();
}

export function excerptOf(text: string): string {
  const line = lineOf(text.slice(0, EXCERPT_SOURCE_MAX));
  const characters = [...line];
  return characters.length <= EXCERPT_CHARACTERS_MAX
    ? line
    : `${characters.slice(0, EXCERPT_CHARACTERS_MAX).join("")} …`;
}

/** Nodes whose children are inline. */
const IN_LINE = new Set(["paragraph", "heading", "strong", "emphasis", "delete", "link"]);

function readOf(node: Nodes): string {
  if ("value" in node) return node.value;
  if (!("children" in node)) return "alt" in node ? (node.alt ?? "") : " ";
  const children: readonly RootContent[] = node.children;
  return children.map(readOf).join(IN_LINE.has(node.type) ? "" : " ");
}

function childrenOf(node: Nodes, source: Written, depth: number): ReactNode {
  if (!("children" in node)) return null;
  if (depth > DEPTH_MAX) return sourceOf(node, source);
  const children: readonly RootContent[] = node.children;
  // Source offsets make stable keys.
  return children.map((child, at) => (
    <Fragment key={child.position?.start.offset ?? at}>
      {elementOf(child, source, depth + 1)}
    </Fragment>
  ));
}

function sourceOf(node: Nodes, source: Written): string {
  const { position } = node;
  return source.text.slice(position?.start.offset ?? 0, position?.end.offset ?? 0);
}

/** Nodes that only wrap their children. */
const TAGS: Partial<Record<RootContent["type"], string>> = {
  paragraph: "p",
  strong: "strong",
  emphasis: "em",
  delete: "del",
  blockquote: "blockquote",
  tableRow: "tr",
  tableCell: "td",
  break: "br",
  thematicBreak: "hr",
};

function elementOf(node: RootContent, source: Written, depth: number): ReactNode {
  const inside = () => childrenOf(node, source, depth);
  const tag = TAGS[node.type];
  if (tag !== undefined) return createElement(tag, null, inside());
  switch (node.type) {
    case "text":
      return source.hasMentions ? withMentions(node.value) : node.value;
    case "inlineCode":
      return <code>{node.value}</code>;
    case "code":
      return <CodeBlock code={node.value} language={node.lang ?? ""} />;
    case "list":
      return node.ordered ? <ol start={node.start ?? 1}>{inside()}</ol> : <ul>{inside()}</ul>;
    case "listItem":
      return <li className={taskClass(node.checked)}>{inside()}</li>;
    case "heading":
      return (
        <p>
          <strong>{inside()}</strong>
        </p>
      );
    // Images become links: loading one would tell its server who is reading, and when.
    case "image":
    case "link":
      if (!SAFE_LINK.test(node.url)) return sourceOf(node, source);
      return (
        <a href={node.url} target="_blank" rel="noopener noreferrer nofollow" title={node.url}>
          {node.type === "link" ? inside() : node.alt || node.url}
        </a>
      );
    case "table": {
      const [head, ...rows] = node.children;
      return (
        <div className="table">
          <table>
            <thead>
              <tr>
                {head?.children.map((cell, at) => (
                  <th key={cell.position?.start.offset ?? at} scope="col">
                    {childrenOf(cell, source, depth + 1)}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>{childrenOf({ ...node, children: rows }, source, depth)}</tbody>
          </table>
        </div>
      );
    }
    default:
      return sourceOf(node, source);
  }
}

function taskClass(checked: boolean | null | undefined): string | undefined {
  if (typeof checked !== "boolean") return undefined;
  return checked ? "task-done" : "task-open";
}

/** Whether `text` ends inside a code fence. */
export function isCodeOpen(text: string): boolean {
  // More backticks on the same line would make it inline code.
  return (text.match(/^ {0,3}```[^`\n]*$/gm)?.length ?? 0) % 2 === 1;
}

/** A one-line summary: the first words, or else the file names. */
export function wordsOf({ body, attachments }: Pick<Message, "body" | "attachments">): string {
  if (body !== "" || attachments.length === 0) return excerptOf(body);
  return t("files.only", { names: attachments.map(({ name }) => plainName(name)).join(", ") });
}
