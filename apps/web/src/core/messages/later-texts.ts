import { catalogue, type PlainKeyOf } from "../../text/catalogue.ts";
import { english as firstScreen } from "./texts.ts";

export const { english, t } = catalogue({
  ...firstScreen,
  "app.delete": "Delete",

  "message.copyText": "Copy text",
  "message.copyLink": "Copy link",
  "message.edit": "Edit",
  "message.markUnread": "Mark unread",
  "message.select": "Select",
  "message.notDeleted": "Couldn't delete: {why}",
  "message.reactors": "See who reacted",
  "message.moreReactors": "and {count} more",
  "message.confirmDelete": "Delete this message for everyone?",
  "message.emoji": "Add reaction",

  "selection.label": "Selected messages",
  "selection.confirm": {
    one: "Delete this message for everyone?",
    other: "Delete these {count} messages for everyone?",
  },
  "selection.hint": "Select messages. Shift-click to select a range.",
  "selection.count": "{count} selected",
  "selection.countMost": "{count} selected (the maximum)",
  "selection.done": "Done",

  "visit.viewing": "You're viewing #{room}",
  "visit.join": "Join room",

  "search.elsewhere": "a room you're not in",
});

export type PlainKey = PlainKeyOf<typeof english>;
