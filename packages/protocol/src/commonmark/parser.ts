// Sets markdown-it up, and keeps its work within limits (P11).
import MarkdownIt, { type Options, type Token } from "markdown-it";
import cjkFriendly from "markdown-it-cjk-friendly";
import { LIMITS } from "../generated/limits.ts";
import { AFTER_ADDRESS, addressAt, IN_ADDRESS } from "../text/inline.ts";
import { DEPTH_MAX, isLinkUrl } from "../text/tree.ts";
import { onlyAroundPhrases } from "./emphasis.ts";
import { showNeedlessEscapes } from "./escapes.ts";
import { mattermostDialect } from "./plugins.ts";
import { type Dialect, STAND_IN } from "./signs.ts";
import { endAddressesAtUnderscores } from "./underscored-addresses.ts";

/** Entities and padded tables make a source longer than its message. */
export const CHARACTERS_MAX = 2 * LIMITS.bodyBytesMax;
/** A list takes two levels. The parser drops what lies deeper. */
const NESTING_MAX = 2 * DEPTH_MAX + 4;
const SCANNED_LINES_MAX = 200_000;
/** As in Mattermost's `![a](a.png =50x50)`. */
const PICTURE_SIZE = /^ =(?:\d{1,5}(?:x\d{0,5})?|x\d{1,5})(?=[ )])/;
/** A tag of HTML that has attributes. It ends before the next `<`, which keeps the time linear. */
const TAG = /<[a-z][\w-]*(?:\s+[\w:-]+=(?:"[^"<]*"|'[^'<]*'))+\s*\/?>/iy;
const IN_HIDDEN_ADDRESS = new RegExp(`${IN_ADDRESS.source}|${STAND_IN.source}`, "uy");
/** So far from an address's start, a sentence's punctuation is looked for. */
const ADDRESS_SEARCHED_MAX = 512;
/** An address with a bracket after its host. */
const HAS_BRACKET = /^\w+:\/\/[^/?#]*[/?#].*[([{]/;

const GITHUB = createParser();
const MATTERMOST = createParser().use(mattermostDialect);

export const { unescapeAll } = GITHUB.utils;

/** A token with those between it and its closing one. */
export interface Branch {
  readonly token: Token;
  readonly branches: Branch[];
}

function createParser(): MarkdownIt {
  const parser = new MarkdownIt({ linkify: true, maxNesting: NESTING_MAX } as Options);
  // The first would take `README.md` for an address. The second would hide what was escaped.
  parser.core.ruler.disable(["linkify", "text_join"]);
  parser.core.ruler.after("inline", "needless_escapes", showNeedlessEscapes);
  parser.validateLink = isLinkUrl;
  parser.normalizeLink = (url) => url;
  parser.normalizeLinkText = (text) => text;
  // An address that is found and then refused would be searched again from each place within it.
  parser.linkify.add("ftp:", null);
  // The parser ends an address at nested brackets, so one with brackets ends as in typed text.
  const matchAtStart = parser.linkify.matchAtStart.bind(parser.linkify);
  parser.linkify.matchAtStart = (rest) => {
    const end = rest.slice(0, ADDRESS_SEARCHED_MAX).search(AFTER_ADDRESS);
    const text = end < 0 ? rest : rest.slice(0, end);
    const link = matchAtStart(text);
    if (!link || !HAS_BRACKET.test(text.slice(0, link.url.length + 1))) return link;
    const url = addressAt(text, 0, [{ marks: "*_~" }], IN_HIDDEN_ADDRESS);
    return url.length > link.url.length ? Object.assign(link, { url }) : link;
  };
  const { parseLinkDestination } = parser.helpers;
  const skipPictureSize: typeof parseLinkDestination = (source, start, end) => {
    const found = parseLinkDestination(source, start, end);
    if (found.ok) found.pos += PICTURE_SIZE.exec(source.slice(found.pos, end))?.[0].length ?? 0;
    return found;
  };
  Object.assign(parser.helpers, { parseLinkDestination: skipPictureSize });
  // Each quotation may scan all lines after it, which adds up to quadratic time.
  parser.block.ruler.before("blockquote", "scan_limit", (state, line, endLine) => {
    const start = (state.bMarks[line] ?? 0) + (state.tShift[line] ?? 0);
    if (state.src[start] === ">") state.env.scannedLines += endLine - line;
    if (state.env.scannedLines <= SCANNED_LINES_MAX) return false;
    state.line = endLine;
    return true;
  });
  // An HTML tag stays text as a whole, so a `*` or `_` in its attributes formats nothing.
  parser.inline.ruler.before("html_inline", "tag", (state, isSilent) => {
    TAG.lastIndex = state.pos;
    const [tag] = TAG.exec(state.src) ?? [];
    if (tag === undefined || TAG.lastIndex > state.posMax) return false;
    // A tag alone on its line is an HTML block to CommonMark. It is parsed as ordinary text here.
    if (tag === state.src && !tag.includes("\n")) return false;
    if (!isSilent) state.push("html_inline", "", 0).content = tag;
    state.pos += tag.length;
    return true;
  });
  return parser.use(cjkFriendly).use(onlyAroundPhrases).use(endAddressesAtUnderscores);
}

/** Undefined if the result is too large. Repeated references and padded rows can inflate it. */
export function parseBranches(text: string, dialect: Dialect): Branch[] | undefined {
  const work = { scannedLines: 0 };
  const tokens = (dialect === "github" ? GITHUB : MATTERMOST).parse(text, work);
  if (work.scannedLines > SCANNED_LINES_MAX || tokens.length > CHARACTERS_MAX) return undefined;
  const open: Branch[][] = [[]];
  let urlCharacters = 0;
  for (const token of tokens.flatMap((one) => (one.type === "inline" && one.children) || one)) {
    const branch: Branch = { token, branches: [] };
    if (token.nesting === -1) open.pop();
    else open.at(-1)?.push(branch);
    if (token.nesting === 1) open.push(branch.branches);
    urlCharacters += urlOf(token).length;
    if (open.length > NESTING_MAX || urlCharacters > CHARACTERS_MAX) return undefined;
  }
  return open[0];
}

export const urlOf = (token: Token): string => token.attrGet("href") ?? token.attrGet("src") ?? "";
