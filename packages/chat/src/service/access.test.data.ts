// Who may do what. access.test.ts holds the service to these tables, and the reference shows them.
import {
  type OperationName,
  RegistrationMode,
  type RequestOf,
  RoomRole,
  RoomVisibility,
} from "@parley/protocol";
import { FILE, type Place } from "../../test/support/permission-fixture.ts";

const { ROOM_VISIBILITY_PUBLIC: PUBLIC, ROOM_VISIBILITY_PRIVATE: PRIVATE } = RoomVisibility;
const { ROOM_ROLE_ADMIN: ADMIN } = RoomRole;
const { REGISTRATION_MODE_CLOSED: CLOSED } = RegistrationMode;

export interface Row<Column extends string> {
  readonly name: OperationName;
  readonly request: (place: Place, me: string) => object;
  /** For the reference, if the row is about one use of the operation: "who may …". */
  readonly when: string | undefined;
  readonly expected: Readonly<Record<Column, string>>;
}

/** What the tables say for short; "a/b": a in the public room, b in the private one. */
export const REASONS: Readonly<Record<string, string>> = {
  outside: "NOT_A_MEMBER",
  banned: "BANNED",
  muted: "MUTED",
  blocked: "BLOCKED",
  denied: "PERMISSION_DENIED",
  direct: "DIRECT_ROOM",
  file: "FILE_NOT_FOUND",
  invite: "INVITE_NOT_FOUND",
  session: "SESSION_NOT_FOUND",
  link: "PASSWORD_LINK_NOT_FOUND",
  invalid: "INVALID_ARGUMENT",
  last: "LAST_OWNER",
  later: "LATER_NOT_FOUND",
  room: "ROOM_NOT_FOUND",
  away: "APP_UNAVAILABLE",
  action: "ACTION_NOT_FOUND",
};

function rows<Column extends string>(columns: readonly Column[]) {
  return <N extends OperationName>(
    name: N,
    expected: string,
    request: (place: Place, me: string) => Partial<RequestOf<N>>,
    when?: string,
  ): Row<Column> => {
    const words = expected.trim().split(/\s+/);
    if (words.length !== columns.length) throw new Error(`${name} lacks a column`);
    const cells = columns.map((column, at) => [column, words[at]]);
    return { name, request, when, expected: Object.fromEntries(cells) };
  };
}

// The last column is a direct room with somebody who blocked the caller. Message 2 is by the owner
// or the blocker, and 3 is a reply to it. Paul is a member, and nina is not.
const inRoom = rows(["stranger", "banned", "muted", "member", "admin", "owner", "blocked"]);
// biome-ignore format: a table
export const IN_ROOMS = [
  //                           stranger banned  muted     member    admin   owner  blocked
  inRoom("history",           "ok       banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId })),
  inRoom("thread",            "ok       banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId, threadRootSeq: 2 })),
  inRoom("findMessageAt",     "ok       banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId })),
  inRoom("listPins",          "ok       banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId })),
  inRoom("listRoomEvents",    "ok       banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId })),
  inRoom("listInvites",       "ok       banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId })),
  inRoom("suggestPeople",     "ok       banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId, text: "o" })),
  inRoom("checkMentions",     "ok       banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId, body: "@owner" })),
  inRoom("listMembers",       "ok       banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId })),
  inRoom("listMembers",       "denied   banned  denied    denied    ok      ok     denied",  ({ roomId }) => ({ roomId, banned: true }), "list the banned"),
  inRoom("download",          "ok       file    ok        ok        ok      ok     ok",      ({ fileId }) => ({ fileId })),
  inRoom("joinRoom",          "ok       banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId })),
  inRoom("leaveRoom",         "outside  banned  ok        ok        ok      ok     direct",  ({ roomId }) => ({ roomId })),
  inRoom("markRead",          "outside  banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId, seq: 1 })),
  inRoom("markThreadUnread",  "outside  banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId, seq: 3 })),
  inRoom("followThread",      "outside  banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId, seq: 2, follow: true })),
  inRoom("saveMessage",       "outside  banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId, seq: 2, saved: true })),
  inRoom("setRoomPreference", "outside  banned  ok        ok        ok      ok     ok",      ({ roomId }) => ({ roomId, starred: true })),
  inRoom("setRoomNotifications", "outside banned ok       ok        ok      ok     ok",      ({ roomId }) => ({ roomId, level: 1 as const })),
  inRoom("closeConversation", "outside  banned  invalid   invalid   invalid invalid ok",    ({ roomId }) => ({ roomId, seq: 1 })),
  inRoom("send",              "outside  banned  muted     ok        ok      ok     blocked", ({ roomId }) => ({ roomId, body: "hi", clientMessageId: "hi" })),
  inRoom("scheduleMessage",   "outside  banned  muted     ok        ok      ok     blocked", ({ roomId, dueAtMs }) => ({ roomId, body: "hi", dueAtMs })),
  inRoom("addReminder",       "ok       banned  ok        ok        ok      ok     ok",      ({ roomId, dueAtMs }) => ({ roomId, seq: 2, dueAtMs })),
  inRoom("react",             "outside  banned  muted     ok        ok      ok     blocked", ({ roomId }) => ({ roomId, seq: 2, emoji: "👍", add: true })),
  inRoom("edit",              "outside  banned  muted     denied    denied  ok     blocked", ({ roomId }) => ({ roomId, seq: 2, body: "hi" }), "edit a message by the room owner"),
  inRoom("delete",            "outside  banned  denied    denied    ok      ok     denied",  ({ roomId }) => ({ roomId, seqs: [2] }), "delete a message by the room owner"),
  inRoom("pin",               "outside  banned  denied    denied    ok      ok     blocked", ({ roomId }) => ({ roomId, seq: 2, pinned: true })),
  inRoom("setPinning",        "outside  banned  denied    denied    ok      ok     direct",  ({ roomId }) => ({ roomId, membersPin: true })),
  inRoom("inviteMember",      "outside  banned  ok        ok        ok      ok     direct",  ({ roomId }) => ({ roomId, username: "nina" })),
  inRoom("createInvite",      "outside  banned  ok/denied ok/denied ok      ok     direct",  ({ roomId }) => ({ roomId, secret: "s".repeat(22) })),
  inRoom("muteMember",        "outside  banned  denied    denied    ok      ok     direct",  ({ roomId }) => ({ roomId, username: "paul", muted: true })),
  inRoom("removeMember",      "outside  banned  denied    denied    ok      ok     direct",  ({ roomId }) => ({ roomId, username: "paul", ban: true })),
  inRoom("setRole",           "outside  banned  denied    denied    denied  ok     direct",  ({ roomId }) => ({ roomId, username: "paul", role: ADMIN })),
  inRoom("updateRoom",        "outside  banned  denied    denied    ok      ok     direct",  ({ roomId }) => ({ roomId, topic: "news" }), "change the name or topic"),
  inRoom("updateRoom",        "outside  banned  denied    denied    denied  ok     direct",  ({ roomId, visibility }) => ({ roomId, visibility: visibility === PUBLIC ? PRIVATE : PUBLIC }), "change the visibility"),
  inRoom("runCommand",        "room     room    muted     away/action away/action away/action action", ({ roomId }) => ({ roomId, name: "go" })),
  inRoom("click",             "room     room    muted     action    action  action action", ({ roomId }) => ({ roomId, seq: 2, action: "go" })),
  inRoom("createWebhook",     "outside  banned  denied    denied    ok      ok     direct",  ({ roomId }) => ({ roomId, secret: "w".repeat(22) })),
  inRoom("listBots",          "denied   banned  denied    denied    ok      ok     denied",  ({ roomId }) => ({ roomId }), "list a room's webhooks"),
  inRoom("removeLinkPreviews", "outside banned  denied    denied    denied  ok     denied",  ({ roomId }) => ({ roomId, seq: 2 }), "remove the previews of a message by the room owner"),
  inRoom("deleteRoom",        "outside  banned  denied    denied    denied  ok     direct",  ({ roomId }) => ({ roomId })),
];

// What a bot's token must have. No bot may call an operation that is missing here.
// biome-ignore format: a table
export const BY_SCOPE: Readonly<Record<string, readonly OperationName[]>> = {
  any:    ["leaveRoom", "listRooms", "getAccount"],
  write:  ["send", "post", "updatePost", "postEphemeral", "edit", "delete", "openDirect", "openGroup", "updateProfile", "setAvatar"],
  read:   ["history", "thread", "search", "download", "findMessageAt", "listPins", "listRoomEvents", "markRead", "unread"],
  react:  ["react"],
  files:  ["upload"],
  people: ["listAccounts", "getPeople", "getAvatar", "listMembers"],
  join:   ["joinRoom"],
};

// What is about no room.
const elsewhere = rows(["anybody", "instance's owner"]);
const password = "a new password";
const secret = "x".repeat(22);
// biome-ignore format: a table
export const ELSEWHERE = [
  //                               anybody  instance's owner
  elsewhere("getRegistration",    "ok       ok",      () => ({})),
  elsewhere("register",           "ok       ok",      () => ({ username: "newcomer", password })),
  elsewhere("login",              "ok       ok",      () => ({ username: "nina", password: "nina-password" })),
  elsewhere("usePasswordLink",    "link     link",    () => ({ secret, newPassword: password })),
  elsewhere("listSessions",       "ok       ok",      () => ({})),
  elsewhere("listAccounts",       "ok       ok",      () => ({})),
  elsewhere("getAccount",         "ok       ok",      () => ({ username: "paul" })),
  elsewhere("getPeople",          "ok       ok",      () => ({})),
  elsewhere("listRooms",          "ok       ok",      () => ({})),
  elsewhere("listRooms",          "ok       ok",      () => ({ public: true })),
  elsewhere("listInvites",        "ok       ok",      () => ({})),
  elsewhere("listBlocked",        "ok       ok",      () => ({})),
  elsewhere("listActivity",       "ok       ok",      () => ({})),
  elsewhere("listThreads",        "ok       ok",      () => ({})),
  elsewhere("markActivityRead",   "ok       ok",      () => ({ noticeIds: [1] })),
  elsewhere("listSaved",          "ok       ok",      () => ({})),
  elsewhere("getAvatar",          "ok       ok",      () => ({ accountId: 2 })),
  elsewhere("unread",             "ok       ok",      () => ({})),
  elsewhere("search",             "ok       ok",      () => ({ query: "whisper" })),
  elsewhere("logout",             "ok       ok",      () => ({})),
  elsewhere("updateProfile",      "ok       ok",      () => ({ displayName: "me" })),
  elsewhere("setReadReceipts",    "ok       ok",      () => ({ shown: false })),
  elsewhere("createRoom",         "ok       ok",      () => ({ name: "mine", visibility: PRIVATE })),
  elsewhere("openDirect",         "ok       ok",      () => ({ username: "nina" })),
  elsewhere("openDirect",         "ok       ok",      () => ({ username: "nina,paul" })),
  elsewhere("openGroup",          "ok       ok",      () => ({ usernames: ["nina", "paul"] })),
  elsewhere("setStatus",          "ok       ok",      () => ({ emoji: "🌴", durationMs: 1_000 })),
  elsewhere("setProfileDetails",  "ok       ok",      () => ({ jobTitle: "Cook" })),
  elsewhere("getProfileDetails",  "ok       ok",      () => ({})),
  elsewhere("setAvatar",          "ok       ok",      () => ({})),
  elsewhere("getNotifications",   "ok       ok",      () => ({})),
  elsewhere("setNotifications",   "ok       ok",      () => ({ keywords: ["outage"] })),
  elsewhere("getPush",            "ok       ok",      () => ({})),
  elsewhere("setPush",            "ok       ok",      () => ({})),
  // Push is turned off in the fixture.
  elsewhere("createPushKey",      "denied   denied",  () => ({})),
  elsewhere("block",              "ok       ok",      () => ({ username: "nina", blocked: true })),
  elsewhere("upload",             "ok       ok",      () => FILE),
  elsewhere("listLater",          "ok       ok",      () => ({})),
  elsewhere("rescheduleLater",    "later    later",   ({ laterId: id, dueAtMs }) => ({ id, dueAtMs }), "move what somebody else has scheduled"),
  elsewhere("sendScheduled",      "later    later",   ({ laterId: id }) => ({ id }), "send what somebody else has scheduled"),
  elsewhere("removeLater",        "later    later",   ({ laterId: id }) => ({ id }), "remove what somebody else has scheduled"),
  elsewhere("revokeSession",      "session  session", () => ({ sessionId: 2 })),
  elsewhere("revokeInvite",       "invite   ok",      ({ inviteId }) => ({ inviteId }), "revoke an invite that is neither theirs nor to a room of which they are an admin"),
  elsewhere("resetPassword",      "denied   ok",      () => ({ username: "nina", newPassword: password })),
  elsewhere("createPasswordLink", "denied   ok",      () => ({ username: "nina", secret })),
  elsewhere("updateSidebar",      "ok       ok",      () => ({ quietHidden: true })),
  elsewhere("getSidebar",         "ok       ok",      () => ({ withNewest: true })),
  elsewhere("createAccount",      "denied   ok",      () => ({ username: "newcomer", secret })),
  elsewhere("setAccountActive",   "denied   ok",      () => ({ username: "nina", active: false })),
  elsewhere("transferOwnership",  "denied   ok",      () => ({ username: "nina" })),
  elsewhere("setAvatar",          "denied   ok",      () => ({ accountId: 3 }), "remove the picture of somebody else"),
  elsewhere("setFileQuota",       "denied   ok",      () => ({ bytes: 2 ** 30 })),
  elsewhere("setRegistration",    "denied   ok",      () => ({ mode: CLOSED })),
  elsewhere("createBot",          "denied   ok",      () => ({ name: "newcomer" })),
  elsewhere("createBotToken",     "denied   ok",      ({ botId }) => ({ botId, kind: 1 as const, secret })),
  elsewhere("revokeBotToken",     "denied   ok",      ({ botId }) => ({ tokenId: botId + 1 }), "revoke a token, unless it is of a room's webhook"),
  elsewhere("updateBot",          "denied   ok",      ({ botId }) => ({ botId, displayName: "Robot" }), "change a bot that is not a room's webhook"),
  elsewhere("deleteBot",          "denied   ok",      ({ botId }) => ({ botId }), "delete a bot that is not a room's webhook"),
  elsewhere("listBots",           "denied   ok",      () => ({}), "list all bots"),
  elsewhere("getLinkPreviews",    "ok       ok",      () => ({})),
  elsewhere("setLinkPreviews",    "denied   ok",      () => ({ enabled: true })),
  elsewhere("listCommands",       "ok       ok",      ({ roomId }) => ({ roomId })),
  // Only bots may call these.
  elsewhere("post",               "denied   denied",  ({ roomId }) => ({ roomId, body: "hi", clientMessageId: "hi" })),
  elsewhere("updatePost",         "denied   denied",  ({ roomId }) => ({ roomId, seq: 2, body: "hi" })),
  elsewhere("postEphemeral",      "denied   denied",  ({ roomId }) => ({ roomId, accountId: 2, body: "hi" })),
  elsewhere("changePassword",     "ok       ok",      (_, me) => ({ password: `${me}-password`, newPassword: password })),
  elsewhere("deleteAccount",      "ok       last",    (_, me) => ({ password: `${me}-password` })),
];
