import { catalogue } from "../../text/catalogue.ts";
import { english as shared } from "../../text/texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "room.unmute": "Unmute this room",
  "room.notJoined": "Not joined",
  "sidebar.starOn": "Remove from starred",
  "sidebar.starOff": "Add to starred",
});
