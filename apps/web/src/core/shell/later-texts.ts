import { catalogue } from "../../text/catalogue.ts";
import { english as firstScreen } from "./texts.ts";

export const { english, t, rich } = catalogue({
  ...firstScreen,
  "welcome.loading": "Loading your rooms…",
  "welcome.missing": "You're not in that room. It may be private or deleted.",
  "welcome.hello": "Welcome, {name}",
  "welcome.first": "Everyone can join #{room}.",
  "welcome.others": "Or join one of these:",
  "welcome.open": "Open #{room}",
  "welcome.choose": "Pick a room from the sidebar, or press {keys} to jump to one.",
  "welcome.newRoom": "New room",
  "welcome.guest": "You're a guest here. Your rooms appear once someone adds you.",
  "welcome.find": "Find rooms and people",
});
