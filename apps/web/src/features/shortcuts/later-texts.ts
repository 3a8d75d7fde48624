import { catalogue } from "../../text/catalogue.ts";
import { english as firstScreen } from "./texts.ts";

export const { english, t, rich } = catalogue({
  ...firstScreen,
  "keys.title": "Keyboard shortcuts",
  "keys.send": "Send",
  "keys.newLine": "New line",
  "keys.editLast": "Edit your last message (when the box is empty)",
  "keys.inMessages": "{keys} in messages",
  "keys.messages": "Move between messages, then Tab for actions",
  "keys.leave": "Cancel an edit, or close a thread or dialog",
  "keys.neighbour": "Previous or next room",
  "keys.bold": "Bold",
  "keys.italic": "Italic",
  "keys.strike": "Strikethrough",
});
