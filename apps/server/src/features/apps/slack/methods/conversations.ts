// Rooms, their members, and what was said in them.

import { setImmediate } from "node:timers/promises";
import { checkScope, hasScope } from "@parley/chat";
import { type Post, type PostRange, postsInRange } from "@parley/chat/apps";
import { BotScope, LIMITS, type Room } from "@parley/protocol";
import { isAbsent, isTrue, textOf } from "@parley/slack/values";
import { listedMessageOf } from "../broadcasts.ts";
import { type Call, findPost, findRoom, ownRoom, personOf, requiredPerson } from "../call.ts";
import { type Method, method, NO_EFFECT, PAGED, TEAM, USED } from "../declare.ts";
import { SlackError } from "../errors.ts";
import { channelTypeOf, idOf, parseTs } from "../ids.ts";
import { conversationOf, messageOf } from "../objects.ts";
import { filled, LIMIT_MAX, limitOf, pageEnd } from "./paging.ts";

/** As `conversations.list` names them. */
const TYPES = { channel: "public_channel", group: "private_channel", im: "im", mpim: "mpim" };
/** A listing has the bot's rooms first, then other public ones. This begins a cursor into those. */
const OTHERS = "others:";
const NO_BOUND = Number.MAX_SAFE_INTEGER - 1;

type Listed = { readonly withOthers?: boolean; readonly memberId?: number };

/** With a `memberId`, only the rooms that this account is in. */
async function listRooms(call: Call, { withOthers = false, memberId }: Listed = {}) {
  const { bots, caller, args } = call;
  const { accessCache } = bots;
  const types = (textOf(args.types) || TYPES.channel).split(",").map((type) => type.trim());
  const isWanted = ({ id, archived }: Room) =>
    types.includes(TYPES[channelTypeOf(accessCache, id)]) &&
    !(archived && isTrue(args.exclude_archived)) &&
    (memberId === undefined || accessCache.isMember(id, memberId));
  await bots.becomeCurrent(caller);
  const listsOthers = withOthers && types.includes(TYPES.channel);
  const limit = limitOf(args);
  const rooms: Room[] = [];
  let cursor = textOf(args.cursor);
  // Pages are read until the limit is reached, since the filter may drop rooms from each.
  do {
    const isOthers = cursor.startsWith(OTHERS);
    const pageToken = isOthers ? cursor.slice(OTHERS.length) : cursor;
    const pageSize = limit - rooms.length;
    const page = await filled(
      call,
      "listRooms",
      { public: isOthers, pageSize, pageToken },
      pageSize,
    );
    rooms.push(...page.rooms.filter(isWanted));
    if (isOthers) cursor = page.nextPageToken && OTHERS + page.nextPageToken;
    else cursor = page.nextPageToken || (listsOthers ? OTHERS : "");
  } while (cursor !== "" && rooms.length < limit);
  return { channels: rooms.map((room) => conversationOf(call, room)), ...pageEnd(cursor) };
}

const mayJoin = ({ caller }: Call) => hasScope(caller.identity, BotScope.BOT_SCOPE_JOIN);

/** Whether the bot has a conversation with just these people. */
function hasConversation({ bots: { accessCache }, caller }: Call, people: readonly number[]) {
  const all = new Set([...people, caller.identity.accountId]);
  return [...accessCache.roomsOf(caller.identity.accountId)].some(
    (id) =>
      ["im", "mpim"].includes(channelTypeOf(accessCache, id)) &&
      accessCache.memberCount(id) === all.size &&
      people.every((person) => accessCache.isMember(id, person)),
  );
}

/** Slack's lists of people are texts with commas. */
export function peopleIn(call: Call, given: unknown, countMax: number, skipsUnknown = false) {
  const named = [given]
    .flat()
    .map(textOf)
    .join()
    .split(",", countMax + 1);
  if (named.length > countMax) throw new SlackError("too_many_users");
  const isKnown = (user: string) => personOf(call, user.trim())?.deleted === false;
  return named
    .filter((user) => !skipsUnknown || isKnown(user))
    .map((user) => requiredPerson(call, user));
}

export async function visibleRoom(call: Call) {
  await call.bots.becomeCurrent(call.caller);
  const room = await findRoom(call, call.args.channel);
  if (room?.role || (room && mayJoin(call))) return room;
  throw new SlackError("channel_not_found");
}

async function roomToRead(call: Call): Promise<number> {
  checkScope(call.caller.identity, BotScope.BOT_SCOPE_READ);
  await call.bots.becomeCurrent(call.caller);
  return await ownRoom(call, call.args.channel);
}

const LONG_BODY_LENGTH = 200;

type Listing = Pick<PostRange, "roomId" | "threadRootSeq">;

/** A bound is a time. If it names a message, that one's seq decides between equal dates. */
async function boundOf(
  call: Call,
  { roomId, threadRootSeq }: Listing,
  name: "oldest" | "latest",
): Promise<PostRange["after"]> {
  const given = call.args[name];
  const outermost = name === "oldest" ? 0 : NO_BOUND;
  if (isAbsent(given) || Number(textOf(given)) === 0)
    return { sentAtMs: outermost, seq: outermost };
  const ts = parseTs(textOf(given));
  if (ts === undefined) throw new SlackError(`invalid_ts_${name}`);
  const post = await findPost(call, roomId, given);
  if (post === undefined) return { sentAtMs: ts.atMs, seq: outermost };
  const { sentAtMs, seq } = listedMessageOf(post, threadRootSeq > 0);
  return { sentAtMs, seq, isIncluded: isTrue(call.args.inclusive) };
}

async function rangeOf(
  call: Call,
  listing: Listing,
  limit: number,
): Promise<Omit<PostRange, "accountId">> {
  return {
    ...listing,
    limit,
    after: await boundOf(call, listing, "oldest"),
    before: await boundOf(call, listing, "latest"),
    cursorSeq: seqOfCursor(call),
  };
}

/** The cursor of messages is the `seq` at which the last page ended. 0 = none. */
function seqOfCursor({ args }: Call): number {
  const cursor = textOf(args.cursor);
  if (/^\d{0,15}$/.test(cursor)) return Number(cursor);
  throw new SlackError("invalid_cursor");
}

async function pageOf(call: Call, posts: readonly Post[], lastSeq: number) {
  const messages: ReturnType<typeof messageOf>[] = [];
  for (const post of posts) {
    messages.push(messageOf(call, post));
    // A page of long texts full of names would hold up everybody else (P11).
    if (post.message.body.length > LONG_BODY_LENGTH) await setImmediate();
  }
  return { messages, ...pageEnd(lastSeq === 0 ? "" : String(lastSeq)) };
}

const LISTED = { ...PAGED, ...TEAM, types: USED, exclude_archived: USED } as const;
const RANGE = {
  ...PAGED,
  channel: USED,
  oldest: USED,
  latest: USED,
  inclusive: USED,
  include_all_metadata: NO_EFFECT,
} as const;

export const CONVERSATION_METHODS: readonly Method[] = [
  method("conversations.list", LISTED, (call) => listRooms(call, { withOthers: mayJoin(call) })),

  method(
    "users.conversations",
    { ...LISTED, user: USED, exclude_muted: NO_EFFECT },
    async (call) => {
      const { bots, caller, args } = call;
      await bots.becomeCurrent(caller);
      const { accountId } = isAbsent(args.user) ? caller.identity : requiredPerson(call, args.user);
      if (accountId === caller.identity.accountId) return await listRooms(call);
      checkScope(caller.identity, BotScope.BOT_SCOPE_PEOPLE);
      return await listRooms(call, { withOthers: mayJoin(call), memberId: accountId });
    },
  ),

  method(
    "conversations.info",
    { channel: USED, include_locale: NO_EFFECT, include_num_members: NO_EFFECT },
    async (call) => ({ channel: conversationOf(call, await visibleRoom(call)) }),
  ),

  method("conversations.join", { channel: USED }, async (call) => {
    const { id: roomId } = await visibleRoom(call);
    const { room } = await call.bots.call("joinRoom", { roomId }, call.caller);
    return { channel: room && conversationOf(call, room) };
  }),

  method("conversations.leave", { channel: USED }, async (call) => {
    await call.bots.call(
      "leaveRoom",
      { roomId: await ownRoom(call, call.args.channel) },
      call.caller,
    );
    return {};
  }),

  method(
    "conversations.open",
    { channel: USED, users: USED, prevent_creation: USED, return_im: NO_EFFECT },
    async (call) => {
      const { bots, caller, args } = call;
      if (isAbsent(args.users)) return { channel: conversationOf(call, await visibleRoom(call)) };
      await bots.becomeCurrent(caller);
      const people = peopleIn(call, args.users, LIMITS.groupMembersMax);
      const ids = people.map(({ accountId }) => accountId);
      if (isTrue(args.prevent_creation) && !hasConversation(call, ids)) {
        throw new SlackError("channel_not_found");
      }
      const username = people.map((person) => person.username).join();
      const { room } = await bots.call("openDirect", { username }, caller);
      return { channel: room && conversationOf(call, room) };
    },
  ),

  method("conversations.members", { ...PAGED, channel: USED }, async (call) => {
    const { bots, caller, args } = call;
    await bots.becomeCurrent(caller);
    const roomId = await ownRoom(call, args.channel);
    const request = { roomId, pageSize: LIMITS.membersPageMax };
    const page = await filled(call, "listMembers", request, limitOf(args));
    const members = page.members.map(({ account }) => idOf("U", account?.id ?? 0));
    return { members, ...pageEnd(page.nextPageToken) };
  }),

  method("conversations.history", RANGE, async (call) => {
    const listing = { roomId: await roomToRead(call), threadRootSeq: 0 };
    const range = await rangeOf(call, listing, limitOf(call.args));
    const page = await call.bots.ask(postsInRange, range, call.caller);
    return pageOf(call, page.posts, page.lastSeq);
  }),

  // The root comes first, on the first page. A reply's `ts` gives that reply alone.
  method("conversations.replies", { ...RANGE, ts: USED }, async (call) => {
    const roomId = await roomToRead(call);
    const root = await findPost(call, roomId, call.args.ts);
    if (root === undefined || (root.message.deleted && !root.message.thread?.replyCount)) {
      throw new SlackError("thread_not_found");
    }
    const listing = { roomId, threadRootSeq: root.message.seq };
    const range = await rangeOf(call, listing, limitOf(call.args, LIMIT_MAX));
    const first = range.cursorSeq === 0 ? [root] : [];
    const question = { ...range, limit: Math.max(1, range.limit - first.length) };
    const page = await call.bots.ask(postsInRange, question, call.caller);
    return pageOf(call, [...first, ...page.posts], page.lastSeq);
  }),
];
