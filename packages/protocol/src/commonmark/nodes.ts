// Turns the tokens of markdown-it into the nodes of a message's tree.
import type { Token } from "markdown-it";
import { LANGUAGE } from "../text/exact-blocks.ts";
import { parseInline } from "../text/inline.ts";
import { type Syntax, textIn } from "../text/tree.ts";
import { type Branch, unescapeAll, urlOf } from "./parser.ts";

const CHECKBOX = /^\[([ xX])\](?:\s|$)/;
const ANY_ADDRESS = /www\.|.@|:\/\//i;
/** Stars at a word's edge are no part of its address, even where they make no format. */
const BETWEEN_WORDS = /(\s+|\]\(|(?<!\S)\*+|(?<!\*)\*+(?!\S))/;
const SAME_NAMES = [
  "p",
  "strong",
  "em",
  "blockquote",
  "ul",
  "hr",
  "table",
  "tbody",
  "tr",
  "th",
  "td",
] as const;

export function toNodes({ token, branches }: Branch, isInLink = false): Syntax | Syntax[] {
  const { content } = token;
  const isDone = token.tag === "li" ? takeCheckbox(branches) : undefined;
  const areStarsLiteral = token.type === "em_open" && cutsBrackets(branches);
  const children = joinTextTokens(branches).flatMap((branch) =>
    toNodes(branch, isInLink || token.tag === "a"),
  );
  if (areStarsLiteral) return [token.markup, ...children, token.markup];
  switch (token.type) {
    case "text":
      return content.replace(/<br ?\/?>/gi, "\n");
    case "text_special":
      return { kind: "span", children: [content] };
    case "html_inline":
      return isInLink ? content : linkAddresses(content);
    case "softbreak":
    case "hardbreak":
      return "\n";
    case "code_inline":
      return { kind: "code", children: [content] };
    case "fence":
    case "code_block":
      return toCodeBlock(token);
    case "s_open":
      return { kind: "del", children };
    case "heading_open":
      return { kind: "p", children: [{ kind: "strong", children }] };
    case "image": {
      const label =
        token.children?.map((one) => (one.tag === "br" ? " " : one.content)).join("") ||
        urlOf(token);
      return isInLink ? label : toLink(token, [label]);
    }
    case "link_open":
      if (token.markup === "linkify") {
        // The parser takes a bare address from the source, with its escapes.
        const url = unescapeAll(urlOf(token));
        return { kind: "a", url, children: [url] };
      }
      return toLink(token, children.length > 0 ? children : [urlOf(token)]);
    case "list_item_open":
      return {
        kind: "li",
        value: token.info === "" ? undefined : Number(token.info),
        isDone,
        children,
      };
    case "ordered_list_open":
      return { kind: "ol", children };
    case "thead_open":
      // An empty head is the only way to write a table without one.
      return children.map(textIn).join("") === "" ? [] : { kind: "thead", children };
    default: {
      const kind = SAME_NAMES.find((name) => name === token.tag);
      return kind ? { kind, children } : content;
    }
  }
}

/** Whether italics would cut a pair of brackets, as in `a[*p] = b*`. Such stars are literal. */
function cutsBrackets(branches: readonly Branch[]): boolean {
  const text = branches.map(({ token }) => (token.type === "text" ? token.content : "")).join("");
  return text.split("[").length !== text.split("]").length;
}

/** Links the addresses in a text. Only words that match `filter` are examined. */
export function linkAddresses(text: string, filter: RegExp = ANY_ADDRESS): Syntax[] {
  if (!filter.test(text)) return [text];
  return text.split(BETWEEN_WORDS).flatMap((word) => {
    const nodes = filter.test(word) ? parseInline(word) : [word];
    return nodes.map(textIn).join("") === word ? nodes : [word];
  });
}

/** Parley's links have no title, so a title becomes text after the link. */
function toLink(token: Token, children: Syntax[]): Syntax[] {
  const title = token.attrGet("title");
  const link: Syntax = { kind: "a", url: urlOf(token), children };
  return title ? [link, { kind: "span", children: [` "${title}"`] }] : [link];
}

/** People also begin their code on the line of the fence, where CommonMark would drop it. */
function toCodeBlock({ info, content }: Token): Syntax {
  const language = info.trim();
  const code = content.replace(/\n$/, "");
  if (code !== "" && LANGUAGE.test(language)) return { kind: "pre", language, children: [code] };
  return { kind: "pre", language: "", children: [[language, code].filter(Boolean).join("\n")] };
}

/** Makes escapes and entities part of the text around them, so that an address is found whole. */
function joinTextTokens(branches: readonly Branch[]): Branch[] {
  const joined: Branch[] = [];
  for (const [at, branch] of branches.entries()) {
    const { token } = branch;
    const last = joined.at(-1)?.token;
    const next = branches[at + 1]?.token;
    if (token.type === "text_special" && !staysEscaped(token.content, last?.content, next?.content))
      token.type = "text";
    if (token.type === "text" && last?.type === "text") last.content += token.content;
    else joined.push(branch);
  }
  return joined;
}

/** Whether the escape says that this is no mention, no `<br>` or no address. */
function staysEscaped(sign: string, before = "", after = ""): boolean {
  if (sign === ".") return /(?:www|@[\w-]+)$/i.test(before.slice(-64));
  return sign === ":" ? after.startsWith("//") : /[@＠<>]/.test(sign);
}

/** Removes the checkbox that an item begins with, and returns whether it is ticked. */
function takeCheckbox([paragraph]: readonly Branch[]): boolean | undefined {
  const first = paragraph?.token.tag === "p" ? paragraph.branches[0]?.token : undefined;
  const found = first?.type === "text" && CHECKBOX.exec(first.content);
  if (!found) return undefined;
  first.content = first.content.slice(found[0].length);
  return found[1] !== " ";
}
