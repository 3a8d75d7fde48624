import { catalogue } from "../../text/catalogue.ts";
import { english as shared } from "../../text/texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "later.badTime": "Choose a time in the next 365 days.",
  "later.badText": "Enter what to remind you of.",
  "later.longText": "That's too long. A reminder can have up to {limit} bytes.",
  "later.limit": "You can have up to {limit} reminders and scheduled messages. Remove one first.",
});
