import { catalogue } from "../../text/catalogue.ts";
import { english as shared } from "../../text/texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "sidebar.label": "Rooms and people",
  "sidebar.home": "Home",
  "sidebar.directTab": "Direct",
  "sidebar.skip": "Skip to content",
  "sidebar.options": "Sidebar options",
  "sidebar.forYou": "For you",
  "sidebar.starred": "Starred",
  "sidebar.rooms": "Rooms",
  "sidebar.newRoom": "New room",
  "sidebar.direct": "Direct messages",
  "sidebar.account": "Account",
  "sidebar.accountHint": "Account settings",
  "sidebar.muted": "Muted",
  "sidebar.mutedWord": "muted",
  "sidebar.markedWord": "marked unread",
  "sidebar.mentionsOf": { one: "mention", other: "mentions" },
  "sidebar.unreadOf": "unread",
  "sidebar.forYouOf": "for you",
  "sidebar.optionsOf": "Options for {room}",
  "sidebar.showQuiet": { one: "Show {count} quiet room", other: "Show {count} quiet rooms" },
  "sidebar.draft": "Draft",
  "sidebar.newMessage": "New conversation",
});
