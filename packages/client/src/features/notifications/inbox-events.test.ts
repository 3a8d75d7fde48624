import { ActivityItem, ActivityKind, Event, Message, messageOf } from "@parley/protocol";
import { expect, test } from "vitest";
import { outdatesInbox } from "./inbox-events.ts";
import { NO_PAGES } from "./inbox-pages.ts";

const unread = [ActivityKind.ACTIVITY_KIND_ROOM_MENTION, ActivityKind.ACTIVITY_KIND_KEYWORD].map(
  (kind, at) => messageOf(ActivityItem, { kind, roomId: 1, unreadCount: 1, unreadSeqs: [at + 1] }),
);

test.each<[string, boolean, Partial<Message>]>([
  ["a reaction to an unread @room", false, { seq: 1, mentionsRoom: true }],
  ["its edit", false, { seq: 1, mentionsRoom: true, version: 1 }],
  ["its deletion", true, { seq: 1, deleted: true }],
  ["an edit that removes a keyword", true, { seq: 2, version: 1, body: "all is well" }],
  ["an edit that adds one", true, { seq: 3, version: 1, body: "an outage" }],
  ["a reaction to one's own message", true, { seq: 3, authorId: 7 }],
])("P17: after %s, a badge asks again: %s", (_, expected, fields) => {
  const value = messageOf(Message, { roomId: 1, authorId: 8, ...fields });
  const event = messageOf(Event, { event: { $case: "messageChanged", value } });
  const pages = { ...NO_PAGES, unread, keywords: ["outage"] };
  expect(outdatesInbox(event, { accountId: 7, rooms: [], pages })).toBe(expected);
});
