// What a sender wrote, as a post: its card, whom it mentions, and its source for apps to read back.
import { attempt } from "@parley/platform/errors";
import {
  type Card,
  CardPartKind,
  type CardSection,
  LIMITS,
  type PostRequest,
} from "@parley/protocol";
import { cutToBytes, spansOf, textOfCard } from "@parley/protocol/cards";
import { foldName, type MessageText, namedIn, parse, textIn } from "@parley/protocol/text";
import {
  cleanAttachments,
  cleanBlocks,
  Draft,
  fitted,
  type Names,
  partOf,
  partsOfBlocks,
  partsOfMrkdwn,
  sectionsOfAttachment,
  span,
  spansOfMrkdwn,
  treeOfRichText,
  urlOf,
  writeIfFits,
} from "@parley/slack";
import {
  attachmentFieldsOf,
  type Fields,
  isAbsent,
  isFields,
  isTrue,
  textOf,
} from "@parley/slack/values";
import { objectIn } from "./arguments.ts";

const { CARD_PART_KIND_TEXT: TEXT } = CardPartKind;
const VISIBLE = /[\p{L}\p{N}\p{P}\p{S}]/u;

/** A message's fields in Slack, as they are stored. */
export interface Source {
  readonly text: string;
  readonly blocks?: readonly Fields[] | undefined;
  readonly attachments?: readonly Fields[] | undefined;
  readonly username?: string | undefined;
  readonly metadata?: Fields | undefined;
  /** The ids under which the message's files were uploaded, in their order. */
  readonly fileIds?: readonly string[] | undefined;
  /** Only while it is being streamed: how many appended pieces it holds. */
  readonly pieceCount?: number | undefined;
}

export type Content = Pick<
  PostRequest,
  "body" | "exact" | "card" | "source" | "mentionIds" | "mentionsRoom"
>;

export function sourceOf(args: Fields): Source {
  const markdown = isAbsent(args.markdown_text)
    ? []
    : { type: "markdown", text: args.markdown_text };
  const blocks = cleanBlocks([args.blocks, markdown].flat());
  const attachments = cleanAttachments(args.attachments);
  return {
    text: textOf(args.text) || markdownIn(blocks),
    blocks: blocks.length === 0 ? undefined : blocks,
    attachments: attachments.length === 0 ? undefined : attachments,
    username: cutToBytes(textOf(args.username).replace(/\s+/g, " ").trim(), 64) || undefined,
    metadata: isFields(args.metadata) ? args.metadata : undefined,
  };
}

/** A webhook's body may have the keys of one attachment at its top level. */
export function sourceOfWebhook(args: Fields): Source {
  const { pretext, color, fields } = args;
  if (textOf(pretext) === "" && attachmentFieldsOf(fields).length === 0) return sourceOf(args);
  return sourceOf({ ...args, attachments: [{ pretext, color, fields }, args.attachments].flat() });
}

/** The `text` of a message that has none, since apps look there for their earlier answers. */
function markdownIn(blocks: readonly Fields[]): string {
  return blocks.flatMap(({ type, text }) => (type === "markdown" ? textOf(text) : [])).join("\n\n");
}

/** The body is empty if there is nothing to see. `args` say how the text is read. */
export function contentOf(
  source: Source,
  args: Fields,
  names: Names,
  supportsExactText = true,
): Content {
  const draft = new Draft(names, isTrue(args.link_names) || args.parse === "full");
  const blocks = partsOfBlocks(draft, source.blocks);
  // With blocks, `text` is not shown. Slack puts it in notifications, but Parley does not.
  const parts = blocks.length > 0 ? blocks : partsOfText(draft, source.text, args);
  const sections = [
    { framed: false, colour: "", parts },
    ...draft.list(source.attachments).flatMap((one) => sectionsOfAttachment(draft, one)),
  ].filter((section) => section.parts.length > 0);
  linkUploads(sections, names);
  return contentOfSections(source, draft, sections, () =>
    supportsExactText ? writeRichText(source, names) : undefined,
  );
}

/** `writeText` gives the ordinary message that can take the card's place, if there is one. */
export function contentOfSections(
  source: Source,
  draft: Draft,
  sections: CardSection[],
  writeText: () => MessageText | undefined,
): Content {
  const whole = fitted({ sender: source.username ?? "", sections }, draft.isCut);
  const body = cutToBytes(textOfCard(whole), LIMITS.bodyBytesMax);
  const isEmpty = !VISIBLE.test(body);
  const needsCard = !isEmpty && !isPlain(whole, body);
  const text = needsCard ? writeText() : undefined;
  return {
    ...(text ?? { body: isEmpty ? "" : body }),
    card: needsCard && !text ? whole : undefined,
    source: storedForm(source),
    mentionIds: [...draft.mentionIds].slice(0, LIMITS.mentionsMax),
    mentionsRoom: draft.mentionsRoom,
  };
}

/** An upload's own address needs the bot's token, so people could not open it. */
function linkUploads(sections: readonly CardSection[], names: Names): void {
  if (names.file === undefined) return;
  for (const one of sections.flatMap(({ parts }) => parts.flatMap(spansOf))) {
    const file = names.file(one.url);
    if (file === undefined) continue;
    if (urlOf(one.text) === one.url) one.text = file.name;
    one.url = file.url;
  }
}

/** Rich text alone is an ordinary message, unless it has something that only a card can show. */
function writeRichText(
  { blocks, attachments, username }: Source,
  names: Names,
): MessageText | undefined {
  if (attachments || username || names.file || !blocks?.every(({ type }) => type === "rich_text"))
    return undefined;
  const draft = new Draft(names);
  const mentioned = new Set<string>();
  let hasDate = false;
  const tree = treeOfRichText(draft, blocks, ({ text, atMs, accountId }) => {
    hasDate ||= atMs > 0;
    if (accountId > 0) mentioned.add(foldName(text.slice(1)));
  });
  const hasWords = tree.some((block) => VISIBLE.test(textIn(block)));
  const text = hasWords && !hasDate && !draft.isCut ? writeIfFits(tree) : undefined;
  if (text === undefined) return undefined;
  // A mention of @ann right before "a" would read as @anna. Then the message stays a card.
  const { people } = namedIn(text, (key) => (mentioned.has(key) ? key : undefined));
  return new Set(people).size === mentioned.size ? text : undefined;
}

function partsOfText(draft: Draft, given: string, { mrkdwn }: Fields) {
  const text = draft.text(given);
  if (isAbsent(mrkdwn) || isTrue(mrkdwn)) return partsOfMrkdwn(draft, text);
  // "title" reads links and mentions, but no formats.
  return partOf(TEXT, spansOfMrkdwn(draft, text, "title"));
}

/** A line that an ordinary message shows just as well needs no card. */
function isPlain(card: Card, body: string): boolean {
  const parts = partOf(TEXT, [span(body)]);
  const plain = { sender: "", sections: [{ framed: false, colour: "", parts }] };
  const isSame = (one: unknown, other: unknown) => JSON.stringify(one) === JSON.stringify(other);
  return isSame(card, plain) && isSame(parse({ body }), [{ kind: "p", children: [body] }]);
}

/** If a source is too long to store, only the start of its text, its sender and files are kept. */
export function storedForm(source: Source): string {
  const { postSourceBytesMax: max } = LIMITS;
  const whole = JSON.stringify(source);
  if (Buffer.byteLength(whole) <= max) return whole;
  const { text, username, fileIds } = source;
  return JSON.stringify({ text: cutToBytes(text, max / 3), username, fileIds });
}

/** A bot that uses Parley's own API may store anything as a source. */
export function storedSource(stored: string): Source | undefined {
  if (stored === "") return undefined;
  const source = attempt(() => objectIn(stored));
  if (typeof source?.text !== "string") return undefined;
  const fileIds = Array.isArray(source.fileIds) ? source.fileIds.map(textOf) : undefined;
  return { ...sourceOf(source), fileIds };
}
