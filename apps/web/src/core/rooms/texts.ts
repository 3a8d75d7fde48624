import { catalogue } from "../../text/catalogue.ts";
import { english as shared } from "../../text/texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "room.unmute": "Unmute this room",
  "room.muteDirect": "Mute this conversation",
  "room.unmuteDirect": "Unmute this conversation",
  "room.notJoined": "Not joined",
  "sidebar.starOn": "Remove from starred",
  "sidebar.starOff": "Add to starred",
});
