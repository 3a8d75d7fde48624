import { catalogue } from "../../../text/catalogue.ts";
import { english as shared } from "../../../text/texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "keys.list": "Show shortcuts",

  "keys.title": "Keyboard shortcuts",
  "keys.send": "Send",
  "keys.newLine": "New line",
  "keys.editLast": "Edit your last message (when the box is empty)",
  "keys.pageKeys": "Page Up / Page Down",
  "keys.page": "Scroll the messages while you write",
  "keys.inMessages": "In the list of messages",
  "keys.messages": "Move between messages, then Tab for actions",
  "keys.thread": "Reply in thread",
  "keys.react": "Add a reaction",
  "keys.quote": "Reply with a quote",
  "keys.edit": "Edit your message",
  "keys.save": "Save for later",
  "keys.forward": "Forward",
  "keys.markUnread": "Mark as unread",
  "keys.delete": "Delete",
  "keys.leave": "Cancel or close. Otherwise, mark this room as read",
  "keys.neighbour": "Previous or next room",
  "keys.unread": "Next unread room, those for you first",
  "keys.lastRoom": "Back to the last room",
  "keys.allRead": "Mark all as read",
  "keys.regions": "Next part of the page",
  "keys.rowMenu": "Options of a room in the sidebar",
  "keys.bold": "Bold",
  "keys.italic": "Italic",
  "keys.strike": "Strikethrough",
});
