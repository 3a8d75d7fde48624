import { catalogue } from "../../text/catalogue.ts";
import { english as firstScreen } from "./texts.ts";

export const { english, t, rich } = catalogue({
  ...firstScreen,
  "sidebar.deleted": "Message deleted",
  "sidebar.lastWords": "{name}: {words}",
  "sidebar.noDirect": "No conversations here. Start one with +.",

  "sidebar.hideQuiet": "Hide quiet rooms",
  "sidebar.unhideQuiet": "Show quiet rooms",
  "sidebar.close": "Close conversation",
  "sidebar.closed": "Conversation closed.",

  "sidebar.markRead": "Mark as read",
  "sidebar.markAllRead": "Mark all as read",
  "sidebar.markedRead": "Marked {room} as read.",
  "sidebar.markedAllRead": {
    one: "Marked {count} room as read.",
    other: "Marked {count} rooms as read.",
  },
  "sidebar.undo": "Undo",
  "sidebar.allRead": "You're all caught up.",
  "sidebar.noOtherUnread": "No other unread rooms.",

  "sidebar.moreUnread": "More unread",
  "sidebar.moreMentions": { one: "{count} mention", other: "{count} mentions" },
  "sidebar.moreForYou": "{count} for you",
  "sidebar.above": "{what} above",
  "sidebar.below": "{what} below",
});
