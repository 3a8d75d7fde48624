// Messages, files and channels, as Slack's clients read them. Go's client needs the exact types.
import { cachedTeam } from "@parley/chat";
import type { Post } from "@parley/chat/apps";
import { type Attachment, type Message, type Room, RoomVisibility } from "@parley/protocol";
import { nameOfEmoji } from "@parley/slack";
import type { ConversationsInfoResponse, FilesInfoResponse } from "@slack/web-api";
import mime from "mime";
import { type Bot, channelOf } from "./call.ts";
import { type Source, storedSource } from "./content.ts";
import type { Shape } from "./declare.ts";
import { channelTypeOf, idOf, TEAM_ID, tsOf } from "./ids.ts";
import { markupOf } from "./markup.ts";

export const secondsOf = (atMs: number): number => Math.floor(atMs / 1_000);

export function messageOf(bot: Bot, { message, source, root, rooms }: Post) {
  const { fileIds = [], ...written }: Source =
    storedSource(source) ?? markupOf(bot, message, rooms);
  const { attachments, thread, reactions, authorId } = message;
  const threadRoot = root ?? (thread && message);
  return {
    type: "message",
    ts: tsOf(message),
    team: TEAM_ID,
    ...authorOf(bot, authorId),
    ...written,
    thread_ts: threadRoot && tsOf(threadRoot),
    reply_count: thread?.replyCount,
    reply_users: thread?.participantIds.map((id) => idOf("U", id)),
    edited:
      message.version === 0
        ? undefined
        : { user: idOf("U", authorId), ts: `${secondsOf(message.editedAtMs)}.000000` },
    reactions: orNone(reactions)?.map(({ emoji, count, accountIds }) => ({
      name: nameOfEmoji(emoji),
      count,
      users: accountIds.map((id) => idOf("U", id)),
    })),
    subtype: orNone(attachments) && "file_share",
    files: orNone(attachments)?.map((file, at) => fileOf(bot, message, file, fileIds[at])),
  };
}

function orNone<T>(list: readonly T[]): readonly T[] | undefined {
  return list.length === 0 ? undefined : list;
}

/** Bolt knows its own messages by these, and would answer itself without them. */
export function authorOf({ bots }: Bot, accountId: number) {
  const user = idOf("U", accountId);
  if (!bots.accessCache.account(accountId)?.bot) return { user };
  return { user, bot_id: idOf("B", accountId), app_id: idOf("A", accountId) };
}

export function teamNameOf({ bots }: Bot): string {
  return cachedTeam(bots.accessCache).name || "Parley";
}

export function permalinkOf({ origin }: Bot, { roomId, seq, threadRootSeq }: Message): string {
  return `${origin}/r/${roomId}/${seq}${threadRootSeq === 0 ? "" : `?thread=${threadRootSeq}`}`;
}

export function fileOf(bot: Bot, message: Message, file: Attachment, uploadId?: string) {
  const { fileId, name, size } = file;
  const url = `${bot.origin}/slack/files/${fileId}/${encodeURIComponent(name)}`;
  return {
    id: uploadId ?? idOf("F", fileId),
    name,
    title: name,
    size,
    mode: "hosted",
    is_external: false,
    mimetype: mime.getType(name) ?? "application/octet-stream",
    timestamp: secondsOf(message.sentAtMs),
    filetype: /\.(\w+)$/.exec(name)?.[1]?.toLowerCase() ?? "",
    created: secondsOf(message.sentAtMs),
    user: idOf("U", message.authorId),
    url_private: url,
    url_private_download: url,
    permalink: permalinkOf(bot, message),
  } satisfies Shape<FilesInfoResponse["file"]>;
}

export function conversationOf(bot: Bot, room: Room) {
  const type = channelTypeOf(bot.bots.accessCache, room.id);
  const words = { value: room.topic, creator: "", last_set: 0 };
  return {
    id: channelOf(bot, room.id),
    name: room.name,
    name_normalized: room.name,
    created: secondsOf(room.createdAtMs),
    is_channel: type === "channel" || type === "group",
    is_im: type === "im",
    is_mpim: type === "mpim",
    is_private: room.visibility !== RoomVisibility.ROOM_VISIBILITY_PUBLIC,
    is_member: room.role !== 0,
    is_archived: room.archived === true,
    is_group: false,
    is_general: room.isDefault === true,
    is_shared: false,
    is_ext_shared: false,
    is_org_shared: false,
    previous_names: room.former?.names.map(({ name }) => name) ?? [],
    num_members: room.memberCount,
    topic: words,
    purpose: words,
    user: type === "im" && room.peer ? idOf("U", room.peer.id) : undefined,
  } satisfies Shape<ConversationsInfoResponse["channel"] & { user: string }>;
}
