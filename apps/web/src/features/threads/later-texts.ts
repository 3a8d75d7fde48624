import { catalogue } from "../../text/catalogue.ts";
import { english as firstScreen } from "./texts.ts";

export const { english, t } = catalogue({
  ...firstScreen,
  "thread.over": "The original message was deleted, so this thread is closed.",
  "thread.label": "Thread in {room}",
  "thread.title": "Thread",
  "thread.followHint": "Keep track of new replies",
  "thread.follow": "Follow",
  "thread.following": "Following",
});
