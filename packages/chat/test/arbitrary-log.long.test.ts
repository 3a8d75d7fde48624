import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ChatMachine } from "../src/machine/machine.ts";
import { arbitraryLog, asEntries } from "./arbitrary-log.ts";
import { emptyChat } from "./empty-chat.ts";

const UNREAD = `SELECT 1 FROM follows f JOIN messages m ON m.room_id = f.room_id AND m.thread_root_seq = f.thread_root_seq
  WHERE f.following = 1 AND m.seq > f.read_seq AND m.author_id <> f.account_id`;
/** What tables, and no outcome, say has happened. */
const IN_TABLES: Readonly<Record<string, string>> = {
  reactions: "SELECT 1 FROM reactions",
  votes: "SELECT 1 FROM votes",
  pins: "SELECT 1 FROM messages WHERE pinned_revision > 0",
  "invites used": "SELECT 1 FROM invites WHERE use_count > 0",
  "passwords set by link": "SELECT 1 FROM accounts WHERE password_hash = 'phc3'",
  preferences: "SELECT 1 FROM members WHERE preference_revision > 0",
  "marks of messages to read again": "SELECT 1 FROM members WHERE marked_seq > 0",
  mentions: "SELECT 1 FROM mentions",
  "live replies unread": `${UNREAD} AND m.deleted = 0`,
  "deleted replies unread": `${UNREAD} AND m.deleted = 1`,
  files: "SELECT 1 FROM files WHERE message_id > 0",
  avatars: "SELECT 1 FROM avatars",
  statuses: "SELECT 1 FROM accounts WHERE status_until_ms > 0",
  "saved messages": "SELECT 1 FROM saved",
  "scheduled messages sent": "SELECT 1 FROM messages WHERE client_message_id LIKE '#later-%'",
  "reminders due": "SELECT 1 FROM later WHERE due_revision > 0",
  "occurrences of repeating reminders": "SELECT 1 FROM later WHERE repeating_id > 0",
  groups: "SELECT 1 FROM rooms WHERE group_key <> ''",
  "former names": "SELECT 1 FROM rooms WHERE former_names <> ''",
  "push subscriptions": "SELECT 1 FROM push_subscriptions",
  previews: "SELECT 1 FROM files WHERE preview IS NOT NULL",
};
const LOGS_AT_ONCE = 120;
const SEEDS_MAX = 10;
/** Once could be luck, which the next change to the generator would end. */
const TIMES_MIN = 5;

test("the random logs reach every kind of outcome (or properties over them say little)", {
  timeout: 900_000,
}, async () => {
  const kinds = [
    ...Object.keys(IN_TABLES),
    "ok",
    "empty",
    "events",
    "MUTED",
    "MALFORMED",
    "INVALID_ARGUMENT",
    "TOO_LARGE",
    "PROTOCOL_VERSION",
    "UNAUTHENTICATED",
    "PERMISSION_DENIED",
    "NOT_A_MEMBER",
    "BANNED",
    "ACCOUNT_NOT_FOUND",
    "BLOCKED",
    "ROOM_NOT_FOUND",
    "MESSAGE_NOT_FOUND",
    "SESSION_NOT_FOUND",
    "USERNAME_TAKEN",
    "REGISTRATION_CLOSED",
    "INVITE_REQUIRED",
    "INVITE_NOT_FOUND",
    "PASSWORD_LINK_NOT_FOUND",
    "ROOM_NAME_TAKEN",
    "ALREADY_A_MEMBER",
    "LAST_OWNER",
    "DIRECT_ROOM",
    "ID_REUSED",
    "ID_EXPIRED",
    "PREDECESSOR_MISSING",
    "CREDENTIALS_CHANGED",
  ];
  const seen = new Map<string, number>();
  const add = (kind: string) => seen.set(kind, (seen.get(kind) ?? 0) + 1);
  const missing = () => kinds.filter((kind) => (seen.get(kind) ?? 0) < TIMES_MIN);
  for (let seed = 1; missing().length > 0 && seed <= SEEDS_MAX; seed += 1) {
    for (const commands of await fc.sample(arbitraryLog, { numRuns: LOGS_AT_ONCE, seed })) {
      const db = emptyChat();
      const machine = ChatMachine.open(db);
      const { entries } = machine.apply(asEntries(commands));
      machine.commit();
      for (const { outcome, deliveries } of entries) {
        const kind = outcome.kind === "refused" ? outcome.error.reason : outcome.kind;
        add(kind);
        if (deliveries.length > 0) add("events");
      }
      for (const [what, sql] of Object.entries(IN_TABLES)) {
        if (db.prepare(sql).get() !== undefined) add(what);
      }
    }
  }
  expect(missing()).toEqual([]);
  expect(seen.get("ok") ?? 0).toBeGreaterThan(1000);
});
