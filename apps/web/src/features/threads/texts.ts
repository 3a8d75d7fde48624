import { catalogue } from "../../text/catalogue.ts";
import { english as shared } from "../../text/texts.ts";

export const { english, t, rich } = catalogue({
  ...shared,
  "message.thread": "Thread",
  "message.replies": { one: "{count} reply · last {when}", other: "{count} replies · last {when}" },
  "message.newReplies": "{count} new",
  "room.closeThread": "Close thread",
  "room.threadNews": {
    one: "{count} new reply in a thread",
    other: "{count} new replies in a thread",
  },
});
