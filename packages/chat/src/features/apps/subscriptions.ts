// Which app gets which event. A manifest names its subscriptions as Slack does.
import { MentionList } from "@parley/protocol";
import { isDirect, isPublic } from "../../state/access.ts";
import type { ChatState } from "../../state/state.ts";
import type { MessageRow, RoomRow } from "../../state/tables.ts";
import { STATE_VERSION_0_4_0 } from "../../state-version.ts";
import { manifestOf } from "./manifests.ts";

/** A bot without a manifest gets these. Those of messages are named by the room's kind. */
const OF_ALL = {
  sent: "",
  edited: "",
  deleted: "",
  reacted: "reaction_added",
  unreacted: "reaction_removed",
  joined: "member_joined_channel",
};
/** These are about a public room or about no room, so the bot need not be a member. */
const OF_TEAM = {
  roomCreated: "channel_created",
  roomRenamed: "channel_rename",
  roomArchived: "channel_archive",
  roomUnarchived: "channel_unarchive",
  roomDeleted: "channel_deleted",
  personCreated: "team_join",
};
const NAMES = { ...OF_ALL, ...OF_TEAM, left: "member_left_channel" };

export type AppEventKind = keyof typeof NAMES;

export function isOfTeam(kind: AppEventKind): boolean {
  return kind in OF_TEAM;
}

export function subscriptionOf(kind: AppEventKind): string {
  return NAMES[kind];
}

/** The `part` of each row that the bot's app gets for it. */
export function partsFor(
  state: ChatState,
  botId: number,
  kind: AppEventKind,
  roomId: number,
  message: MessageRow | undefined,
): number[] {
  if (!isOfTeam(kind) && state.member(roomId, botId) === undefined) return [];
  const [room, events] = [state.room(roomId), manifestOf(state, botId)?.events];
  const wants = (name: string) => events?.includes(name) ?? kind in OF_ALL;
  const name = NAMES[kind] || (room ? messagesIn(room) : "");
  // In a conversation of two, every message is meant for the bot.
  const isMention = kind === "sent" && name !== "message.im" && mentions(state, message, botId);
  if (!isMention) return wants(name) ? [0] : [];
  return [...(wants(name) ? [1] : []), ...(wants("app_mention") ? [2] : [])];
}

function messagesIn(room: RoomRow): string {
  if (isDirect(room)) return room.memberCount > 2 ? "message.mpim" : "message.im";
  return isPublic(room) ? "message.channels" : "message.groups";
}

function mentions(state: ChatState, message: MessageRow | undefined, botId: number): boolean {
  if (state.stateVersion < STATE_VERSION_0_4_0 || !message?.mentions) return false;
  return MentionList.decode(message.mentions).accountIds.includes(botId);
}
