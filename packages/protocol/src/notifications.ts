// The one rule for which messages somebody is told of, whether by an open client or by a server.
import type { Message } from "./generated/messages.ts";

/** A member of the message's room, and what they have chosen. */
export interface Recipient {
  readonly accountId: number;
  /** Otherwise they want only mentions and direct messages. */
  readonly wantsAll: boolean;
  readonly isDirect: boolean;
  readonly isMuted: boolean;
  /** Asked only if the answer matters, since a server must look it up. */
  readonly followsThread: () => boolean;
}

/**
 * A mention by name always counts. Otherwise a muted room needs a mention of the whole room, and a
 * reply needs its thread to be followed. Callers add what only they know, such as what was read.
 */
export function isNotable(message: Message, recipient: Recipient): boolean {
  const { accountId, wantsAll, isDirect, isMuted } = recipient;
  if (message.authorId === accountId) return false;
  if (message.mentions.includes(accountId)) return true;
  const isWanted = message.mentionsRoom || (!isMuted && (wantsAll || isDirect));
  return isWanted && (message.threadRootSeq === 0 || recipient.followsThread());
}
