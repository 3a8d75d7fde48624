// What 0.4.0 added to the sample company. It also stores more about what the earlier parts write,
// such as the issuers of credentials and the names in mentions.
import type { Fields } from "../../harness/stranger.ts";
import { PASSWORD } from "./lone-server.ts";
import { type By, type Call, idOf, PIXEL } from "./sample.ts";
import { DUE_AFTER_MS } from "./sample-company.ts";

export const SCHEDULED_POST = "Scheduled by an app";

async function writePreferences(by: By, ada: Fields, room_id: number): Promise<void> {
  await by(ada, "SaveDraft", { room_id, text: "Half a thought", reply_to_seq: 1, device_id: "pc" });
  await by(ada, "SaveSection", { name: "Projects", folded: true, add_room_ids: [room_id] });
  await by(ada, "SetNotifications", {
    quiet_days: { days: [6], time_zone: "Europe/Oslo" },
    paused_until_ms: Date.now() + DUE_AFTER_MS,
  });
  await by(ada, "SetProfileDetails", { language: "pl", browser_language: "fr" });
  await by(ada, "UpdateTeam", { language: "de" });
}

/** An app with a manifest, a Home and a scheduled message. Resolves with its bot's id. */
async function writeApp(by: By, ada: Fields, room_id: number): Promise<number> {
  const bot_id = idOf((await by(ada, "CreateBot", { name: "poll" })).account);
  const scopes = ["WRITE", "READ", "PEOPLE", "PINS", "ROOMS"].map((name) => `BOT_SCOPE_${name}`);
  const shortcuts = [{ id: "new", name: "New poll" }];
  const manifest = { events: ["app_mention"], scopes, has_home: true, shortcuts };
  await by(ada, "UpdateBot", { bot_id, manifest, strict_order: true });
  const secret = "p".repeat(32);
  await by(ada, "CreateBotToken", { bot_id, kind: "BOT_TOKEN_KIND_API", secret, scopes });
  const kind = "BOT_TOKEN_KIND_CLIENT_SECRET";
  await by(ada, "CreateBotToken", { bot_id, kind, secret: "o".repeat(32) });
  await by(ada, "InviteMember", { room_id, username: "poll" });
  const bot = { token: `xoxb-${secret}` };
  const elements = [{ id: "question", kind: "VIEW_ELEMENT_KIND_TEXT", label: "Question" }];
  const content = { blocks: [{ id: "ask", elements }] };
  await by(bot, "ShowView", { step: "VIEW_STEP_PUBLISH", account_id: idOf(ada.account), content });
  const due_at_ms = Date.now() + DUE_AFTER_MS;
  await by(bot, "SchedulePost", { room_id, due_at_ms, body: SCHEDULED_POST });
  return bot_id;
}

/** A deactivated admin, of whose two bots one is adopted and one has stopped. */
async function writeLeaver(by: By, ada: Fields): Promise<void> {
  const lou = await by({}, "Register", { username: "lou", password: PASSWORD });
  await by(ada, "SetAccountRole", { username: "lou", role: "ACCOUNT_ROLE_ADMIN" });
  for (const name of ["adopted", "stopped"]) {
    const bot_id = idOf((await by(lou, "CreateBot", { name })).account);
    const secret = name.padEnd(32, "0");
    await by(lou, "CreateBotToken", { bot_id, kind: "BOT_TOKEN_KIND_APP", secret });
    if (name === "adopted") await by(ada, "AdoptBot", { bot_id });
  }
  await by(ada, "SetAccountActive", { username: "lou", active: false });
}

/** `room_id` is a room of both. Resolves with the calls that show Ada all of it. */
export async function writeSample040(
  by: By,
  ada: Fields,
  bob: Fields,
  room_id: number,
): Promise<Call[]> {
  await writePreferences(by, ada, room_id);
  const home_bot_id = await writeApp(by, ada, room_id);
  await writeLeaver(by, ada);
  await by(bob, "SetAway", { away: true });
  await by(bob, "Send", { room_id, body: "There is cake" });
  const { message } = await by(bob, "Send", { room_id, body: "Have you seen this, @ada?" });
  await by(ada, "MarkSeen", { room_id, seqs: [(message as Fields).seq], seen: true });
  await by(ada, "CreateInvite", { room_id, secret: "v".repeat(32), guest: true });
  await by(ada, "AddEmoji", { name: "了解", data: PIXEL });
  const { room } = await by(bob, "CreateRoom", { name: "disputed", visibility: 2 });
  await by(ada, "SetRetention", { room_id: idOf(room), hold: true });
  return [
    ["ListDrafts", {}],
    ["ListSeen", {}],
    ["ListApps", { home_bot_id }],
    ["ListLegalHolds", {}],
    ["ListInvites", { room_id }],
    ["ListCredentials", { username: "gus" }],
    ["ListCredentials", { username: "lou" }],
    ["ReviewAccess", {}],
    ["GetProfileDetails", { account_id: idOf(ada.account) }],
    ["Search", { query: "café -which", lenient: true, by_date: true }],
  ];
}
