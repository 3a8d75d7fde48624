// Rolling upgrades: which program may apply which command. Each version of the program knows the commands of all state
// versions up to its own. The version that the replicated state has reached is replicated itself, and rises only when every
// member knows the next one; until then no command that came later is put into the log. So no node ever
// meets an entry that it can't apply, and the program on a node may go back to the older one until the version has risen.
import type { Command } from "@parley/protocol";

export type Op = NonNullable<Command["op"]>;
export type OpName = Op["$case"];

/** The newest state version that this program knows. */
export const STATE_VERSION = 20;
/** What a new state has, and what a program knows that says nothing of it. */
export const STATE_VERSION_FIRST = 1;

/**
 * The version after the first: no state has one in between. From here on messages know whom they
 * mention, the owner says who may register, usernames that look alike are refused, and private
 * rooms hide from newcomers what was said before.
 */
export const FULL_CHAT_SINCE = 19;

/** The state's time is a date, which may be set back, and an age, which only grows, from this state version on. */
export const DATES_SINCE = 20;

/** Nobody can tell who has blocked them, or what was said in a room before they inherited it, from this state version on. */
export const DISCRETION_SINCE = 20;

/** How much all files together may take is set for the whole cluster from this state version on. */
export const FILE_QUOTA_SINCE = 20;

/** What a message said is not kept for the answers to retries of its edits from this state version on: it may be deleted long before. */
export const EDITS_FORGOTTEN_SINCE = 20;

/**
 * The version that a command carries; what is not listed carries the first. The numbers 2 to 18 all
 * mean 19. They must stay as they are: logs have them, and every program refuses a command that
 * carries another number than it would give it.
 */
const SINCE: { readonly [N in OpName]?: number } = {
  edit: 2,
  react: 3,
  pin: 4,
  setRegistration: 6,
  followThread: 7,
  createInvite: 8,
  revokeInvite: 8,
  createPasswordLink: 9,
  usePasswordLink: 9,
  block: 10,
  setRoomPreference: 11,
  setReadReceipts: 12,
  muteMember: 13,
  upload: 14,
  setFileQuota: FILE_QUOTA_SINCE,
};

/** The state must have at least this version for the operation; see SINCE for the numbers. */
export function versionOf(op: Op): number {
  if (op.$case === "send" && op.value.clientFileIds.length > 0) return 14;
  if (op.$case === "updateRoom" && op.value.clearTopic) return 18;
  if (op.$case === "updateRoom" && op.value.history !== 0) return 17;
  if (op.$case === "setRoomPreference" && op.value.markedSeq !== undefined) return 19;
  if (op.$case === "upload" && op.value.preview.length > 0) return 15;
  const isThread = op.$case === "send" || op.$case === "markRead";
  if (isThread && op.value.threadRootSeq > 0) return 7;
  if (op.$case === "send" && (op.value.mentionIds.length > 0 || op.value.mentionsRoom)) return 5;
  const isInvited = op.$case === "register" || op.$case === "joinRoom";
  if (isInvited && op.value.inviteHash.length > 0) return 8;
  if (op.$case === "register" && op.value.inviteOnlyByDefault) return 6;
  return SINCE[op.$case] ?? STATE_VERSION_FIRST;
}

/** The state version that an encoded command needs, without decoding it; 0 = it is no command. */
export function versionNeeded(command: Uint8Array): number {
  // The version stands first in every encoded command, and takes one byte.
  const version = command[0] === 0x08 ? (command[1] ?? 0) : 0;
  return version < 0x80 ? version : 0;
}
