// People who write to each other and use their inboxes. Each action also goes into the models.
import { ChatSync, Inbox, isSingleMessage, type ParleyClient } from "@parley/client";
import { type InboxModel, placeOf, type Sent } from "../checkers/notifications/p17-inbox.ts";
import type { ProcessClock } from "../world/clock.ts";
import type { Prng } from "../world/prng.ts";
import type { VirtualProcess } from "../world/process.ts";

export const KEYWORDS = ["outage", "invoice"];
/** A page without one shows only its badge. */
export const FILTERS = ["all", "all", "mentions", "mentions", "threads", undefined] as const;

export interface Browser {
  readonly process: VirtualProcess;
  readonly clock: ProcessClock;
  readonly client: ParleyClient;
}

export interface Page extends Browser {
  readonly model: InboxModel;
  readonly ids: { readonly accountId: number; readonly clusterId: string };
  readonly sync: ChatSync;
  readonly inbox: Inbox;
}

/** As the web app does, it makes its inbox before any server has answered. */
export function openPage(
  browser: Browser,
  { model, ids }: Pick<Page, "model" | "ids">,
  cached?: ChatSync,
): Page {
  const { client, clock } = browser;
  const contents = cached && {
    cursor: cached.cursor,
    rooms: cached.rooms
      .getSnapshot()
      .rooms.map((room) => ({ room, revision: cached.cursor, ranges: [], bytes: 0, usedAtMs: 0 })),
  };
  const sync = new ChatSync({ client, clock, contents, ...ids });
  sync.start();
  const inbox = new Inbox({ client, sync, clock, accountId: ids.accountId });
  return { ...browser, model, ids, sync, inbox };
}

export interface Team {
  readonly random: Prng;
  readonly models: InboxModel[];
  readonly sent: Sent[];
  readonly directIds: Set<number>;
}

type Action = (page: Page, team: Team) => Promise<void>;

function oneOf<T>(random: Prng, some: readonly T[]): T | undefined {
  return some.length > 0 ? random.pick(some) : undefined;
}

function someWords({ random, sent }: Team): string {
  return `${random.pick([...KEYWORDS, "lunch", "news", "hello"])} ${sent.length}`;
}

const send: Action = async ({ client, model }, team) => {
  const { random, models, sent } = team;
  const replies = model.visible.filter(({ threadRootSeq }) => threadRootSeq > 0);
  const near = oneOf(random, random.pick([[], model.visible, replies]));
  const roomId = near?.roomId ?? random.pick([...model.roomIds]);
  const threadRootSeq = near?.threadRootSeq || (near && random.chance(0.6) ? near.seq : 0);
  const quoted = random.chance(0.4) ? near : undefined;
  const members = models.filter(({ roomIds }) => roomIds.has(roomId));
  const named = [...members.map(({ name }) => name), "room"].filter(() => random.chance(0.2));
  const body = [...named.map((name) => `@${name}`), someWords(team)].join(" ");
  const options = { threadRootSeq, replyToSeq: quoted?.seq ?? 0 };
  const { message } = await client.send(roomId, body, options);
  const { seq } = message;
  sent.push({
    roomId,
    seq,
    threadRootSeq,
    author: model.name,
    isDirect: team.directIds.has(roomId),
    named,
    quotedAuthor: quoted?.author,
    body,
    isDeleted: false,
    revision: message.id,
  });
  const root = sent.find((one) => one.roomId === roomId && one.seq === threadRootSeq);
  if (root === undefined) return;
  model.follow(message, seq);
  for (const one of members) {
    const hasBegunIt = one.name === root.author && !one.follows.has(placeOf(message));
    if (hasBegunIt || named.includes(one.name)) one.follow(message, seq - 1);
  }
};

const editOrDelete: Action = async ({ client, model }, team) => {
  const own = model.visible.filter(({ author }) => author === model.name);
  const message = oneOf(team.random, own);
  if (message === undefined) return;
  const { roomId, seq } = message;
  const isRoot = team.sent.some((one) => one.roomId === roomId && one.threadRootSeq === seq);
  message.isDeleted = !isRoot && team.random.chance(0.3);
  message.body = someWords(team);
  const minRevision = message.revision;
  const stored = await client.call("history", {
    roomId,
    beforeSeq: seq + 1,
    limit: 1,
    minRevision,
  });
  const expectedVersion = stored.messages[0]?.version ?? 0;
  const { revision } = await (message.isDeleted
    ? client.call("delete", { roomId, seqs: [seq] })
    : client.call("edit", { roomId, seq, body: message.body, expectedVersion }));
  message.revision = revision;
};

/** Reading a room passes the numbers of its replies, which must stay unread. */
const readUpTo: Action = async ({ client, model }, { random }) => {
  const message = oneOf(random, model.visible.slice(-10));
  if (message === undefined) return;
  const { roomId, threadRootSeq, seq } = message;
  await client.call("markRead", { roomId, threadRootSeq, seq });
  model.readUpTo(message);
};

/** Clears one row or all, or brings a mention back. */
const markRows: Action = async ({ inbox, model }, { random }) => {
  const items = inbox.getSnapshot().rows.map(({ item }) => item);
  const unread = items.filter(({ unreadCount }) => unreadCount > 0);
  for (const item of random.chance(0.5) ? unread : random.shuffled(items).slice(0, 1)) {
    const isUnread = item.unreadCount > 0;
    if (!isUnread && !isSingleMessage(item)) continue;
    await (isUnread ? inbox.markRead(item) : inbox.markUnread(item));
    const seqs = isUnread ? item.unreadSeqs : item.messages.map(({ seq }) => seq);
    for (const one of model.visible) {
      if (one.roomId === item.roomId && seqs.includes(one.seq))
        model.mark(one, isUnread ? "read" : "unread");
    }
  }
};

const toggleFollowing: Action = async ({ client, model }, { random, sent }) => {
  const replies = model.visible.filter(({ threadRootSeq }) => threadRootSeq > 0);
  const reply = oneOf(random, replies);
  if (reply === undefined) return;
  const place = placeOf(reply);
  const follow = !model.follows.get(place);
  await client.call("followThread", { roomId: reply.roomId, seq: reply.threadRootSeq, follow });
  if (follow) model.follow(reply, sent.findLast((one) => placeOf(one) === place)?.seq ?? 0);
  else model.follows.set(place, false);
};

const changeSettings: Action = async ({ client, model }, { random }) => {
  if (random.chance(0.5)) {
    model.keywords = [random.pick(KEYWORDS)];
    await client.call("setNotifications", { keywords: [...model.keywords] });
    return;
  }
  const [roomId = random.pick([...model.roomIds])] = model.mutedRoomIds;
  const muted = !model.mutedRoomIds.delete(roomId);
  if (muted) model.mutedRoomIds.add(roomId);
  await client.call("setRoomPreference", { roomId, muted });
};

/** Each as often as it should be picked. */
export const ACTIONS: readonly Action[] = [
  ...Array<Action>(6).fill(send),
  ...Array<Action>(3).fill(markRows),
  ...Array<Action>(2).fill(editOrDelete),
  readUpTo,
  toggleFollowing,
  changeSettings,
];
