import { catalogue } from "../../text/catalogue.ts";
import { english as shared } from "../../text/texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "room.notifications": "Notifications",
  "room.notificationsMuted": "Notifications: muted",
  "sidebar.quiet": "Do not disturb",
  "sidebar.quietUntil": "Do not disturb until {when}",
  "sidebar.quietEnd": "Turn off",
});
