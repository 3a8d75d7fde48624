// What people do with messages: write, change, read and search them.
import { LIMITS, type Message } from "@parley/protocol";
import { EXACT_WORD } from "../../checkers/messages/exact-bodies.ts";
import type { Activity, Person } from "./person.ts";

/** Sends of one client that may be under way: beyond it, it waits as a person would. */
const PENDING_SENDS_MAX = 60;
/** Each in two spellings. */
const EMOJI = ["👍", "👍\ufe0f", "❤", "❤\ufe0f"] as const;
/** Searches ask for these words by another form. */
const OTHER_FORMS: Readonly<Record<string, string>> = { puts: "putting", answers: "answered" };

function maySend({ client }: Person): boolean {
  return client.pendingSends.size < PENDING_SENDS_MAX;
}

function mention(me: Person, chance: number): string[] {
  if (!me.random.chance(chance)) return [];
  return [me.random.chance(0.2) ? "@room" : `@${me.other().username}`];
}

/** Reads the newest `limit` messages. Undefined if none of them suits. */
async function recent(
  { calls, random }: Person,
  roomId: number,
  limit: number,
  suits: (message: Message) => boolean = () => true,
): Promise<Message | undefined> {
  const messages = (await calls.history(roomId, false, { limit })).filter(suits);
  return messages.length === 0 ? undefined : random.pick(messages);
}

/** The root of a recent message's thread, or that message. */
async function recentThread(me: Person, roomId: number): Promise<number | undefined> {
  const message = await recent(me, roomId, 8);
  return message?.threadRootSeq || message?.seq;
}

function history(
  { calls, random }: Person,
  roomId: number,
  linearizable: boolean,
): Promise<unknown> {
  const limit = random.between(1, 30);
  const range = random.chance(0.7)
    ? { limit }
    : random.chance(0.5)
      ? { limit, afterSeq: random.int(40) }
      : { limit, beforeSeq: random.between(1, 80) };
  return calls.history(roomId, linearizable, range);
}

/** For words, line numbers and names in use, without diacritics. */
async function search(me: Person, linearizable: boolean): Promise<void> {
  const { calls, random, people } = me;
  const { name, username, accountId } = (random.chance(0.5) ? me : me.other()).client;
  const words = random.chance(0.8)
    ? [random.pick(["says", "answers", "ёё", "puts", name, `${people.texts - 1}`])]
    : [];
  if (random.chance(0.3)) words.push(name);
  const authorId = words.length === 0 || random.chance(0.3) ? accountId : 0;
  const typed = words.map((word) => OTHER_FORMS[word] ?? word.replaceAll("ё", "е"));
  const wordForms = words.some((word) => word in OTHER_FORMS) ? "en,de" : undefined;
  const terms = authorId === 0 ? typed : [...typed, `from:@${username}`];
  if (terms.length === 0) return;
  const sought = { words, wordForms, authorId, pageSize: random.pick([3, 20, 50]) };
  await calls.search(terms.join(" "), sought, linearizable);
}

export const MESSAGES = {
  history: (me, roomId) => history(me, roomId, false),
  "history-linearizable": (me, roomId) => history(me, roomId, true),
  search: (me) => search(me, false),
  "search-linearizable": (me) => search(me, true),
  unread: ({ calls }) => calls.unread(false),
  "unread-linearizable": ({ calls }) => calls.unread(true),
  "list-pins": ({ calls }, roomId) => calls.pins(roomId),

  "mark-read": ({ calls, random }, roomId) =>
    calls.write("markRead", { roomId, seq: random.between(1, 60) }),

  send(me, roomId) {
    const { client, random, people } = me;
    if (!maySend(me)) return;
    // People write several lines in a row: that is what pipelining must keep in order.
    const lines = random.chance(0.2) ? random.between(2, 5) : 1;
    for (let i = 0; i < lines; i++) {
      const length = random.between(1, people.options.bodyBytesMax);
      client.send(roomId, `${me.text("says", ...mention(me, 0.15))} ${"ё".repeat(length / 2)}`);
    }
  },

  async reply(me, roomId) {
    const message = await recent(me, roomId, 6);
    if (message === undefined || !maySend(me)) return;
    const exact = me.people.texts % 3 === 0;
    const body = me.text(exact ? `${EXACT_WORD}\r\n` : "answers\r\n");
    me.client.send(roomId, { body, exact }, { replyToSeq: message.seq });
  },

  async edit(me, roomId) {
    const { client, calls } = me;
    const own = await recent(
      me,
      roomId,
      10,
      (one) => one.authorId === client.accountId && !one.deleted,
    );
    if (own === undefined) return;
    const exact = me.people.texts % 3 === 0;
    const fresh = exact
      ? { body: me.text(EXACT_WORD), exact }
      : { body: me.text("puts it\rbetter") };
    // As a client that knows no flag, and leaves the body as it is.
    const text = own.exact && own.version === 0 ? { body: own.body } : fresh;
    await calls.write("edit", { roomId, seq: own.seq, ...text, expectedVersion: own.version });
  },

  async delete(me, roomId) {
    const own = await recent(me, roomId, 20, ({ authorId }) => authorId === me.client.accountId);
    if (own !== undefined) await me.calls.write("delete", { roomId, seqs: [own.seq] });
  },

  async react(me, roomId) {
    const message = await recent(me, roomId, 6);
    if (message === undefined) return;
    const emoji = me.random.pick(EMOJI);
    await me.calls.write("react", { roomId, seq: message.seq, emoji, add: me.random.chance(0.7) });
  },

  async pin(me, roomId) {
    const message = await recent(me, roomId, 6);
    if (message === undefined) return;
    await me.calls.write("pin", { roomId, seq: message.seq, pinned: me.random.chance(0.7) });
  },

  async save({ calls, random }, roomId) {
    const [latest] = await calls.saved();
    const change =
      latest !== undefined && random.chance(0.3)
        ? { roomId: latest.roomId, seq: latest.seq }
        : { roomId, seq: random.between(1, 8), saved: true };
    await calls.write("saveMessage", change);
  },

  async "reply-in-thread"(me, roomId) {
    const threadRootSeq = await recentThread(me, roomId);
    if (threadRootSeq === undefined || !maySend(me)) return;
    me.client.send(roomId, me.text("adds", ...mention(me, 0.3)), { threadRootSeq });
  },

  async "follow-thread"(me, roomId) {
    const seq = await recentThread(me, roomId);
    if (seq === undefined) return;
    await me.calls.write("followThread", { roomId, seq, follow: me.random.chance(0.7) });
  },

  async "read-thread"(me, roomId) {
    const threadRootSeq = await recentThread(me, roomId);
    if (threadRootSeq === undefined) return;
    const replies = await me.calls.thread(roomId, threadRootSeq);
    if (replies.length === 0) return;
    await me.calls.write("markRead", { roomId, threadRootSeq, seq: me.random.pick(replies).seq });
  },

  /** Mostly a small one; now and then one of several pieces. */
  async "send-file"(me, roomId) {
    const { calls, random } = me;
    if (!maySend(me)) return;
    const pieces = random.chance(0.15) ? random.between(1, 6) : 0;
    const size = pieces * LIMITS.fileChunkBytesMax + random.between(1, 2_000);
    const bytes = new Uint8Array(size).fill(random.int(256));
    bytes.set(random.bytes(Math.min(16, size)));
    await calls.sendFile(roomId, random.chance(0.5) ? "" : me.text("shows"), bytes);
  },

  async "read-file"({ calls, random, client }, roomId) {
    const messages = await calls.history(roomId, false, { limit: 30 });
    const files = messages.flatMap(({ attachments }) => attachments);
    if (files.length > 0) await calls.download(random.pick(files));
    const own = messages.find((one) => one.authorId === client.accountId && one.attachments[0]);
    if (own && random.chance(0.5)) await calls.write("delete", { roomId, seqs: [own.seq] });
  },
} satisfies Record<string, Activity>;
