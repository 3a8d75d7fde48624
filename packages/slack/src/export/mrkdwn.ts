// A message's Markdown in Slack's markup, for other chats to read.
import { namingsIn, parse, type Syntax, whoIs } from "@parley/protocol/text";

/** Gives Slack's id for a folded username. */
type Find = (key: string) => string | undefined;

const ESCAPES: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;" };
const MARKS: Readonly<Record<string, string>> = { strong: "*", em: "_", del: "~" };
const MAYBE_MARKED = /[*_~`[\\<>&@＠#|:\n]|^\s*-/;

export const escaped = (text: string): string =>
  text.replace(/[&<>]/g, (sign) => ESCAPES[sign] ?? sign);

export function mrkdwnOf(body: string, find: Find): string {
  return MAYBE_MARKED.test(body) ? mrkdwnWith(body, (prose) => withMentions(prose, find)) : body;
}

/** `write` escapes a piece of prose, and gives its mentions Slack's form. */
export function mrkdwnWith(body: string, write: (prose: string) => string): string {
  return parse(body)
    .map((node) => written(node, write))
    .join("\n\n");
}

function written(node: Syntax, write: (prose: string) => string): string {
  if (typeof node === "string") return write(node);
  const inner = (between = "") => node.children.map((one) => written(one, write)).join(between);
  switch (node.kind) {
    case "code":
      return `\`${escaped(wordsOf(node))}\``;
    case "pre":
      return `\`\`\`\n${escaped(wordsOf(node))}\n\`\`\``;
    case "a": {
      const [url, label] = [escaped(node.url), escaped(wordsOf(node))];
      if (url.startsWith("/")) return label;
      return url === label ? `<${url}>` : `<${url}|${label}>`;
    }
    case "blockquote":
      return inner("\n").replace(/^/gm, "&gt; ");
    case "li": {
      const box = node.isDone === undefined ? "•" : node.isDone ? "☑" : "☐";
      const marker = node.value === undefined ? box : `${node.value}.`;
      return `${marker} ${inner("\n").replaceAll("\n", "\n    ")}`;
    }
    case "ul":
    case "ol":
    case "table":
    case "thead":
    case "tbody":
      return inner("\n");
    case "tr":
      return inner(" | ");
    case "hr":
      return "---";
    default:
      return `${MARKS[node.kind] ?? ""}${inner()}${MARKS[node.kind] ?? ""}`;
  }
}

function wordsOf(node: Syntax): string {
  return typeof node === "string" ? node : node.children.map(wordsOf).join("");
}

function withMentions(prose: string, find: Find): string {
  let [text, end] = ["", 0];
  for (const { at, word } of namingsIn(prose)) {
    const found = whoIs(word, find);
    if (!found) continue;
    text += escaped(prose.slice(end, at)) + (found.person ? `<@${found.person}>` : "<!channel>");
    end = at + 1 + Math.min(word.length, found.key.length);
  }
  return text + escaped(prose.slice(end));
}
