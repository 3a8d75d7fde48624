import { catalogue } from "../../text/catalogue.ts";
import { english as firstScreen } from "./texts.ts";

export const { english, t, rich } = catalogue({
  ...firstScreen,
  "sidebar.deleted": "Message deleted",
  "sidebar.lastWords": "{name}: {words}",
});
