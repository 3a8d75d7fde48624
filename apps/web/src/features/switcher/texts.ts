import { catalogue } from "../../text/catalogue.ts";
import { english as shared } from "../../text/texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "switcher.title": "Jump to",
  "switcher.field": "Room or person",
  "switcher.nothing": "No matches in your rooms",
  "switcher.find": "Search all rooms and people",
  "switcher.matches": "Matches",
  "keys.jump": "Jump to a room or person",
  "sidebar.jump": "Jump to…",
});
