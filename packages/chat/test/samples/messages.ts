import { messageOf, SendCommand } from "@parley/protocol";
import * as fc from "fast-check";
import { type Situations, withLimitsReached } from "../support/refusals.ts";
import { png } from "../support/team.ts";
import { uuid } from "../world.ts";
import {
  accountId,
  botId,
  clientId,
  DAILY,
  dueAtMs,
  inviteSecret,
  laterId,
  maybe,
  maybeInvite,
  RARE,
  repeatingId,
  requestId,
  roomId,
  seq,
  someId,
  text,
  threadRootSeq,
  token,
} from "./fields.ts";
import {
  ADMINS,
  EVERYBODY,
  everybodyGets,
  MEMBERS,
  ROOM_ADMINS,
  ROOM_AND_INSTANCE_ADMINS,
  ROOM_MEMBERS,
  ROOM_READERS,
  ROOM_WRITERS,
} from "./permissions.ts";
import type { Samples } from "./sample.ts";

const POLL = { question: "Tea?", options: ["yes", "no"] };

export const samples = {
  saveDraft: {
    calls: [{ inRoom: ROOM_MEMBERS, request: ({ roomId }) => ({ roomId, text: "half" }) }],
    command: {
      roomId,
      threadRootSeq: fc.nat(2),
      text: text("", "half a", "\0"),
      replyToSeq: fc.nat(2),
      deviceId: text("desk", "phone"),
      baseRevision: fc.oneof(fc.constant(0), fc.nat(60)),
      requestId,
    },
  },
  listDrafts: { calls: [{ byRole: EVERYBODY }] },
  edit: {
    calls: [
      {
        when: "edit a message by the room owner",
        inRoom: { ...ROOM_ADMINS, muted: "MUTED", admin: "PERMISSION_DENIED", blocked: "BLOCKED" },
        request: ({ roomId }) => ({ roomId, seq: 2, body: "hi" }),
      },
    ],
    scope: "write",
    command: {
      roomId,
      seq,
      body: text("hello again", "better"),
      expectedVersion: fc.oneof({ weight: 6, arbitrary: fc.constantFrom(0, 1) }, fc.nat()),
      removedFileIds: fc.oneof({ weight: 3, arbitrary: fc.constant([]) }, fc.tuple(someId)),
      allowEmptyBody: fc.constantFrom(false, false, false, true),
    },
    weight: 3,
    sharedWith: "room",
  },
  delete: {
    calls: [
      {
        when: "delete a message by the room owner",
        inRoom: { ...ROOM_AND_INSTANCE_ADMINS, blocked: "PERMISSION_DENIED" },
        request: ({ roomId }) => ({ roomId, seqs: [2] }),
      },
    ],
    scope: "write",
    command: {
      roomId,
      seqs: fc.oneof(
        seq.map((one) => [one]),
        fc.array(seq, { maxLength: 4 }),
      ),
    },
    weight: 3,
  },
  addEmoji: {
    calls: [{ byRole: MEMBERS, request: () => ({ name: "ship", data: png(8) }) }],
    command: { name: text("ship", "!"), data: token, mediaType: text("image/png") },
    weight: RARE,
    sharedWith: "everybody",
  },
  removeEmoji: {
    calls: [{ byRole: MEMBERS, request: () => ({ name: "ship" }) }],
    command: { name: text("ship"), requestId },
    weight: RARE,
    sharedWith: "admins",
  },
  listEmoji: { calls: [{ byRole: EVERYBODY }], scope: "any" },
  getEmoji: { calls: [{ byRole: EVERYBODY, request: () => ({ name: "ship" }) }], scope: "any" },
  findMessageAt: {
    calls: [{ inRoom: ROOM_READERS, request: ({ roomId }) => ({ roomId }) }],
    scope: "read",
  },
  setLinkPreviews: {
    calls: [{ byRole: ADMINS, request: () => ({ enabled: true }) }],
    command: { enabled: fc.boolean(), requestId },
  },
  getLinkPreviews: { calls: [{ byRole: EVERYBODY }] },
  removeLinkPreviews: {
    calls: [
      {
        when: "remove the previews of a message by the room owner",
        inRoom: { ...ROOM_ADMINS, admin: "PERMISSION_DENIED", blocked: "PERMISSION_DENIED" },
        request: ({ roomId }) => ({ roomId, seq: 2 }),
      },
    ],
    command: { roomId, seq, requestId },
  },
  addLinkPicture: {
    command: {
      messageId: botId,
      size: fc.constantFrom(1, 2),
      sha256: inviteSecret,
      offset: fc.nat(1),
      data: fc.constant(new Uint8Array(1)),
    },
  },
  addLinkPreview: {
    command: {
      messageId: botId,
      url: text("https://a.test/"),
      title: text("A"),
      description: text("", "B"),
      sha256: maybeInvite,
    },
  },
  suggestPeople: {
    calls: [{ inRoom: ROOM_READERS, request: ({ roomId }) => ({ roomId, text: "nina" }) }],
  },
  checkMentions: {
    calls: [{ inRoom: ROOM_READERS, request: ({ roomId }) => ({ roomId, body: "@owner @nina" }) }],
  },
  history: {
    calls: [{ inRoom: ROOM_READERS, request: ({ roomId }) => ({ roomId }) }],
    scope: "read",
  },
  markActivityRead: {
    calls: [{ byRole: EVERYBODY, request: () => ({ noticeIds: [1] }) }],
    command: { noticeIds: fc.array(fc.nat(80), { maxLength: 51, size: "max" }) },
  },
  react: {
    calls: [
      {
        inRoom: ROOM_WRITERS,
        request: ({ roomId }) => ({ roomId, seq: 2, emoji: "👍", add: true }),
      },
    ],
    scope: "react",
    command: { roomId, seq, emoji: text("+1", "\u2764\ufe0f"), add: fc.boolean() },
    weight: 4,
    sharedWith: "room",
  },
  createPoll: {
    calls: [{ inRoom: ROOM_WRITERS, request: ({ roomId }) => ({ roomId, ...POLL }) }],
    scope: "write",
    sharedWith: "room",
  },
  vote: {
    calls: [{ inRoom: ROOM_WRITERS, request: ({ roomId }) => ({ roomId, seq: 4, options: [1] }) }],
    command: {
      roomId,
      seq,
      options: fc.array(fc.nat(3), { maxLength: 2 }),
      baseRevision: fc.nat(60),
      requestId,
    },
  },
  closePoll: {
    calls: [
      {
        when: "close a poll by the room owner",
        inRoom: { ...ROOM_ADMINS, blocked: "PERMISSION_DENIED" },
        request: ({ roomId }) => ({ roomId, seq: 4 }),
      },
    ],
    scope: "write",
    command: { roomId, seq, requestId },
    weight: RARE,
  },
  getPoll: {
    calls: [{ inRoom: ROOM_READERS, request: ({ roomId }) => ({ roomId, seq: 4, votersOf: 1 }) }],
    scope: "read",
  },
  saveMessage: {
    calls: [{ inRoom: ROOM_MEMBERS, request: ({ roomId }) => ({ roomId, seq: 2, saved: true }) }],
    command: { roomId, seq, saved: fc.boolean(), requestId },
  },
  listSaved: { calls: [{ byRole: EVERYBODY }] },
  addReminder: {
    calls: [
      { inRoom: ROOM_READERS, request: ({ roomId, dueAtMs }) => ({ roomId, seq: 2, dueAtMs }) },
    ],
    command: {
      dueAtMs,
      text: text("", "Call"),
      roomId,
      seq,
      requestId,
      clientReminderId: maybe(clientId),
    },
  },
  scheduleMessage: {
    calls: [
      { inRoom: ROOM_WRITERS, request: ({ roomId, dueAtMs }) => ({ roomId, body: "hi", dueAtMs }) },
    ],
    command: {
      dueAtMs,
      send: fc
        .record({ roomId, body: text("soon"), threadRootSeq, clientMessageId: clientId })
        .map((fields) => messageOf(SendCommand, fields)),
    },
    sharedWith: "room",
  },
  rescheduleLater: {
    calls: [
      {
        when: "move what somebody else has scheduled",
        byRole: everybodyGets("LATER_NOT_FOUND"),
        request: ({ laterId: id, dueAtMs }) => ({ id, dueAtMs }),
      },
    ],
    command: { id: laterId, dueAtMs, requestId },
  },
  editScheduled: {
    calls: [
      {
        when: "edit what somebody else has scheduled",
        byRole: everybodyGets("LATER_NOT_FOUND"),
        request: ({ laterId: id }) => ({ id, body: "mine" }),
      },
    ],
    command: {
      id: laterId,
      body: text("", "sooner"),
      mentionIds: fc.array(accountId, { maxLength: 2 }),
      mentionsRoom: fc.boolean(),
    },
    sharedWith: "room",
  },
  sendScheduled: {
    calls: [
      {
        when: "send what somebody else has scheduled",
        byRole: everybodyGets("LATER_NOT_FOUND"),
        request: ({ laterId: id }) => ({ id }),
      },
    ],
    command: { id: laterId, requestId },
  },
  removeLater: {
    calls: [
      {
        when: "remove what somebody else has scheduled",
        byRole: everybodyGets("LATER_NOT_FOUND"),
        request: ({ laterId: id }) => ({ id }),
      },
    ],
    scope: "write",
    command: { id: laterId, requestId },
  },
  listLater: { calls: [{ byRole: EVERYBODY }] },
  fireLater: { command: { id: laterId }, weight: 3 },
  addRepeatingReminder: {
    calls: [
      {
        when: "remind themselves",
        byRole: EVERYBODY,
        request: () => ({ repeat: DAILY, text: "hi" }),
      },
      {
        when: "remind a room",
        inRoom: ROOM_WRITERS,
        request: ({ roomId }) => ({ repeat: DAILY, text: "hi", roomId }),
      },
    ],
    command: {
      repeat: fc.constantFrom(DAILY, DAILY, DAILY, { ...DAILY, dayOfMonth: 32 }, undefined),
      dueAtMs,
      text: text("Call"),
      send: fc.option(
        fc
          .record({ roomId, body: text("again"), clientMessageId: clientId })
          .map((fields) => messageOf(SendCommand, fields)),
        { nil: undefined },
      ),
    },
    sharedWith: "room",
  },
  listRoomReminders: { calls: [{ inRoom: ROOM_READERS, request: ({ roomId }) => ({ roomId }) }] },
  stopRoomReminder: {
    calls: [
      {
        when: "stop what is not a room's repeating reminder",
        byRole: everybodyGets("LATER_NOT_FOUND"),
        request: ({ laterId: id }) => ({ id }),
      },
    ],
    command: { id: repeatingId, requestId },
  },
  fireRepeatingReminder: {
    command: {
      id: repeatingId,
      occurrenceMs: dueAtMs,
      nextOccurrenceMs: dueAtMs.map((ms) => ms + 500),
    },
    weight: 3,
  },
  search: {
    calls: [
      { byRole: EVERYBODY, request: () => ({ query: "whisper" }) },
      {
        byRole: { ...MEMBERS, guest: "ACCOUNT_NOT_FOUND" },
        request: () => ({ query: "from:nina" }),
      },
      {
        byRole: { ...MEMBERS, guest: "ACCOUNT_NOT_FOUND" },
        request: () => ({ query: "from:known", lenient: true }),
      },
    ],
    scope: "read",
  },
  markSeen: {
    calls: [{ inRoom: ROOM_MEMBERS, request: ({ roomId }) => ({ roomId, seqs: [1], seen: true }) }],
    command: {
      roomId,
      seqs: fc.array(fc.nat(12), { maxLength: 4 }),
      seen: fc.boolean(),
      requestId,
    },
  },
  listSeen: { calls: [{ byRole: EVERYBODY }] },
  followThread: {
    calls: [{ inRoom: ROOM_MEMBERS, request: ({ roomId }) => ({ roomId, seq: 2, follow: true }) }],
    command: { roomId, seq, follow: fc.boolean() },
    weight: 2,
  },
  markThreadUnread: {
    calls: [{ inRoom: ROOM_MEMBERS, request: ({ roomId }) => ({ roomId, seq: 3 }) }],
    command: { roomId, seq },
    weight: 2,
  },
  thread: {
    calls: [{ inRoom: ROOM_READERS, request: ({ roomId }) => ({ roomId, threadRootSeq: 2 }) }],
    scope: "read",
  },
  markRead: {
    calls: [{ inRoom: ROOM_MEMBERS, request: ({ roomId }) => ({ roomId, seq: 1 }) }],
    scope: "read",
    command: { roomId, seq, threadRootSeq },
    weight: 3,
  },
  unread: { calls: [{ byRole: EVERYBODY }], scope: "read" },
} satisfies Partial<Samples>;

export const situations: Situations = {
  async "a poll is anonymous, gets a late vote, and ends"({ smallWorld }) {
    const { world, roomId, asRoot, root } = await smallWorld();
    const at = { roomId, seq: 2 };
    const earlier = uuid(Math.floor(world.clock.wallMs()) - 1, 0);
    await asRoot("createPoll", { roomId, ...POLL, anonymous: true });
    await root("getPoll", { ...at, votersOf: 1 });
    await asRoot("vote", at);
    await root("vote", { ...at, requestId: earlier });
    await asRoot("closePoll", at);
    await root("vote", at);
    await asRoot("setRoomRules", { roomId, archived: true });
    await root("closePoll", at);
  },
  async "nobody could read a poll"({ smallWorld }) {
    const { asRoot, root } = await smallWorld();
    const roomId = (await asRoot("openDirect", { username: "ann" })).room?.id ?? 0;
    await asRoot("setAccountActive", { username: "ann", active: false });
    await root("createPoll", { roomId, ...POLL });
    await asRoot("removeAccount", { username: "ann" });
    await root("createPoll", { roomId, ...POLL });
  },
  async "a scheduled message's thread is deleted"({ smallWorld }) {
    const { world, roomId, asRoot, root } = await smallWorld();
    const dueAtMs = Math.floor(world.clock.wallMs()) + 60_000;
    const { id } = await asRoot("scheduleMessage", {
      roomId,
      threadRootSeq: 1,
      body: "a",
      dueAtMs,
    });
    await asRoot("delete", { roomId, seqs: [1] });
    await root("sendScheduled", { id });
  },
  async "emoji are somebody else's, or too many"({ smallWorld }) {
    const { asRoot, root, ann } = await smallWorld();
    const ship = { name: "ship", data: png(8) };
    await withLimitsReached(() => root("addEmoji", ship));
    await asRoot("addEmoji", ship);
    await ann("addEmoji", ship);
    await ann("removeEmoji", ship);
  },
};
