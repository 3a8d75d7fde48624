import { catalogue } from "../../text/catalogue.ts";
import { english as shared } from "../../text/texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "person.guest": "Guest",
  "person.bot": "Bot",
  "presence.deactivated": "deactivated",
});
