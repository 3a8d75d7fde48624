import type { Room } from "@parley/client/browser";
import { hasMentionSign } from "@parley/protocol/text";
import type { Chat } from "../../chat/chat.ts";
import { withEmoji } from "../../ui/emoji/with-emoji.ts";

/** A message does not wait longer for the room's names. */
const WAIT_MS = 3_000;

/** What is sent for a typed text: with emoji for shortcodes, and usernames for display names. */
export async function bodyOf(chat: Chat, room: Room, typed: string): Promise<string> {
  const text = await withEmoji(typed);
  if (!hasMentionSign(text)) return text;
  const late = new Promise<string>((resolve) => setTimeout(resolve, WAIT_MS, text));
  const named = import("./names.ts").then(({ withNamesOf }) => withNamesOf(chat, room, text));
  return await Promise.race([named.catch(() => text), late]);
}
