// Attachments, which most notifiers send. Each becomes a framed section.
import { type CardPart, CardPartKind, type CardSection, type CardSpan } from "@parley/protocol";
import { cleanBlocks, partsOfBlocks, pictureOf, separated } from "./blocks.ts";
import { partsOfButtons } from "./buttons.ts";
import { type Draft, partOf, partWith, rowOf, span, timeSpan, urlOf } from "./draft.ts";
import { unescaped } from "./escapes.ts";
import { lineOfParts, partsOfMrkdwn, spansOfMrkdwn } from "./mrkdwn.ts";
import {
  attachmentFieldsOf,
  type Fields,
  isAbsent,
  isTrue,
  listOf,
  shownValueOf,
  textOf,
} from "./values.ts";

const {
  CARD_PART_KIND_HEADING: HEADING,
  CARD_PART_KIND_NOTE: NOTE,
  CARD_PART_KIND_FIELDS: FIELDS,
} = CardPartKind;

const COLOURS = new Map([
  ["good", "#2eb886"],
  ["warning", "#daa038"],
  ["danger", "#d50200"],
]);

/** In the year 5138. A sender who gives a greater `ts` means milliseconds. */
const SECONDS_MAX = 1e11;

const BLOCK_SIGNS = /^(?:[-*_\s]+$|# +(?=\d)|(?:[-+*] +|(?:>|&gt;) *)+)/;

const TEXTS = [
  ...["color", "fallback", "pretext", "text", "title", "title_link", "callback_id"],
  ...["author_name", "author_link", "author_icon", "footer", "footer_icon"],
  ...["image_url", "thumb_url"],
];

/**
 * Converts each field to the type that Slack documents. Slack's client for Go fails to read a whole
 * page of history if one field has another type.
 */
export function cleanAttachments(given: unknown): Fields[] {
  return listOf(given).map((attachment, at) => {
    const fields = attachmentFieldsOf(attachment.fields).map((field) => ({
      ...textsOf({ title: field.title, value: shownValueOf(field) }, ["title", "value"]),
      short: isTrue(field.short),
    }));
    const actions = listOf(attachment.actions).map((action) => ({
      ...action,
      ...textsOf(action, ["name", "text", "value"]),
    }));
    const lists = { fields, actions, blocks: cleanBlocks(attachment.blocks, `a${at}b`) };
    return {
      id: at + 1,
      ...textsOf(attachment, TEXTS),
      ...Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0)),
      ...(Number(textOf(attachment.ts)) > 0 && { ts: Number(textOf(attachment.ts)) }),
    };
  });
}

function textsOf(fields: Fields, names: readonly string[]): Fields {
  const given = names.filter((name) => !isAbsent(fields[name]));
  return Object.fromEntries(given.map((name) => [name, textOf(fields[name])]));
}

type ReadMarkup = (text: string) => CardPart[];

/** Of a clean attachment. */
export function sectionsOfAttachment(
  draft: Draft,
  attachment: Fields,
  read: ReadMarkup = (text) => partsOfMrkdwn(draft, text),
): CardSection[] {
  const text = (name: string) => draft.text(attachment[name]);
  const linked = (name: string, link: string): CardSpan[] => {
    const url = urlOf(unescaped(textOf(attachment[link])));
    const spans = spansOfMrkdwn(draft, text(name) || url, "title");
    return spans.map((one) => ({ ...one, url: one.url || url }));
  };
  const before = read(text("pretext"));
  const parts: CardPart[] = [
    ...partOf(NOTE, linked("author_name", "author_link")),
    ...partOf(HEADING, linked("title", "title_link")),
    ...read(text("text")),
    ...partsOfFields(draft, attachment.fields, read),
    ...partsOfBlocks(draft, attachment.blocks),
    ...pictureOf(draft, { image_url: attachment.image_url ?? attachment.thumb_url }),
    ...partsOfButtons(draft, attachment.actions, { callback_id: text("callback_id") }),
  ];
  const ts = Number(attachment.ts);
  const time = timeSpan(ts > SECONDS_MAX ? ts / 1_000 : ts);
  const footer = [spansOfMrkdwn(draft, text("footer"), "title"), [time]];
  if (parts.length === 0) parts.push(...read(text("fallback")));
  parts.push(...partOf(NOTE, separated(footer)));
  return [
    { framed: false, colour: "", parts: before },
    { framed: true, colour: colourOf(text("color")), parts },
  ];
}

function partsOfFields(draft: Draft, fields: unknown, read: ReadMarkup): CardPart[] {
  const rows = draft.list(fields).map(({ title, value, short }) => {
    const label = spansOfMrkdwn(draft, draft.text(title), "title");
    return rowOf([label, lineOfValue(draft.text(value), read)], !short);
  });
  return rows.length === 0 ? [] : [partWith({ kind: FIELDS, rows })];
}

/** A value of one line is no list, quotation or divider, and `# 3` no heading. Their signs stay. */
function lineOfValue(value: string, read: ReadMarkup): CardSpan[] {
  const [signs = ""] = (!value.trim().includes("\n") && BLOCK_SIGNS.exec(value)) || [];
  return [span(unescaped(signs)), ...lineOfParts(read(value.slice(signs.length)))];
}

function colourOf(given: string): string {
  const [, hex = ""] = /^#?([\da-f]{3}|[\da-f]{6})$/.exec(given.trim().toLowerCase()) ?? [];
  return COLOURS.get(given) ?? (hex && `#${hex.length === 3 ? hex.replace(/./g, "$&$&") : hex}`);
}
