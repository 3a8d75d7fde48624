// What a node's chat file holds when the world ends, for the checkers: straight from the tables,
// and pieced together from what was written one by one, not from what the chat keeps of it to show
// at once.
import { createHash } from "node:crypto";
import type { DatabaseSync } from "node:sqlite";
import { unreadAtSignIn } from "@parley/chat/messages";
import type { ChatReader } from "@parley/chat/reader";
import {
  type Attachment,
  MentionList,
  type Message,
  Poll,
  type Reaction,
  type ThreadSummary,
} from "@parley/protocol";
import { unreadText } from "./checkers/messages/unread-counts.ts";
import type { FinalContent, FinalFile, FinalUnread, Wanted } from "./observer.ts";

/** `reader`: the chat's own, whose answers are shown beside what is counted here. */
export function finalContent(
  db: DatabaseSync,
  reader: ChatReader,
  objects?: ReadonlyMap<string, Uint8Array>,
): FinalContent {
  const rooms = messagesOf(db);
  return {
    rooms,
    files: filesOf(db, objects),
    memberships: membershipsOf(db),
    unread: unreadOf(db, reader, rooms),
  };
}

/** By room, in the order of their numbers. */
function messagesOf(db: DatabaseSync): Map<number, Message[]> {
  const rooms = new Map<number, Message[]>();
  const reactions = reactionsOf(db);
  const threads = threadsOf(db);
  const attachments = attachmentsOf(db);
  const rows = db
    .prepare(
      `SELECT id, room_id, seq, author_id, client_message_id, body, sent_at_ms, reply_to_seq, deleted,
       version, edited_at_ms, pinned_revision, thread_root_seq, mentions, exact, poll
       FROM messages ORDER BY room_id, seq`,
    )
    .all();
  for (const row of rows) {
    const id = Number(row.id);
    const roomId = Number(row.room_id);
    // What a message says, also of those for whom it does not count.
    const said = MentionList.decode((row.mentions as Uint8Array | null) ?? new Uint8Array(0));
    append(rooms, roomId, {
      id,
      roomId,
      seq: Number(row.seq),
      authorId: Number(row.author_id),
      clientMessageId: String(row.client_message_id),
      body: String(row.body),
      exact: row.exact === 1 || undefined,
      poll: row.poll === null ? undefined : Poll.decode(row.poll as Uint8Array),
      sentAtMs: Number(row.sent_at_ms),
      replyToSeq: Number(row.reply_to_seq),
      deleted: Number(row.deleted) !== 0,
      version: Number(row.version),
      editedAtMs: Number(row.edited_at_ms),
      pinned: Number(row.pinned_revision) !== 0,
      mentions: said.accountIds,
      mentionsRoom: said.room,
      reactions: reactions.get(id) ?? [],
      threadRootSeq: Number(row.thread_root_seq),
      thread: threads.get(`${row.room_id}:${row.seq}`),
      attachments: attachments.get(id) ?? [],
      // Not the message's own: the first follows the account, the second its changes.
      author: "",
      revision: 0,
    });
  }
  return rooms;
}

/** For whom each message counts as a mention, 0 for everybody. */
function mentionsOf(db: DatabaseSync): Map<number, number[]> {
  const messages = new Map<number, number[]>();
  for (const row of db.prepare("SELECT message_id, account_id FROM mentions").all()) {
    append(messages, Number(row.message_id), Number(row.account_id));
  }
  return messages;
}

/** By message. */
function reactionsOf(db: DatabaseSync): Map<number, Reaction[]> {
  const messages = new Map<number, Reaction[]>();
  const rows = db.prepare("SELECT message_id, emoji, account_id FROM reactions ORDER BY id").all();
  for (const row of rows) {
    const messageId = Number(row.message_id);
    const emoji = String(row.emoji);
    let reaction = messages.get(messageId)?.find((one) => one.emoji === emoji);
    if (reaction === undefined) {
      reaction = { emoji, count: 0, accountIds: [] };
      append(messages, messageId, reaction);
    }
    reaction.count += 1;
    reaction.accountIds.push(Number(row.account_id));
  }
  return messages;
}

/** What is said of the replies to a message, by its room and number. */
function threadsOf(db: DatabaseSync): Map<string, ThreadSummary> {
  const threads = new Map<string, ThreadSummary>();
  const rows = db
    .prepare(
      `SELECT room_id, thread_root_seq, seq, author_id, sent_at_ms, deleted FROM messages
       WHERE thread_root_seq > 0 ORDER BY room_id, seq`,
    )
    .all();
  for (const row of rows) {
    const key = `${row.room_id}:${row.thread_root_seq}`;
    let thread = threads.get(key);
    if (thread === undefined) {
      thread = { replyCount: 0, lastReplySeq: 0, lastReplyAtMs: 0, participantIds: [] };
      threads.set(key, thread);
    }
    const { participantIds } = thread;
    const authorId = Number(row.author_id);
    const isShown = participantIds.includes(authorId) || participantIds.length >= 3;
    if (!isShown) participantIds.push(authorId);
    if (Number(row.deleted) !== 0) continue;
    thread.replyCount += 1;
    thread.lastReplySeq = Number(row.seq);
    thread.lastReplyAtMs = Number(row.sent_at_ms);
  }
  return threads;
}

/** By message. */
function attachmentsOf(db: DatabaseSync): Map<number, Attachment[]> {
  const messages = new Map<number, Attachment[]>();
  const rows = db
    .prepare(
      `SELECT id, name, size, sha256, message_id, ifnull(length(preview), 0) AS preview_size FROM files
       WHERE message_id > 0 AND dropped = 0 ORDER BY id`,
    )
    .all();
  for (const row of rows) {
    append(messages, Number(row.message_id), {
      fileId: Number(row.id),
      name: String(row.name),
      size: Number(row.size),
      sha256: row.sha256 as Uint8Array,
      previewSize: Number(row.preview_size),
    });
  }
  return messages;
}

/** Files of messages, from their pieces. */
function filesOf(
  db: DatabaseSync,
  objects?: ReadonlyMap<string, Uint8Array>,
): Map<number, FinalFile> {
  const files = new Map<number, FinalFile>();
  const pieces = db.prepare("SELECT data FROM file_chunks WHERE file_id = ? ORDER BY at");
  const names = db.prepare(
    `SELECT folder || '/' || file_id || '/' || at || '-' || lower(hex(sha256)) AS name
     FROM file_pieces JOIN bucket_files USING (file_id) WHERE file_id = ? ORDER BY at`,
  );
  const rows = db
    .prepare("SELECT id, sha256 FROM files WHERE message_id > 0 AND dropped = 0")
    .all();
  for (const row of rows) {
    const fileId = Number(row.id);
    const hash = createHash("sha256");
    for (const { data } of pieces.all(fileId)) hash.update(data as Uint8Array);
    for (const { name } of names.all(fileId)) hash.update(objects?.get(String(name)) ?? "");
    files.set(fileId, { sha256: row.sha256 as Uint8Array, actual: hash.digest() });
  }
  return files;
}

/** The rooms of each account, and what it wants of them. */
function membershipsOf(db: DatabaseSync): Map<number, Map<number, Wanted>> {
  const accounts = new Map<number, Map<number, Wanted>>();
  const rows = db
    .prepare(
      `SELECT members.account_id, members.room_id, members.starred, members.muted, members.marked_seq
       FROM members JOIN rooms ON rooms.id = members.room_id
       WHERE members.role > 0 AND rooms.deleted = 0`,
    )
    .all();
  for (const row of rows) {
    ofAccount(accounts, Number(row.account_id)).set(Number(row.room_id), {
      starred: Number(row.starred) !== 0,
      muted: Number(row.muted) !== 0,
      markedSeq: Number(row.marked_seq),
    });
  }
  return accounts;
}

/**
 * What is unread, of each account in each of its rooms: gone through `rooms` message by message,
 * and as the reader says.
 */
function unreadOf(
  db: DatabaseSync,
  reader: ChatReader,
  rooms: ReadonlyMap<number, readonly Message[]>,
): Map<number, Map<number, FinalUnread>> {
  const accounts = new Map<number, Map<number, FinalUnread>>();
  const members = db
    .prepare(
      `SELECT m.account_id, m.room_id, m.read_seq, m.joined_revision FROM members m
       JOIN rooms r ON r.id = m.room_id JOIN accounts a ON a.id = m.account_id
       WHERE m.role > 0 AND r.deleted = 0 AND a.deleted = 0`,
    )
    .all();
  const mentions = mentionsOf(db);
  const follows = db.prepare(
    `SELECT thread_root_seq, read_seq FROM follows
     WHERE account_id = ? AND room_id = ? AND following = 1 AND changed_revision > ?`,
  );
  for (const member of members) {
    const accountId = Number(member.account_id);
    const roomId = Number(member.room_id);
    const readTo = new Map([[0, Number(member.read_seq)]]);
    for (const row of follows.all(accountId, roomId, Number(member.joined_revision))) {
      readTo.set(Number(row.thread_root_seq), Number(row.read_seq));
    }
    const unread = (rooms.get(roomId) ?? []).filter(
      ({ seq, authorId, deleted, threadRootSeq }) =>
        !deleted && authorId !== accountId && seq > (readTo.get(threadRootSeq) ?? seq),
    );
    const isMention = ({ id }: Message) =>
      mentions.get(id)?.some((called) => called === 0 || called === accountId) === true;
    const counted = unreadText(unread.length, unread.filter(isMention).length);
    ofAccount(accounts, accountId).set(roomId, { counted, told: "nothing" });
  }
  for (const [accountId, own] of accounts) {
    for (const room of reader.ask(unreadAtSignIn, { accountId }).rooms) {
      const counted = own.get(room.roomId)?.counted ?? "none such room";
      const told = unreadText(room.unreadCount, room.mentionCount);
      own.set(room.roomId, { counted, told });
    }
  }
  return accounts;
}

function append<K, V>(lists: Map<K, V[]>, key: K, value: V): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [value]);
  else list.push(value);
}

/** What is known of an account's rooms, by room. */
function ofAccount<V>(accounts: Map<number, Map<number, V>>, accountId: number): Map<number, V> {
  let rooms = accounts.get(accountId);
  if (rooms === undefined) {
    rooms = new Map();
    accounts.set(accountId, rooms);
  }
  return rooms;
}
