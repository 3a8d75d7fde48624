// Who may do what. access.test.ts holds the service to these tables, and the reference shows them.
import {
  type OperationName,
  RegistrationMode,
  type RequestOf,
  RoomRole,
  RoomVisibility,
} from "@parley/protocol";
import { FACTOR_SECRET } from "../../test/support/company.ts";
import { FILE, type Place } from "../../test/support/permission-fixture.ts";
import { png } from "../../test/support/team.ts";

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
  nobody: "ACCOUNT_NOT_FOUND",
  code: "WRONG_CODE",
  away: "APP_UNAVAILABLE",
  action: "ACTION_NOT_FOUND",
  redirect: "BAD_REDIRECT",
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

// The guest is in the room. The moderator is an admin of the instance, and outside it.
// "blocked" is a direct room with somebody who blocked the caller. Message 2 is by the owner
// or the blocker, and 3 is a reply to it. Paul is a member, and nina is not.
const inRoom = rows([
  "stranger",
  "banned",
  "muted",
  "member",
  "admin",
  "owner",
  "blocked",
  "guest",
  "moderator",
]);
// biome-ignore format: a table
export const IN_ROOMS = [
  //                           stranger banned  muted     member    admin   owner  blocked  guest
  // mod.
  inRoom("history",           "ok       banned  ok        ok        ok      ok     ok       ok      ok",       ({ roomId }) => ({ roomId })),
  inRoom("thread",            "ok       banned  ok        ok        ok      ok     ok       ok      ok",       ({ roomId }) => ({ roomId, threadRootSeq: 2 })),
  inRoom("findMessageAt",     "ok       banned  ok        ok        ok      ok     ok       ok      ok",       ({ roomId }) => ({ roomId })),
  inRoom("listPins",          "ok       banned  ok        ok        ok      ok     ok       ok      ok",       ({ roomId }) => ({ roomId })),
  inRoom("listRoomEvents",    "ok       banned  ok        ok        ok      ok     ok       ok      ok",       ({ roomId }) => ({ roomId })),
  inRoom("listInvites",       "ok       banned  ok        ok        ok      ok     ok       ok      ok",       ({ roomId }) => ({ roomId })),
  inRoom("suggestPeople",     "ok       banned  ok        ok        ok      ok     ok       ok      ok",       ({ roomId }) => ({ roomId, text: "nina" })),
  inRoom("checkMentions",     "ok       banned  ok        ok        ok      ok     ok       ok      ok",       ({ roomId }) => ({ roomId, body: "@owner @nina" })),
  inRoom("listMembers",       "ok       banned  ok        ok        ok      ok     ok       ok      ok",       ({ roomId }) => ({ roomId })),
  inRoom("listMembers",       "denied   banned  denied    denied    ok      ok     denied   denied  ok",       ({ roomId }) => ({ roomId, banned: true }), "list the banned"),
  inRoom("download",          "ok       file    ok        ok        ok      ok     ok       ok      ok",       ({ fileId }) => ({ fileId })),
  inRoom("getFileLink",       "ok       file    ok        ok        ok      ok     ok       ok      ok",       ({ fileId }) => ({ fileId })),
  inRoom("listFiles",         "ok       banned  ok        ok        ok      ok     ok       ok      ok",       ({ roomId }) => ({ roomId })),
  inRoom("joinRoom",          "ok       banned  ok        ok        ok      ok     ok       ok      ok",       ({ roomId }) => ({ roomId })),
  inRoom("leaveRoom",         "outside  banned  ok        ok        ok      ok     direct   ok      outside",  ({ roomId }) => ({ roomId })),
  inRoom("markSeen",          "outside  banned  ok        ok        ok      ok     ok       ok      outside",  ({ roomId }) => ({ roomId, seqs: [1], seen: true })),
  inRoom("markRead",          "outside  banned  ok        ok        ok      ok     ok       ok      outside",  ({ roomId }) => ({ roomId, seq: 1 })),
  inRoom("markThreadUnread",  "outside  banned  ok        ok        ok      ok     ok       ok      outside",  ({ roomId }) => ({ roomId, seq: 3 })),
  inRoom("followThread",      "outside  banned  ok        ok        ok      ok     ok       ok      outside",  ({ roomId }) => ({ roomId, seq: 2, follow: true })),
  inRoom("saveMessage",       "outside  banned  ok        ok        ok      ok     ok       ok      outside",  ({ roomId }) => ({ roomId, seq: 2, saved: true })),
  inRoom("setRoomPreference", "outside  banned  ok        ok        ok      ok     ok       ok      outside",  ({ roomId }) => ({ roomId, starred: true })),
  inRoom("setRoomNotifications", "outside  banned  ok        ok        ok      ok     ok       ok      outside",  ({ roomId }) => ({ roomId, level: 1 as const })),
  inRoom("saveDraft",    "outside  banned  ok        ok        ok      ok     ok       ok      outside",  ({ roomId }) => ({ roomId, text: "half" })),
  inRoom("closeConversation", "outside  banned  invalid   invalid   invalid invalid ok       invalid outside", ({ roomId }) => ({ roomId, seq: 1 })),
  inRoom("send",              "outside  banned  muted     ok        ok      ok     blocked  ok      outside",  ({ roomId }) => ({ roomId, body: "hi", clientMessageId: "hi" })),
  inRoom("scheduleMessage",   "outside  banned  muted     ok        ok      ok     blocked  ok      outside",  ({ roomId, dueAtMs }) => ({ roomId, body: "hi", dueAtMs })),
  inRoom("addReminder",       "ok       banned  ok        ok        ok      ok     ok       ok      ok",       ({ roomId, dueAtMs }) => ({ roomId, seq: 2, dueAtMs })),
  inRoom("react",             "outside  banned  muted     ok        ok      ok     blocked  ok      outside",  ({ roomId }) => ({ roomId, seq: 2, emoji: "👍", add: true })),
  inRoom("edit",              "outside  banned  muted     denied    denied  ok     blocked  denied  outside",  ({ roomId }) => ({ roomId, seq: 2, body: "hi" }), "edit a message by the room owner"),
  inRoom("delete",            "outside  banned  denied    denied    ok      ok     denied   denied  ok",       ({ roomId }) => ({ roomId, seqs: [2] }), "delete a message by the room owner"),
  inRoom("pin",               "outside  banned  denied    denied    ok      ok     blocked  denied  outside",  ({ roomId }) => ({ roomId, seq: 2, pinned: true })),
  inRoom("setPinning",        "outside  banned  denied    denied    ok      ok     direct   denied  outside",  ({ roomId }) => ({ roomId, membersPin: true })),
  inRoom("inviteMember",      "outside  banned  ok        ok        ok      ok     direct   nobody  ok",       ({ roomId }) => ({ roomId, username: "nina" })),
  inRoom("createInvite",      "outside  banned  ok/denied ok/denied ok      ok     direct   denied  outside",  ({ roomId }) => ({ roomId, secret: "s".repeat(22) })),
  inRoom("muteMember",        "outside  banned  denied    denied    ok      ok     direct   denied  ok",       ({ roomId }) => ({ roomId, username: "paul", muted: true })),
  inRoom("removeMember",      "outside  banned  denied    denied    ok      ok     direct   denied  ok",       ({ roomId }) => ({ roomId, username: "paul", ban: true })),
  inRoom("setRole",           "outside  banned  denied    denied    denied  ok     direct   denied  ok",       ({ roomId }) => ({ roomId, username: "paul", role: ADMIN })),
  inRoom("updateRoom",        "outside  banned  denied    denied    ok      ok     direct   denied  ok",       ({ roomId }) => ({ roomId, topic: "news" }), "change the name or topic"),
  inRoom("updateRoom",        "outside  banned  denied    denied    denied  ok     direct   denied  ok",       ({ roomId, visibility }) => ({ roomId, visibility: visibility === PUBLIC ? PRIVATE : PUBLIC }), "change the visibility"),
  inRoom("runCommand",        "room     room    muted     away/action away/action away/action action   away/action room", ({ roomId }) => ({ roomId, name: "go" })),
  inRoom("click",             "room     room    muted     action    action  action action   action  room",     ({ roomId }) => ({ roomId, seq: 2, action: "go" })),
  inRoom("createWebhook",     "outside  banned  denied    denied    ok      ok     direct   denied  outside",  ({ roomId }) => ({ roomId, secret: "w".repeat(22) })),
  inRoom("listBots",          "denied   banned  denied    denied    ok      ok     denied   denied  denied",   ({ roomId }) => ({ roomId }), "list a room's webhooks"),
  inRoom("removeLinkPreviews", "outside  banned  denied    denied    denied  ok     denied   denied  outside",  ({ roomId }) => ({ roomId, seq: 2 }), "remove the previews of a message by the room owner"),
  inRoom("setRoomRules",      "outside  banned  denied    denied    ok      ok     direct   denied  ok",       ({ roomId }) => ({ roomId, archived: true })),
  inRoom("deleteRoom",        "outside  banned  denied    denied    denied  ok     direct   denied  ok",       ({ roomId }) => ({ roomId })),
];

// What a bot's token must have. No bot may call an operation that is missing here.
// biome-ignore format: a table
export const BY_SCOPE: Readonly<Record<string, readonly OperationName[]>> = {
  any:    ["leaveRoom", "listRooms", "getAccount", "listEmoji", "getEmoji"],
  write:  ["send", "post", "updatePost", "postEphemeral", "schedulePost", "removeLater", "showView", "edit", "delete", "openDirect", "openGroup", "updateProfile", "setAvatar"],
  read:   ["history", "thread", "search", "download", "listFiles", "findMessageAt", "listPins", "listRoomEvents", "markRead", "unread"],
  react:  ["react"],
  files:  ["upload", "beginUpload", "uploadPiece", "cancelUpload"],
  people: ["listAccounts", "getPeople", "getAvatar", "listMembers", "listUserGroups", "listUserGroupMembers"],
  join:   ["joinRoom"],
  pins:   ["pin"],
  rooms:  ["createRoom", "updateRoom", "setRoomRules", "inviteMember", "removeMember"],
};

// What is about no room, by the role in the instance. The guest knows paul, but not nina.
const elsewhere = rows(["guest", "member", "admin", "owner"]);
const password = "a new password";
const secret = "x".repeat(22);
// biome-ignore format: a table
export const ELSEWHERE = [
  //                               guest    member   admin    owner
  elsewhere("getRegistration",    "ok       ok       ok       ok",      () => ({})),
  elsewhere("register",           "ok       ok       ok       ok",      () => ({ username: "newcomer", password })),
  elsewhere("login",              "ok       ok       ok       ok",      () => ({ username: "paul", password: "paul-password" })),
  elsewhere("usePasswordLink",    "link     link     link     link",    () => ({ secret, newPassword: password })),
  elsewhere("listSessions",       "ok       ok       ok       ok",      () => ({})),
  elsewhere("listAccounts",       "ok       ok       ok       ok",      () => ({})),
  elsewhere("getAccount",         "ok       ok       ok       ok",      () => ({ username: "paul" })),
  elsewhere("getPeople",          "ok       ok       ok       ok",      () => ({})),
  elsewhere("listRooms",          "ok       ok       ok       ok",      () => ({})),
  elsewhere("listRooms",          "ok       ok       ok       ok",      () => ({ public: true })),
  elsewhere("listInvites",        "ok       ok       ok       ok",      () => ({})),
  elsewhere("listBlocked",        "ok       ok       ok       ok",      () => ({})),
  elsewhere("listActivity",       "ok       ok       ok       ok",      () => ({})),
  elsewhere("listThreads",        "ok       ok       ok       ok",      () => ({})),
  elsewhere("markActivityRead",   "ok       ok       ok       ok",      () => ({ noticeIds: [1] })),
  elsewhere("listSeen",           "ok       ok       ok       ok",      () => ({})),
  elsewhere("listSaved",          "ok       ok       ok       ok",      () => ({})),
  elsewhere("getAvatar",          "ok       ok       ok       ok",      () => ({ accountId: 2 })),
  elsewhere("unread",             "ok       ok       ok       ok",      () => ({})),
  elsewhere("search",             "ok       ok       ok       ok",      () => ({ query: "whisper" })),
  elsewhere("logout",             "ok       ok       ok       ok",      () => ({})),
  elsewhere("updateProfile",      "ok       ok       ok       ok",      () => ({ displayName: "me" })),
  elsewhere("setReadReceipts",    "ok       ok       ok       ok",      () => ({ shown: false })),
  elsewhere("createRoom",         "denied   ok       ok       ok",      () => ({ name: "mine", visibility: PRIVATE })),
  elsewhere("openDirect",         "nobody   ok       ok       ok",      () => ({ username: "nina" })),
  elsewhere("openDirect",         "nobody   ok       ok       ok",      () => ({ username: "nina,paul" })),
  elsewhere("openGroup",          "nobody   ok       ok       ok",      () => ({ usernames: ["nina", "paul"] })),
  elsewhere("setStatus",          "ok       ok       ok       ok",      () => ({ emoji: "🌴", durationMs: 1_000 })),
  elsewhere("setProfileDetails",  "ok       ok       ok       ok",      () => ({ jobTitle: "Cook" })),
  elsewhere("getProfileDetails",  "ok       ok       ok       ok",      () => ({})),
  elsewhere("setAvatar",          "ok       ok       ok       ok",      () => ({})),
  elsewhere("getNotifications",   "ok       ok       ok       ok",      () => ({})),
  elsewhere("setNotifications",   "ok       ok       ok       ok",      () => ({ keywords: ["outage"] })),
  elsewhere("getPush",            "ok       ok       ok       ok",      () => ({})),
  elsewhere("setPush",            "ok       ok       ok       ok",      () => ({})),
  // Push is turned off in the fixture.
  elsewhere("createPushKey",      "denied   denied   denied   denied",  () => ({})),
  elsewhere("block",              "nobody   ok       ok       ok",      () => ({ username: "nina", blocked: true })),
  elsewhere("upload",             "ok       ok       ok       ok",      () => FILE),
  elsewhere("beginUpload",        "ok       ok       ok       ok",      () => FILE),
  elsewhere("uploadPiece",        "file     file     file     file",    () => ({ ...FILE, fileId: 1 }), "add to a file that is not theirs"),
  elsewhere("cancelUpload",       "ok       ok       ok       ok",      () => FILE),
  elsewhere("setAccountFileQuota", "denied  denied   ok       ok",      () => ({ bytes: 2 ** 30 })),
  elsewhere("listLater",          "ok       ok       ok       ok",      () => ({})),
  elsewhere("rescheduleLater",    "later    later    later    later",   ({ laterId: id, dueAtMs }) => ({ id, dueAtMs }), "move what somebody else has scheduled"),
  elsewhere("editScheduled",      "later    later    later    later",   ({ laterId: id }) => ({ id, body: "mine" }), "edit what somebody else has scheduled"),
  elsewhere("sendScheduled",      "later    later    later    later",   ({ laterId: id }) => ({ id }), "send what somebody else has scheduled"),
  elsewhere("removeLater",        "later    later    later    later",   ({ laterId: id }) => ({ id }), "remove what somebody else has scheduled"),
  elsewhere("revokeSession",      "session  session  session  session", () => ({ sessionId: 2 })),
  elsewhere("revokeInvite",       "invite   invite   ok       ok",      ({ inviteId }) => ({ inviteId }), "revoke an invite that is neither theirs nor to a room of which they are an admin"),
  elsewhere("resetPassword",      "denied   denied   denied   ok",      () => ({ username: "nina", newPassword: password })),
  elsewhere("createPasswordLink", "nobody   denied   denied   ok",      () => ({ username: "nina", secret }), "make one for an account that is in use"),
  elsewhere("updateSidebar",      "ok       ok       ok       ok",      () => ({ quietHidden: true })),
  elsewhere("saveSection",        "ok       ok       ok       ok",      () => ({ name: "Work" })),
  elsewhere("deleteSection",      "ok       ok       ok       ok",      () => ({ sectionId: 1 })),
  elsewhere("setAway",            "ok       ok       ok       ok",      () => ({ away: true })),
  elsewhere("listDrafts",         "ok       ok       ok       ok",      () => ({})),
  elsewhere("getSidebar",         "ok       ok       ok       ok",      () => ({ withNewest: true })),
  elsewhere("createAccount",      "denied   denied   ok       ok",      () => ({ username: "newcomer", secret })),
  elsewhere("setAccountActive",   "nobody   denied   ok       ok",      () => ({ username: "nina", active: false })),
  elsewhere("transferOwnership",  "nobody   denied   denied   ok",      () => ({ username: "nina" })),
  elsewhere("setAvatar",          "nobody   denied   ok       ok",      ({ ninaId }) => ({ accountId: ninaId }), "remove the picture of somebody else"),
  elsewhere("setFileQuota",       "denied   denied   ok       ok",      () => ({ bytes: 2 ** 30 })),
  elsewhere("setRegistration",    "denied   denied   ok       ok",      () => ({ mode: CLOSED })),
  elsewhere("createBot",          "denied   denied   ok       ok",      () => ({ name: "newcomer" })),
  elsewhere("createBotToken",     "denied   denied   denied   ok",      ({ botId }) => ({ botId, kind: 1 as const, secret }), "give a token to a bot that somebody else made"),
  elsewhere("revokeBotToken",     "denied   denied   ok       ok",      ({ botId }) => ({ tokenId: botId + 1 }), "revoke a token, unless it is of a room's webhook"),
  elsewhere("updateBot",          "denied   denied   ok       ok",      ({ botId }) => ({ botId, displayName: "Robot" }), "change a bot that is not a room's webhook"),
  elsewhere("deleteBot",          "denied   denied   ok       ok",      ({ botId }) => ({ botId }), "delete a bot that is not a room's webhook"),
  elsewhere("adoptBot",           "denied   denied   denied   ok",      ({ botId }) => ({ botId }), "adopt a bot whose maker is still here"),
  elsewhere("keepWebhook",        "denied   session  session  session", ({ botId }) => ({ tokenId: botId + 1 }), "keep a token that is no webhook"),
  elsewhere("listCredentials",    "denied   denied   ok       ok",      () => ({ username: "paul" })),
  elsewhere("reviewAccess",       "denied   denied   ok       ok",      () => ({})),
  elsewhere("testSignOn",         "denied   denied   ok       ok",      () => ({ secret, url: "{}" })),
  elsewhere("listBots",           "denied   denied   ok       ok",      () => ({}), "list all bots"),
  elsewhere("getLinkPreviews",    "ok       ok       ok       ok",      () => ({})),
  elsewhere("setLinkPreviews",    "denied   denied   ok       ok",      () => ({ enabled: true })),
  elsewhere("listApps",           "ok       ok       ok       ok",      () => ({})),
  elsewhere("useApp",             "action   action   action   action",  ({ botId }) => ({ use: 1 as const, botId }), "open the Home of an app that has none"),
  elsewhere("authorizeApp",       "denied   denied   denied   redirect", ({ botId }) => ({ botId }), "install an app that has no redirect URL"),
  elsewhere("listCommands",       "ok       ok       ok       ok",      ({ roomId }) => ({ roomId })),
  elsewhere("getAccount",         "nobody   ok       ok       ok",      ({ ninaId }) => ({ accountId: ninaId, username: "" })),
  elsewhere("getPeople",          "ok       ok       ok       ok",      ({ ninaId }) => ({ accountIds: [ninaId] })),
  elsewhere("getProfileDetails",  "nobody   ok       ok       ok",      ({ ninaId }) => ({ accountId: ninaId })),
  elsewhere("search",             "nobody   ok       ok       ok",      () => ({ query: "from:nina" })),
  elsewhere("search",             "nobody   ok       ok       ok",      () => ({ query: "from:known", lenient: true })),
  elsewhere("setAccountRole",     "denied   denied   ok       ok",      () => ({ username: "paul", role: 3 as const })),
  elsewhere("renameAccount",      "denied   denied   ok       ok",      () => ({ username: "paul", newUsername: "saul" })),
  elsewhere("removeAccount",      "denied   denied   ok       ok",      () => ({ username: "paul" })),
  elsewhere("resetAccess",        "denied   denied   ok       ok",      () => ({ username: "paul" })),
  elsewhere("resetAccess",        "nobody   denied   denied   ok",      () => ({ username: "root" }), "sign the owner out"),
  elsewhere("listAudit",          "denied   denied   ok       ok",      () => ({})),
  elsewhere("listPeople",         "denied   denied   ok       ok",      () => ({})),
  elsewhere("listPublicRooms",    "denied   denied   ok       ok",      () => ({})),
  elsewhere("getOverview",        "denied   denied   ok       ok",      () => ({})),
  elsewhere("getOwnPerson",       "ok       ok       ok       ok",      () => ({})),
  elsewhere("setRetention",       "denied   denied   ok       ok",      () => ({ keepMs: 86_400_000 })),
  elsewhere("previewRetention",   "denied   denied   ok       ok",      () => ({ keepMs: 86_400_000 })),
  elsewhere("getRetention",       "ok       ok       ok       ok",      () => ({})),
  elsewhere("listLegalHolds",     "denied   denied   denied   ok",      () => ({})),
  elsewhere("addEmoji",           "denied   ok       ok       ok",      () => ({ name: "ship", data: png(8) })),
  elsewhere("removeEmoji",        "denied   ok       ok       ok",      () => ({ name: "ship" })),
  elsewhere("listEmoji",          "ok       ok       ok       ok",      () => ({})),
  elsewhere("getEmoji",           "ok       ok       ok       ok",      () => ({ name: "ship" })),
  elsewhere("getTeam",            "ok       ok       ok       ok",      () => ({})),
  elsewhere("updateTeam",         "denied   denied   ok       ok",      () => ({ name: "Acme" })),
  elsewhere("updateTeam",         "denied   denied   denied   ok",      () => ({ auditDays: 30 }), "change how long the audit log is kept"),
  elsewhere("saveUserGroup",      "denied   denied   ok       ok",      () => ({ name: "cooks" })),
  elsewhere("deleteUserGroup",    "denied   denied   ok       ok",      ({ groupId }) => ({ groupId })),
  elsewhere("listUserGroups",     "denied   ok       ok       ok",      () => ({})),
  elsewhere("listUserGroupMembers", "denied   ok       ok       ok",      ({ groupId }) => ({ groupId })),
  elsewhere("addSecondFactor",    "code     code     code     code",    () => ({ username: "paul", password: "paul-password", secret: FACTOR_SECRET })),
  elsewhere("removeSecondFactor", "invalid  invalid  invalid  invalid", () => ({})),
  elsewhere("beginSignOn",        "ok       ok       ok       ok",      () => ({ secret })),
  elsewhere("finishSignOn",       "ok       ok       ok       ok",      () => ({ secret, url: "{}" })),
  elsewhere("linkProvider",       "ok       ok       ok       ok",      (_, me) => ({ secret, password: `${me}-password`, url: "{}" })),
  elsewhere("signInDevice",       "ok       ok       ok       ok",      () => ({ secret })),
  elsewhere("confirmDevice",      "ok       ok       ok       ok",      () => ({ code: "2222-2222-2222" })),
  elsewhere("setOwnEmail",        "ok       ok       ok       ok",      (_, me) => ({ email: "me@example.org", password: `${me}-password` })),
  elsewhere("setEmail",           "denied   denied   denied   ok",      () => ({ username: "paul", email: "p@example.org" }), "set the address of an account that is in use"),
  elsewhere("setDigest",          "ok       ok       ok       ok",      () => ({})),
  elsewhere("mailLink",           "nobody   denied   ok       ok",      () => ({ username: "nina" })),
  elsewhere("forgotPassword",     "ok       ok       ok       ok",      () => ({ name: "nina" })),
  elsewhere("testMail",           "denied   denied   ok       ok",      () => ({ email: "me@example.org" })),
  elsewhere("findImported",       "denied   denied   denied   ok",      () => ({})),
  elsewhere("importPerson",       "denied   denied   denied   ok",      () => ({ key: "p" })),
  elsewhere("importRoom",         "denied   denied   denied   ok",      () => ({ key: "r", visibility: PUBLIC })),
  elsewhere("importMembers",      "denied   denied   denied   room",    () => ({ roomId: 1 })),
  elsewhere("importMessages",     "denied   denied   denied   ok",      () => ({})),
  elsewhere("importFollowers",    "denied   denied   denied   room",    () => ({ roomId: 1 })),
  elsewhere("reassignImported",   "denied   denied   denied   nobody",  () => ({ accountId: 9_998, receiverId: 9_999 })),
  elsewhere("previewUndoImports", "denied   denied   denied   ok",      () => ({})),
  elsewhere("undoImports",        "denied   denied   denied   ok",      () => ({})),
  elsewhere("beginExport",        "ok       ok       ok       ok",      () => ({})),
  elsewhere("beginExport",        "denied   denied   denied   ok",      () => ({ everything: true }), "export everything"),
  elsewhere("endExport",          "ok       ok       ok       ok",      () => ({ exportId: 1 })),
  elsewhere("exportPeople",       "invalid  invalid  invalid  invalid", () => ({ exportId: 1 })),
  elsewhere("exportRooms",        "invalid  invalid  invalid  invalid", () => ({ exportId: 1 })),
  elsewhere("exportMessages",     "invalid  invalid  invalid  invalid", () => ({ exportId: 1 })),
  elsewhere("setScimToken",       "denied   denied   denied   ok",      () => ({ secret })),
  // Only bots may call these.
  elsewhere("post",               "denied   denied   denied   denied",  ({ roomId }) => ({ roomId, body: "hi", clientMessageId: "hi" })),
  elsewhere("schedulePost",       "denied   denied   denied   denied",  ({ roomId }) => ({ roomId, body: "hi", dueAtMs: 1 })),
  elsewhere("showView",           "denied   denied   denied   denied",  () => ({ step: 4 as const, accountId: 2 })),
  elsewhere("updatePost",         "denied   denied   denied   denied",  ({ roomId }) => ({ roomId, seq: 2, body: "hi" })),
  elsewhere("postEphemeral",      "denied   denied   denied   denied",  ({ roomId }) => ({ roomId, accountId: 2, body: "hi" })),
  elsewhere("changePassword",     "ok       ok       ok       ok",      (_, me) => ({ password: `${me}-password`, newPassword: password })),
  elsewhere("deleteAccount",      "ok       ok       ok       last",    (_, me) => ({ password: `${me}-password` })),
];
