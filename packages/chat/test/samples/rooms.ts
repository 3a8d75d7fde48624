import { RoomRole, RoomVisibility } from "@parley/protocol";
import * as fc from "fast-check";
import { type Situations, withLimitsReached } from "../support/refusals.ts";
import { HOUR_MS } from "../world.ts";
import {
  accountId,
  choice,
  inviteSecret,
  maybeInvite,
  RARE,
  requestId,
  roomId,
  seq,
  someId,
  text,
} from "./fields.ts";
import {
  ADMINS,
  EVERYBODY,
  MEMBERS,
  ROOM_ADMINS,
  ROOM_AND_INSTANCE_ADMINS,
  ROOM_MEMBERS,
  ROOM_READERS,
} from "./permissions.ts";
import type { Samples } from "./sample.ts";

const { ROOM_VISIBILITY_PUBLIC: PUBLIC, ROOM_VISIBILITY_PRIVATE: PRIVATE } = RoomVisibility;

export const samples = {
  openGroup: {
    calls: [
      {
        byRole: { ...MEMBERS, guest: "ACCOUNT_NOT_FOUND" },
        request: () => ({ usernames: ["nina", "paul"] }),
      },
    ],
    scope: "write",
    command: {
      accountIds: fc.oneof(fc.subarray([1, 2, 3, 4], { minLength: 3 }), fc.array(accountId)),
    },
  },
  createInvite: {
    calls: [
      {
        inRoom: {
          ...ROOM_ADMINS,
          muted: { public: "ok", private: "PERMISSION_DENIED" },
          member: { public: "ok", private: "PERMISSION_DENIED" },
        },
        request: ({ roomId }) => ({ roomId, secret: "s".repeat(22) }),
      },
    ],
    command: {
      roomId: fc.oneof({ weight: 6, arbitrary: roomId }, fc.constant(0)),
      secretHash: fc.oneof({ weight: 9, arbitrary: inviteSecret }, fc.constant(new Uint8Array(31))),
      ttlMs: fc.constantFrom(0, 500, HOUR_MS, Number.MAX_SAFE_INTEGER),
      usesMax: fc.constantFrom(0, 1, 2, 100_001),
      guest: fc.constantFrom(undefined, undefined, true),
    },
    weight: 4,
  },
  revokeInvite: {
    calls: [
      {
        when: "revoke an invite that is neither theirs nor to a room of which they are an admin",
        byRole: { ...ADMINS, guest: "INVITE_NOT_FOUND", member: "INVITE_NOT_FOUND" },
        request: ({ inviteId }) => ({ inviteId }),
      },
    ],
    command: { inviteId: someId },
  },
  listInvites: {
    calls: [{ inRoom: ROOM_READERS, request: ({ roomId }) => ({ roomId }) }, { byRole: EVERYBODY }],
  },
  joinRoom: {
    calls: [{ inRoom: ROOM_READERS, request: ({ roomId }) => ({ roomId }) }],
    scope: "join",
    command: { roomId, inviteHash: maybeInvite },
    weight: 3,
  },
  leaveRoom: {
    calls: [
      {
        inRoom: { ...ROOM_MEMBERS, blocked: "DIRECT_ROOM" },
        request: ({ roomId }) => ({ roomId }),
      },
    ],
    scope: "any",
    command: { roomId },
  },
  inviteMember: {
    calls: [
      {
        inRoom: {
          ...ROOM_AND_INSTANCE_ADMINS,
          muted: "ok",
          member: "ok",
          guest: "ACCOUNT_NOT_FOUND",
        },
        request: ({ roomId }) => ({ roomId, username: "nina" }),
      },
    ],
    scope: "rooms",
    command: { roomId, accountId },
    weight: 2,
  },
  removeMember: {
    calls: [
      {
        inRoom: ROOM_AND_INSTANCE_ADMINS,
        request: ({ roomId }) => ({ roomId, username: "paul", ban: true }),
      },
    ],
    scope: "rooms",
    command: { roomId, accountId, ban: fc.boolean() },
    weight: 2,
  },
  setRole: {
    calls: [
      {
        inRoom: { ...ROOM_AND_INSTANCE_ADMINS, admin: "PERMISSION_DENIED" },
        request: ({ roomId }) => ({ roomId, username: "paul", role: RoomRole.ROOM_ROLE_ADMIN }),
      },
    ],
    command: { roomId, accountId, role: fc.constantFrom(0, 1, 2, 3, -1) },
  },
  listMembers: {
    calls: [
      { inRoom: ROOM_READERS, request: ({ roomId }) => ({ roomId }) },
      {
        when: "list the banned",
        inRoom: {
          ...ROOM_AND_INSTANCE_ADMINS,
          stranger: "PERMISSION_DENIED",
          blocked: "PERMISSION_DENIED",
        },
        request: ({ roomId }) => ({ roomId, banned: true }),
      },
    ],
    scope: "people",
  },
  muteMember: {
    calls: [
      {
        inRoom: ROOM_AND_INSTANCE_ADMINS,
        request: ({ roomId }) => ({ roomId, username: "paul", muted: true }),
      },
    ],
    command: {
      roomId,
      accountId,
      muted: fc.oneof(fc.constant(true), fc.boolean()),
      durationMs: fc.constantFrom(0, 1, 60_000),
    },
    weight: 6,
  },
  pin: {
    calls: [
      {
        inRoom: { ...ROOM_ADMINS, blocked: "BLOCKED" },
        request: ({ roomId }) => ({ roomId, seq: 2, pinned: true }),
      },
    ],
    scope: "pins",
    command: { roomId, seq, pinned: fc.boolean() },
    weight: 3,
  },
  setPinning: {
    calls: [{ inRoom: ROOM_ADMINS, request: ({ roomId }) => ({ roomId, membersPin: true }) }],
    command: { roomId, membersPin: fc.boolean(), requestId },
  },
  listPins: {
    calls: [{ inRoom: ROOM_READERS, request: ({ roomId }) => ({ roomId }) }],
    scope: "read",
  },
  listRoomEvents: {
    calls: [{ inRoom: ROOM_READERS, request: ({ roomId }) => ({ roomId }) }],
    scope: "read",
  },
  setRoomRules: {
    calls: [
      { inRoom: ROOM_AND_INSTANCE_ADMINS, request: ({ roomId }) => ({ roomId, archived: true }) },
    ],
    scope: "rooms",
    command: {
      roomId,
      archived: choice,
      announcements: choice,
      isDefault: choice,
      requestId,
    },
    weight: RARE,
  },
  createRoom: {
    calls: [{ byRole: MEMBERS, request: () => ({ name: "mine", visibility: PRIVATE }) }],
    scope: "rooms",
    command: {
      name: text("One", "Two"),
      nameKey: text("one", "room 0", "room 1"),
      visibility: fc.constantFrom(0, 1, 2, 3, 7 as never),
      topic: text("", "talk"),
    },
    sharedWith: "room",
  },
  updateRoom: {
    calls: [
      {
        when: "change the name or topic",
        inRoom: ROOM_AND_INSTANCE_ADMINS,
        request: ({ roomId }) => ({ roomId, topic: "news" }),
      },
      {
        when: "change the visibility",
        inRoom: { ...ROOM_AND_INSTANCE_ADMINS, admin: "PERMISSION_DENIED" },
        request: ({ roomId, visibility }) => ({
          roomId,
          visibility: visibility === PUBLIC ? PRIVATE : PUBLIC,
        }),
      },
    ],
    scope: "rooms",
    command: {
      roomId,
      name: text("Three", "One"),
      nameKey: text("three", "one"),
      topic: text("", "more"),
      visibility: fc.constantFrom(0, 1, 2, 3),
      history: fc.constantFrom(0, 1, 2, 3 as never),
      clearTopic: fc.boolean(),
    },
    sharedWith: "room",
  },
  deleteRoom: {
    calls: [
      {
        inRoom: { ...ROOM_AND_INSTANCE_ADMINS, admin: "PERMISSION_DENIED" },
        request: ({ roomId }) => ({ roomId }),
      },
    ],
    command: { roomId },
  },
  listRooms: {
    calls: [{ byRole: EVERYBODY }, { byRole: EVERYBODY, request: () => ({ public: true }) }],
    scope: "any",
  },
  updateSidebar: {
    calls: [{ byRole: EVERYBODY, request: () => ({ quietHidden: true }) }],
    command: {
      quietHidden: fc.option(fc.boolean(), { nil: undefined }),
      roomsFolded: fc.option(fc.boolean(), { nil: undefined }),
      requestId,
    },
  },
  closeConversation: {
    calls: [
      {
        inRoom: {
          ...ROOM_MEMBERS,
          muted: "INVALID_ARGUMENT",
          member: "INVALID_ARGUMENT",
          admin: "INVALID_ARGUMENT",
          owner: "INVALID_ARGUMENT",
          guest: "INVALID_ARGUMENT",
        },
        request: ({ roomId }) => ({ roomId, seq: 1 }),
      },
    ],
    command: { roomId, seq, requestId },
  },
  saveSection: {
    calls: [{ byRole: EVERYBODY, request: () => ({ name: "Work" }) }],
    command: {
      sectionId: fc.oneof(fc.constant(0), fc.nat(60)),
      name: fc.constantFrom(undefined, "", "Work"),
      folded: fc.constantFrom(undefined, true),
      position: fc.constantFrom(undefined, 0, 99),
      addRoomIds: fc.array(roomId, { maxLength: 2 }),
      removeRoomIds: fc.array(roomId, { maxLength: 1 }),
      requestId,
    },
  },
  deleteSection: {
    calls: [{ byRole: EVERYBODY, request: () => ({ sectionId: 1 }) }],
    command: { sectionId: fc.nat(60), requestId },
  },
  getSidebar: { calls: [{ byRole: EVERYBODY, request: () => ({ withNewest: true }) }] },
} satisfies Partial<Samples>;

export const situations: Situations = {
  async "a sidebar has all the sections it may"({ smallWorld }) {
    const { root } = await smallWorld();
    await withLimitsReached(() => root("saveSection", { name: "Work" }));
  },
};
