// How people catch up, and what they set to keep the chat quiet.
import { LIMITS, type NotificationLevel } from "@parley/protocol";
import type { Activity, Person } from "./person.ts";

/** Mostly a page that holds everything. */
const PAGE_SIZES = [3, LIMITS.activityPageMax, LIMITS.activityPageMax] as const;
const SIDEBAR_CHOICES = ["quietHidden", "starredFolded", "roomsFolded", "directFolded"] as const;
const TIME_ZONES = ["", "Europe/Oslo", "Asia/Kolkata"] as const;

function someLevel({ random }: Person): NotificationLevel {
  return random.int(5) as NotificationLevel;
}

/** Closes it up to its newest message, or brings it back. */
async function closeConversation({ calls, random }: Person): Promise<void> {
  const { rooms = [] } = (await calls.look("listRooms", {})) ?? {};
  const direct = rooms.filter(({ peer }) => peer !== undefined);
  if (direct.length === 0) return;
  const { id: roomId, lastSeq } = random.pick(direct);
  await calls.write("closeConversation", { roomId, seq: random.chance(0.7) ? lastSeq : 0 });
}

/** Adds a section, or changes or deletes one. */
async function arrangeSection(me: Person): Promise<void> {
  const { calls, random } = me;
  const sections = (await calls.look("getSidebar", {}))?.sidebar?.own?.sections ?? [];
  const sectionId = random.pick([0, ...sections.map(({ id }) => id)]);
  if (sectionId > 0 && random.chance(0.3)) await calls.write("deleteSection", { sectionId });
  else await calls.write("saveSection", { sectionId, name: me.text(), addRoomIds: [...me.rooms] });
}

export const CATCHING_UP = {
  /** Then reads a reaction or an addition, and often a message, alone or with those before it. */
  async activity({ calls, random }) {
    const request = { pageSize: random.pick(PAGE_SIZES), unreadOnly: random.chance(0.3) };
    const unread = (await calls.items("listActivity", request)).filter((one) => one.unreadCount);
    const notice = unread.find(({ noticeId }) => noticeId > 0);
    if (notice) await calls.write("markActivityRead", { noticeIds: [notice.noticeId] });
    const messages = unread.flatMap((one) => (one.noticeId > 0 ? [] : one.messages));
    if (messages.length === 0 || random.chance(0.3)) return;
    const { roomId, threadRootSeq, seq } = random.pick(messages);
    if (random.chance(0.5))
      return void (await calls.write("markRead", { roomId, threadRootSeq, seq }));
    await calls.write("markSeen", { roomId, seqs: [seq], seen: true });
    if (random.chance(0.3)) await calls.write("markSeen", { roomId, seqs: [seq], seen: false });
    await calls.items("listActivity", request);
  },

  /** And often marks a reply as unread. */
  async threads({ calls, random }) {
    const items = await calls.items("listThreads", { pageSize: random.pick(PAGE_SIZES) });
    const replies = items.flatMap(({ messages }) => messages);
    if (replies.length === 0 || random.chance(0.3)) return;
    const { roomId, seq } = random.pick(replies);
    await calls.write("markThreadUnread", { roomId, seq });
  },

  async "arrange-sidebar"(me) {
    const { calls, random } = me;
    if (random.chance(0.4)) await arrangeSection(me);
    else if (random.chance(0.5)) await closeConversation(me);
    else await calls.write("updateSidebar", { [random.pick(SIDEBAR_CHOICES)]: random.chance(0.6) });
    await calls.look("getSidebar", {});
  },

  /** Often from two devices at once, which have both read the same draft. */
  async "save-draft"(me, roomId) {
    const { calls, random } = me;
    const { drafts = [] } = (await calls.look("listDrafts", {})) ?? {};
    const baseRevision = drafts.find((one) => one.roomId === roomId)?.revision ?? 0;
    const save = (deviceId: string) => {
      const text = random.chance(0.8) ? me.text() : "";
      const files = text === "" ? [] : [{ clientFileId: text, name: "a.pdf", size: 1, atMs: 1 }];
      const attached = { files, moreOnDevice: deviceId === "phone" ? deviceId : undefined };
      // The other saves are as those of 0.4.0, which knows neither field.
      const newer = me.people.texts % 2 === 0 && { exact: text !== "", attached };
      return calls.write("saveDraft", { roomId, text, deviceId, baseRevision, ...newer });
    };
    await Promise.all(random.pick([["desk"], ["desk", "phone"]]).map(save));
    await calls.look("listDrafts", {});
  },

  async "set-notifications"(me, roomId) {
    const { calls, random } = me;
    const choice = random.pick([
      { level: someLevel(me) },
      { keywords: [me.text()] },
      { clearKeywords: true },
      { pausedUntilMs: random.int(3) },
      { quietDays: { days: random.pick([[], [6, 7]]), timeZone: "UTC" } },
    ]);
    if (random.chance(0.4)) await calls.write("setNotifications", choice);
    else await calls.write("setRoomNotifications", { roomId, level: someLevel(me) });
    await calls.look("getNotifications", {});
  },

  async "set-details"(me) {
    const { calls, random } = me;
    const change = random.pick([
      { jobTitle: me.text() },
      { timeZone: random.pick(TIME_ZONES) },
      { language: random.pick(["", "de", "ja"]) },
    ]);
    await calls.write("setProfileDetails", change);
    await calls.look("getProfileDetails", {});
    await calls.write("setAway", { away: random.chance(0.5) });
    await calls.look("getAccount", { accountId: me.client.accountId });
  },
} satisfies Record<string, Activity>;
