import {
  type ActivityItem,
  type Inbox,
  ObservableValue,
  SeenMessages,
} from "@parley/client/browser";
import { perChat } from "./per-chat.ts";

/** The single messages that the user has seen ahead of their read positions. */
export const seenOf = perChat(({ client, sync }) => new SeenMessages(client, sync));

/** The inbox's unread mentions, quotes and keywords. The inbox loads later, and fills this in. */
class Listed extends ObservableValue<readonly ActivityItem[]> {
  inbox: Inbox | undefined;
}
export const listedOf = perChat(() => new Listed([]));
