import { catalogue } from "../../text/catalogue.ts";
import { english as shared } from "../../text/texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "sidebar.label": "Rooms and people",
  "sidebar.home": "Home",
  "sidebar.directTab": "Direct",
  "sidebar.starred": "Starred",
  "sidebar.rooms": "Rooms",
  "sidebar.newRoom": "New room",
  "sidebar.markAllRead": "Mark all as read",
  "sidebar.direct": "Direct messages",
  "sidebar.account": "Account",
  "sidebar.accountHint": "Account settings",
  "sidebar.signOut": "Sign out",
  "sidebar.muted": "Muted",
  "sidebar.mutedWord": "muted",
  "sidebar.markedWord": "marked unread",
  "sidebar.mentionsOf": { one: "mention", other: "mentions" },
  "sidebar.unreadOf": "unread",
  "sidebar.star": "Star {room}",
  "sidebar.draft": "Draft",
  "sidebar.newMessage": "New conversation",
});
