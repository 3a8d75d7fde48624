import { catalogue } from "../../../text/catalogue.ts";
import { english as shared } from "../../../text/texts.ts";

export const { english, t, unfilled } = catalogue({
  ...shared,
  "saved.mark": "Saved",

  "saved.limit": "You can save up to {limit} messages. Remove one first.",
  "saved.title": "Saved messages",
  "saved.add": "Save for later",
  "saved.remove": "Remove from saved",
  "saved.more": "Show older",
  "command.savedList": "Show saved messages",
});
