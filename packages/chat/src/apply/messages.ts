// Messages: sending, deleting, read positions. Send is the hot path: it touches one message row, and
// in memory one room.
import {
  type DeleteCommand,
  DeleteResponse,
  type EditCommand,
  EditResponse,
  encode,
  LIMITS,
  lengthDelimitedField,
  type MarkReadCommand,
  MarkReadResponse,
  MentionList,
  Message,
  ParleyError,
  RoomRole,
  type SendCommand,
} from "@parley/protocol";
import { contentHash } from "../hash.ts";
import { historyFloor } from "../hidden.ts";
import type { MessageRow } from "../message-rows.ts";
import type { AccountRow, SenderRow } from "../rows.ts";
import { EDITS_FORGOTTEN_SINCE } from "../state-version.ts";
import {
  authorName,
  messageChangedEvent,
  messageEvent,
  messageView,
  peerIdOf,
  readMarkerEvent,
} from "../views.ts";
import { blockedProblem } from "./blocks.ts";
import { type ApplyContext, type Result, refuse } from "./context.ts";
import { attachmentsOf, filesToGive } from "./files.ts";
import { isDirect, membershipOf, messageSeenBy } from "./membership.ts";
import { addMentions, correctCounts, mentionsOf } from "./mentions.ts";
import { mutedProblem } from "./muting.ts";
import { followByReply, markThreadRead, threadRoot, withoutReplies, withReply } from "./threads.ts";

function sendContentHash(context: ApplyContext, command: SendCommand): number {
  const { roomId, body, replyToSeq, threadRootSeq } = command;
  // As it was before there were threads, for what is in none.
  const thread = threadRootSeq === 0 ? [] : [threadRootSeq];
  const { clientFileIds } = command;
  return contentHash(context.state.hasher, [roomId, body, replyToSeq, ...thread, ...clientFileIds]);
}

function sendResponse(message: Uint8Array): Uint8Array {
  return lengthDelimitedField(1, message);
}

/**
 * The first result of a send that is there already (P2), also after the message was deleted; refused
 * when the id stood for other content; undefined when it is new.
 */
export function repeatedSend(
  context: ApplyContext,
  accountId: number,
  command: SendCommand,
): Result | undefined {
  const { state } = context;
  const row = state.messages.byClientId(accountId, command.clientMessageId);
  if (row === undefined) return undefined;
  if (row.contentHash !== sendContentHash(context, command)) {
    return refuse("ID_REUSED", "The message's id was used for another message.");
  }
  return sendResponse(encode(Message, ownMessage(context, row)));
}

/** What a retry shows its author: the message as it is now. */
function ownMessage(context: ApplyContext, row: MessageRow): Message {
  const known = isSeenByAuthor(context, row) ? row : withoutOthers(row);
  return messageView(known, authorName(context.state.account(row.authorId)));
}

function isSeenByAuthor({ state }: ApplyContext, { roomId, authorId, seq }: MessageRow): boolean {
  const [room, member] = [state.liveRoom(roomId), state.member(roomId, authorId)];
  return room !== undefined && member !== undefined && seq > historyFloor(room, member);
}

/** What its author knows of it without seeing it: not what others have made of it since. */
function withoutOthers(row: MessageRow): MessageRow {
  return { ...row, changedRevision: 0, reactions: null, pinnedRevision: 0, thread: null };
}

/** P2, P3: once, the next number of its room, after its predecessor. */
export function send(context: ApplyContext, account: AccountRow, command: SendCommand): Result {
  const { state, revision } = context;
  const found = membershipOf(context, command.roomId, account);
  if (found instanceof ParleyError) return found;
  const { room } = found;
  if (isDirect(room) && state.liveAccount(peerIdOf(room, account.id)) === undefined) {
    return refuse("ACCOUNT_NOT_FOUND", "The other account of this conversation was deleted.", {
      subject: "peer",
    });
  }
  const problem = mutedProblem(context, found.member) ?? blockedProblem(context, room, account);
  if (problem !== undefined) return problem;
  if (command.replyToSeq > room.lastSeq) {
    return refuse("MESSAGE_NOT_FOUND", "The message that this one answers does not exist.");
  }
  const after = command.afterClientMessageId;
  if (after !== "" && state.messages.ids.roomOf(account.id, after) !== room.id) {
    return refuse("PREDECESSOR_MISSING", "The message before this one has not arrived.");
  }
  const root =
    command.threadRootSeq === 0 ? undefined : threadRoot(context, found, command.threadRootSeq);
  if (root instanceof ParleyError) return root;
  const files = filesToGive(context, account, command.clientFileIds);
  if (files instanceof ParleyError) return files;
  const replies = root === undefined ? 0 : 1;
  const sentAtMs = context.dateMs;
  const { said, called } = mentionsOf(context, found, command);
  const sender: SenderRow = state.sender(room.id, account.id) ?? {
    stored: false,
    hashA: 0,
    hashB: 0,
    roomId: room.id,
    accountId: account.id,
    sentCount: 0,
    lastSeq: 0,
    replyCount: 0,
  };
  const row: MessageRow = {
    id: revision,
    roomId: room.id,
    seq: room.lastSeq + 1,
    authorId: account.id,
    clientMessageId: command.clientMessageId,
    body: command.body,
    sentAtMs,
    replyToSeq: command.replyToSeq,
    deleted: false,
    changedRevision: 0,
    contentHash: sendContentHash(context, command),
    authorSeq: sender.sentCount + 1,
    authorPrevSeq: sender.lastSeq,
    version: 0,
    editedAtMs: 0,
    reactions: null,
    pinnedRevision: 0,
    mentions: said === undefined ? null : MentionList.encode(said).finish(),
    threadRootSeq: command.threadRootSeq,
    threadSeq: root ? state.messages.lastInThread(room.id, root.seq).threadSeq + 1 : 0,
    authorThreadSeq: root ? state.messages.repliesOf(room.id, root.seq, account.id) + 1 : 0,
    repliesSoFar: room.replyCount + replies,
    authorRepliesSoFar: sender.replyCount + replies,
    thread: null,
    attachments: attachmentsOf(files),
  };
  state.messages.append(row);
  for (const file of files) state.files.give(file, room.id, row.id);
  addMentions(context, row, called);
  sender.sentCount = row.authorSeq;
  sender.lastSeq = row.seq;
  sender.replyCount = row.authorRepliesSoFar;
  state.changedSender(sender);
  room.lastSeq = row.seq;
  room.replyCount = row.repliesSoFar;
  room.lastSentAtMs = sentAtMs;
  context.roomActivity(room);
  const message = encode(Message, messageView(row, account.username));
  context.toRoom(room.id, messageEvent(revision, message));
  if (root !== undefined) {
    tellChanged(context, withReply(context, root, row));
    followByReply(context, found, root, row, called);
  }
  correctCounts(context, room, row);
  return sendResponse(message);
}

function tellChanged(context: ApplyContext, row: MessageRow): void {
  const author = authorName(context.state.account(row.authorId));
  const message = encode(Message, messageView(row, author));
  context.toReaders(row, messageChangedEvent(context.revision, message));
}

/**
 * One's own messages, or as an admin or owner of the room any that one sees; all of them or none. Also own ones of an earlier stay:
 * that shows nothing of others, and people must be able to take back what they wrote.
 */
export function deleteMessages(
  context: ApplyContext,
  account: AccountRow,
  command: DeleteCommand,
): Result {
  const { state, revision } = context;
  const found = membershipOf(context, command.roomId, account);
  if (found instanceof ParleyError) return found;
  const { room, member } = found;
  const rows: MessageRow[] = [];
  for (const seq of new Set(command.seqs)) {
    const row = state.messages.bySeq(room.id, seq);
    const isOwn = row?.authorId === account.id;
    if (row === undefined || (!isOwn && seq <= historyFloor(room, member))) {
      return refuse("MESSAGE_NOT_FOUND", `There is no message ${seq}.`);
    }
    if (!isOwn && member.role < RoomRole.ROOM_ROLE_ADMIN) {
      return refuse("PERMISSION_DENIED", `Message ${seq} is not yours.`);
    }
    if (!row.deleted) rows.push(row);
  }
  const changed = new Map<number, MessageRow>();
  for (const row of rows) {
    const after: MessageRow = {
      ...row,
      body: "",
      deleted: true,
      changedRevision: revision,
      reactions: null,
      pinnedRevision: 0,
      attachments: null,
    };
    state.messages.replace(row, after);
    if (row.reactions !== null) state.reactions.drop(row.id);
    if (row.attachments !== null) state.files.dropOfMessage(room.id, row.id);
    changed.set(row.seq, after);
  }
  for (const [rootSeq, seqs] of repliesByThread(rows)) {
    // A tombstone never changes: whoever is told of one takes it out of what they count as unread. So what one says of its thread is
    // how that was when it was deleted.
    const root = changed.get(rootSeq) ?? state.messages.bySeq(room.id, rootSeq);
    const wasDeleted = root?.deleted === true && !changed.has(rootSeq);
    if (root !== undefined && !wasDeleted) {
      changed.set(rootSeq, withoutReplies(context, root, seqs));
    }
  }
  // A message that was deleted and lost replies is told of once: a revision has one state of it.
  const inOrder = [...changed.values()].sort((x, y) => x.seq - y.seq);
  for (const row of inOrder) tellChanged(context, row);
  for (const row of rows) correctCounts(context, room, row);
  if (rows.length > 0) context.roomActivity(room);
  return DeleteResponse.encode({ deletedCount: rows.length, revision }).finish();
}

function repliesByThread(rows: readonly MessageRow[]): Map<number, number[]> {
  const threads = new Map<number, number[]>();
  for (const { threadRootSeq, seq } of rows) {
    if (threadRootSeq === 0) continue;
    const seqs = threads.get(threadRootSeq);
    if (seqs === undefined) threads.set(threadRootSeq, [seq]);
    else seqs.push(seq);
  }
  return threads;
}

/** One's own message, as it was last seen. */
export function editMessage(
  context: ApplyContext,
  account: AccountRow,
  command: EditCommand,
): Result {
  const { state, revision, dateMs } = context;
  const found = membershipOf(context, command.roomId, account);
  if (found instanceof ParleyError) return found;
  const { room } = found;
  const problem = mutedProblem(context, found.member) ?? blockedProblem(context, room, account);
  if (problem !== undefined) return problem;
  const row = messageSeenBy(context, found, command.seq);
  if (row === undefined || row.deleted) {
    return refuse("MESSAGE_NOT_FOUND", `There is no message ${command.seq} any more.`);
  }
  if (row.authorId !== account.id) {
    return refuse("PERMISSION_DENIED", `Message ${command.seq} is not yours.`);
  }
  if (row.version !== command.expectedVersion) {
    return refuse("VERSION_CONFLICT", "The message was edited meanwhile; look at it again.");
  }
  const after: MessageRow = {
    ...row,
    body: command.body,
    changedRevision: revision,
    version: row.version + 1,
    editedAtMs: dateMs,
  };
  state.messages.replace(row, after);
  const message = messageView(after, account.username);
  context.toReaders(after, messageChangedEvent(revision, encode(Message, message)));
  context.roomActivity(room);
  return EditResponse.encode({ message, revision }).finish();
}

/** Of an edit's answer, what is remembered. */
export function rememberedEdit({ state }: ApplyContext, response: Uint8Array): Uint8Array {
  if (state.stateVersion < EDITS_FORGOTTEN_SINCE) return response;
  const { revision } = EditResponse.decode(response);
  return EditResponse.encode({ message: undefined, revision }).finish();
}

/** The first result of an edit (P2), from what is remembered of it. */
export function repeatedEdit(
  context: ApplyContext,
  { roomId, seq }: EditCommand,
  remembered: Uint8Array,
): Uint8Array {
  const response = EditResponse.decode(remembered);
  const row = context.state.messages.bySeq(roomId, seq);
  if (response.message !== undefined || row === undefined) return remembered;
  return EditResponse.encode({ ...response, message: ownMessage(context, row) }).finish();
}

/** The read position is a maximum and at most the newest message, so a repeat is harmless. */
export function markRead(
  context: ApplyContext,
  account: AccountRow,
  command: MarkReadCommand,
): Result {
  const { state, revision } = context;
  const found = membershipOf(context, command.roomId, account);
  if (found instanceof ParleyError) return found;
  const { room, member } = found;
  if (command.threadRootSeq > 0) return markThreadRead(context, found, command);
  const seq = Math.min(command.seq, room.lastSeq);
  if (seq > member.readSeq) {
    member.readSeq = seq;
    member.readRevision = revision;
    state.changedMember(member);
    context.toMember(member, readMarkerEvent(revision, room.id, seq, state.unread(room, member)));
    if (!account.readsHidden && room.memberCount <= LIMITS.receiptMembersMax) {
      context.changes.push({ kind: "read", roomId: room.id, accountId: account.id, seq });
    }
  }
  return MarkReadResponse.encode({ readSeq: member.readSeq, revision }).finish();
}
