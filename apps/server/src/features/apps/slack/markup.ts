// What a person has typed, in Slack's markup and as its rich text.
import { CACHED_USER_GROUPS } from "@parley/chat";
import { type NamedRooms, ROOM_NAMING } from "@parley/chat/apps";
import { namesakesFor } from "@parley/chat/messages";
import type { Interaction, Message } from "@parley/protocol";
import {
  displayNameAt,
  type FindNamesakes,
  NAMINGS_MAX,
  namingsIn,
  parse,
  type Syntax,
  whoIs,
} from "@parley/protocol/text";
import { escaped, mrkdwnWith, toRichText, withEmojiNames } from "@parley/slack";
import type { Mentions } from "@parley/slack/mattermost";
import type { Fields } from "@parley/slack/values";
import { type Bot, channelOf } from "./call.ts";
import { idOf } from "./ids.ts";

/** Slack has these two besides `channel`. */
const ROOM_WORDS = ["here", "everyone"];

interface Naming {
  readonly rooms: NamedRooms;
  readonly callsRoom: boolean;
  /** A person as an app reads them. Undefined leaves the name as it was typed. */
  person(accountId: number): string | undefined;
  /** Absent where only usernames count, as in the texts of tools. */
  readonly displayNames?: {
    readonly find: FindNamesakes<number>;
    /** Whom a stored message has mentioned. */
    readonly mentionIds: readonly number[];
  };
}

export function markupOf(
  bot: Bot,
  message: Pick<
    Message,
    "id" | "roomId" | "authorId" | "body" | "exact" | "card" | "mentions" | "mentionsRoom"
  >,
  rooms: NamedRooms,
): { text: string; blocks?: Fields[] } {
  // Whether a typed @name meant the account that has the name today. It did not if that is a member
  // whom the message does not mention, or is newer than the message (ids are revisions).
  const isMeant = (id: number) =>
    message.mentions.includes(id) ||
    (id < message.id && !bot.bots.accessCache.isMember(message.roomId, id));
  const person = (id: number) => (isMeant(id) ? `<@${idOf("U", id)}>` : undefined);
  const displayNames = {
    find: namesakesFor(bot.bots.accessCache, message.authorId, message.roomId),
    mentionIds: message.mentions,
  };
  const naming = { rooms, callsRoom: message.mentionsRoom, person, displayNames };
  const tree = parse(message);
  const text = mrkdwnWith(tree, writerOf(bot, naming));
  if (message.card || tree.length === 0) return { text };
  const writeProse = writerOf(bot, naming, escaped);
  return { text, blocks: [toRichText(tree, { writeProse, origin: bot.origin })] };
}

/** For a text that is not stored yet. Only the people whom it mentions become ids. */
export function toMrkdwn(bot: Bot, tree: readonly Syntax[], mentions: Mentions): string {
  const person = (id: number) => (mentions.mentionIds.has(id) ? `<@${idOf("U", id)}>` : undefined);
  const naming: Naming = { rooms: new Map(), callsRoom: mentions.mentionsRoom, person };
  return mrkdwnWith(tree, writerOf(bot, naming));
}

/** Slack's `should_escape`: names become ids, and the rest stays as it was typed. */
export function commandTextOf(
  bot: Bot,
  { text, accountId, roomId }: Pick<Interaction, "text" | "accountId" | "roomId">,
  rooms: NamedRooms,
): string {
  const { accessCache } = bot.bots;
  const person = (id: number) => `<@${idOf("U", id)}|${accessCache.account(id)?.username ?? ""}>`;
  const displayNames = { find: namesakesFor(accessCache, accountId, roomId), mentionIds: [] };
  return writerOf(bot, { rooms, callsRoom: true, person, displayNames })(text);
}

function groupIdsByName({ bots }: Bot): Map<string, number> {
  const ids = new Map<string, number>();
  for (const [id, { nameKey }] of CACHED_USER_GROUPS.in(bots.accessCache)) ids.set(nameKey, id);
  return ids;
}

function writerOf(
  bot: Bot,
  { rooms, callsRoom, person, displayNames }: Naming,
  writeText = (text: string): string => withEmojiNames(escaped(text)),
): (prose: string) => string {
  // One message can ask for thousands of names, so the groups are listed only once.
  let groupIds: ReadonlyMap<string, number> | undefined;
  // Gives the markup for a name, "" to leave it as typed, or undefined if nobody has it.
  const find = (key: string) => {
    const account = bot.bots.accessCache.accountByKey(key);
    if (account !== undefined) return person(account.accountId) ?? "";
    groupIds ??= groupIdsByName(bot);
    const groupId = groupIds.get(key);
    return groupId === undefined ? undefined : `<!subteam^${idOf("S", groupId)}|@${key}>`;
  };
  const plain = (text: string) =>
    writeText(text).replace(ROOM_NAMING, (typed, name: string) => {
      const id = rooms.get(name);
      return id === undefined ? typed : `<#${channelOf(bot, id)}|${name}>`;
    });
  // Reads the name after the `@` as the server did when it counted the mentions.
  const read = (after: string, word: string): { written: string; length: number } => {
    const found = whoIs(word, find);
    const name = displayNames && displayNameAt(after, found, displayNames.find);
    if (name !== undefined) {
      const [id = 0] = name.people;
      const isMentioned = (one = 0): boolean => displayNames?.mentionIds.includes(one) === true;
      // Names change, so the message may have meant the first word as a username.
      const holder = found && bot.bots.accessCache.accountByKey(found.key);
      const isSure =
        name.people.length === 1 && (isMentioned(id) || !isMentioned(holder?.accountId));
      return { written: (isSure && person(id)) || "", length: name.typed.length };
    }
    if (found === undefined) return { written: "", length: 0 };
    const all = `<!${ROOM_WORDS.includes(found.key) ? found.key : "channel"}>`;
    // A name without a `person` is a word for the whole room, such as @here.
    const written = found.person ?? (callsRoom ? all : "");
    return { written, length: Math.min(word.length, found.key.length) };
  };
  let namings = 0;
  return (prose) => {
    let text = "";
    let end = 0;
    for (const { at, word } of namingsIn(prose)) {
      if (++namings > NAMINGS_MAX) break;
      // A display name may have an `@` of its own.
      if (at < end) continue;
      const { written, length } = read(prose.slice(at + 1), word);
      if (written === "") continue;
      text += plain(prose.slice(end, at)) + written;
      end = at + 1 + length;
    }
    return text + plain(prose.slice(end));
  };
}
