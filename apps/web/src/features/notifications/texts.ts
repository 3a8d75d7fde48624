import { catalogue } from "../../text/catalogue.ts";
import { english as shared } from "../../text/texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "title.counted": "({count}) {title}",
  "title.place": "{place} · Parley",
  "title.activity": "Activity",
  "title.threads": "Threads",
  "title.catchUp": "Catch up",
  "title.later": "Later",
  "title.direct": "Direct messages",
  "room.notifications": "Notifications",
  "room.notificationsMuted": "Notifications: muted",
  "sidebar.quiet": "Do not disturb",
  "sidebar.quietUntil": "Do not disturb until {when}",
  "sidebar.quietEnd": "Turn off",
});
