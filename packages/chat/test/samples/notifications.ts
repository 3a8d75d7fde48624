import { messageOf, PushSubscription } from "@parley/protocol";
import * as fc from "fast-check";
import { SUBSCRIPTION } from "../stories.ts";
import { FILE } from "../support/permission-fixture.ts";
import type { Situations } from "../support/refusals.ts";
import {
  accountId,
  email,
  flag,
  madeId,
  RARE,
  requestId,
  roomId,
  text,
  token,
  zeros,
} from "./fields.ts";
import { EVERYBODY, everybodyGets, ROOM_MEMBERS } from "./permissions.ts";
import type { Samples } from "./sample.ts";

export const samples = {
  listActivity: { calls: [{ byRole: EVERYBODY }] },
  listThreads: { calls: [{ byRole: EVERYBODY }] },
  listInbox: { calls: [{ byRole: EVERYBODY }] },
  markInbox: {
    calls: [
      { inRoom: ROOM_MEMBERS, request: ({ roomId }) => ({ roomId, seqs: [1], unread: true }) },
    ],
    command: {
      roomId,
      seqs: fc.array(fc.nat(12), { maxLength: 4 }),
      unread: fc.boolean(),
      requestId,
    },
  },
  queueDigest: { command: { accountId }, weight: RARE },
  setDigest: {
    calls: [{ byRole: EVERYBODY }],
    command: { enabled: flag, requestId },
    weight: RARE,
  },
  unsubscribe: { command: { accountId }, weight: RARE },
  addMailedLink: { command: { mailId: madeId, secretHash: token, email }, weight: RARE },
  settleMail: {
    command: {
      mailId: madeId,
      attempts: fc.nat(1),
      problem: text("", "no"),
      permanent: flag,
      digestRevision: madeId,
    },
    weight: RARE,
  },
  getNotifications: { calls: [{ byRole: EVERYBODY }] },
  setNotifications: {
    calls: [{ byRole: EVERYBODY, request: () => ({ keywords: ["outage"] }) }],
    command: {
      level: fc.constantFrom(undefined, 0, 1, 4, 5),
      keywords: fc.array(text("hello", "outage"), { maxLength: 2 }),
      clearKeywords: fc.boolean(),
      quietHours: fc.constantFrom(
        undefined,
        { startMinute: 1_320, endMinute: 420, timeZone: "Europe/Berlin" },
        { startMinute: 0, endMinute: 1_440, timeZone: "" },
      ),
      clearQuietHours: fc.boolean(),
      quietDays: fc.constantFrom(
        undefined,
        { days: [6, 7], timeZone: "Europe/Berlin" },
        { days: [], timeZone: "" },
        { days: [7, 6], timeZone: "Europe/Berlin" },
      ),
      pausedUntilMs: fc.constantFrom(undefined, 0, Number.MAX_SAFE_INTEGER),
      requestId,
    },
  },
  setRoomNotifications: {
    calls: [{ inRoom: ROOM_MEMBERS, request: ({ roomId }) => ({ roomId, level: 1 }) }],
    command: {
      roomId,
      level: fc.constantFrom(0, 1, 2, 3, 4, 5),
      requestId,
    },
    weight: 2,
  },
  getPush: { calls: [{ byRole: EVERYBODY }] },
  // Push is turned off in the fixture.
  createPushKey: {
    calls: [{ byRole: everybodyGets("PERMISSION_DENIED") }],
    command: { publicKey: zeros(65, 0), privateKey: zeros(32) },
    weight: RARE,
  },
  setPush: {
    calls: [{ byRole: EVERYBODY }],
    command: { sessionId: accountId, subscription: fc.constantFrom(undefined, SUBSCRIPTION) },
  },
  recordPushes: {
    command: {
      results: fc.array(
        fc.record({
          sessionId: accountId,
          messageId: fc.nat(200),
          failed: fc.boolean(),
          gone: fc.boolean(),
          isNotice: fc.boolean(),
        }),
        { maxLength: 3 },
      ),
    },
  },
} satisfies Partial<Samples>;

export const situations: Situations = {
  async "push is turned off, and an upload has expired"({ smallWorld }) {
    const { root } = await smallWorld();
    const keys = { p256dh: new Uint8Array(65), auth: new Uint8Array(16) };
    const subscription = messageOf(PushSubscription, { ...keys, endpoint: "https://push.test/" });
    await root("setPush", { subscription });
    await root("upload", { ...FILE, size: 2, offset: 1 });
  },
};
