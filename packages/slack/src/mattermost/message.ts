// Reduces what a tool sends to Mattermost to a text and attachments in Slack's shape.
import { LIMITS } from "@parley/protocol";
import { cleanAttachments } from "../attachments.ts";
import { urlOf } from "../draft.ts";
import { texts } from "../texts.ts";
import {
  attachmentFieldsOf,
  type Fields,
  fieldsOf,
  isAbsent,
  isTrue,
  listOf,
  shownValueOf,
  textOf,
} from "../values.ts";

/** One more attachment or button is read than a card shows, so that it is marked as cut (P11). */
const ITEMS_MAX = LIMITS.cardElementsMax + 1;
const CODE_OR_BRACKETS =
  /```[\s\S]*?```|`[^`\n]+`|<(https?:[^<>|\n]+|[^<>|\s]+)(?:\|([^<>\n]+))?>/g;
const PRIORITIES = ["important", "urgent"];
/** The keys that hold further blocks, in the order of reading. An export sorts them by name. */
const INNER_BLOCKS = [
  "header",
  "body",
  "content",
  "columns",
  "items",
  "fields",
  "accessory",
  "element",
  "elements",
  "actions",
];

export interface MattermostMessage {
  /** Markdown, as are the texts of the attachments. */
  readonly text: string;
  readonly attachments?: readonly Fields[] | undefined;
}

interface Options {
  /** Encrypts a button's `integration` to hide it from readers. If absent, buttons are off. */
  readonly encrypt?: (integration: Fields) => string | undefined;
  /** For Slack's `<@ID>`. */
  readonly usernameOf?: (id: string) => string | undefined;
}

/** `given` is a webhook's body or a command's answer. No `integration` is in the result. */
export function cleanMattermostMessage(given: Fields, options: Options = {}): MattermostMessage {
  const props = fieldsOf(given.props);
  const toMarkdown = (text: unknown): string =>
    isTrue(given.skip_slack_parsing) ? textOf(text) : withoutSlackMarkup(textOf(text), options);
  const own = listOf(given.attachments);
  const listed = (own.length > 0 ? own : listOf(props.attachments)).slice(0, ITEMS_MAX);
  const attachments = listed.map((one) => ({
    ...one,
    pretext: toMarkdown(one.pretext),
    text: toMarkdown(one.text),
    fallback: toMarkdown(one.fallback),
    fields: attachmentFieldsOf(one.fields).map((field) => ({
      ...field,
      value: toMarkdown(shownValueOf(field)),
    })),
    actions: listOf(one.actions)
      .slice(0, ITEMS_MAX)
      .map((action) => toSlackAction(action, options)),
  }));
  const blocks = listBlocks(props).slice(0, ITEMS_MAX);
  const priority = PRIORITIES.find((one) => one === fieldsOf(given.priority).priority);
  const paragraphs = [
    priority && `**${priority.toUpperCase()}**`,
    toMarkdown(given.text),
    ...blocks.map((block) => markdownOfBlock(block, options)),
  ];
  const card = isAbsent(props.card) ? [] : [{ text: props.card }];
  const all = cleanAttachments([...attachments, ...card, ...notesOnLacks(listed, blocks)]);
  return {
    text: paragraphs.filter(Boolean).join("\n\n"),
    attachments: all.length > 0 ? all : undefined,
  };
}

/** Mattermost also takes Slack's links and mentions. */
function withoutSlackMarkup(text: string, { usernameOf }: Options): string {
  return text.replace(CODE_OR_BRACKETS, (typed, target: string = "", label?: string) => {
    const name = target.slice(1);
    if (/^!(?:here|channel|all)$/.test(target)) return `@${name}`;
    if (target.startsWith("@")) return `@${usernameOf?.(name) ?? name}`;
    return label === undefined || urlOf(target) === "" ? typed : markdownLink(label, target);
  });
}

function markdownLink(label: string, url: string): string {
  return `[${label.replace(/\\?([[\]])/g, "\\$1")}](<${url}>)`;
}

function toSlackAction(action: Fields, { encrypt }: Options): Fields {
  const integration = fieldsOf(action.integration);
  const text = action.name ?? action.text;
  // A relative URL is a plugin's.
  const isCallable = /^https?:/.test(urlOf(integration.url)) && isAbsent(action.data_source);
  const name = isCallable ? encrypt?.(integration) : undefined;
  if (name === undefined) return { type: "disabled", text };
  if (action.type !== "select") return { type: "button", text, name, style: action.style };
  const options = listOf(action.options);
  const selected_options = options.filter(({ value }) => value === action.default_option);
  return { type: "select", text, name, options, selected_options };
}

/** Mattermost shows its own blocks, or else Slack's Block Kit, or else Adaptive Cards. */
function listBlocks({ mm_blocks, blocks, cards }: Fields): Fields[] {
  return flatten([mm_blocks, blocks, cards].find((given) => listOf(given).length > 0));
}

function flatten(blocks: unknown): Fields[] {
  return listOf(blocks).flatMap((block) => {
    const inner = isControl(block) ? [] : INNER_BLOCKS.flatMap((key) => flatten(block[key]));
    return [block, ...inner];
  });
}

function isControl({ action_id, type }: Fields): boolean {
  return !isAbsent(action_id) || /^(?:Action|Input)\./.test(textOf(type));
}

function markdownOfBlock(block: Fields, options: Options): string {
  if (isControl(block)) return "";
  const label = block.text ?? block.title ?? block.alt_text ?? block.altText;
  const given = textOf(fieldsOf(label).text ?? label);
  const isMrkdwn = (fieldsOf(label).type ?? block.type) === "mrkdwn";
  const words = isMrkdwn ? withoutSlackMarkup(given, options) : given;
  const url = urlOf(block.url ?? block.image_url);
  return url === "" ? words : markdownLink(words, url);
}

/** Attachments that name the kinds of controls which don't work here. */
function notesOnLacks(attachments: readonly Fields[], blocks: readonly Fields[]): Fields[] {
  const menus = attachments.flatMap(({ actions }) => listOf(actions)).map((one) => one.data_source);
  const controls = blocks.filter(isControl).map(({ type }) => type);
  const types = new Set([...menus, ...controls].map((type) => textOf(type).slice(0, 64)));
  types.delete("");
  return [...types].map((type) => ({ footer: texts.cardElement({ type }).english }));
}
