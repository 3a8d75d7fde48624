import { ImportedMessage, messageOf, RoomVisibility } from "@parley/protocol";
import * as fc from "fast-check";
import { UNKNOWN } from "../support/permission-fixture.ts";
import { type Situations, withLimitsReached } from "../support/refusals.ts";
import {
  accountId,
  clientFileId,
  clientId,
  flag,
  RARE,
  requestId,
  roomId,
  seq,
  text,
  threadRootSeq,
  token,
} from "./fields.ts";
import { EVERYBODY, everybodyGets, MEMBERS, OWNER, ROOM_WRITERS } from "./permissions.ts";
import type { Samples } from "./sample.ts";

const { ROOM_VISIBILITY_PUBLIC: PUBLIC } = RoomVisibility;

const importedName = text("anna", "past");
const key = text("1", "2", "3", "");
const none = fc.constant("");
const roomOrMadeId = fc.oneof(roomId, fc.integer({ min: 38, max: 50 }));
const importId = fc.oneof({ weight: 2, arbitrary: fc.constant(undefined) }, roomOrMadeId);
const fewPeople = fc.array(accountId, { maxLength: 2 });
const reaction = fc.record({ emoji: importedName, count: seq, accountIds: fewPeople });
const message = fc.record({
  roomId: roomOrMadeId,
  key,
  threadKey: key,
  authorId: accountId,
  body: importedName,
  editedAtMs: seq,
  kind: fc.constantFrom(0, 0, 1, 2, 3),
  reactions: fc.array(reaction, { maxLength: 2 }),
});
const member = fc.record({ accountId, role: fc.constant(3), hiddenUpToKey: key, banned: flag });

export const samples = {
  beginExport: {
    calls: [
      { byRole: EVERYBODY },
      { when: "export everything", byRole: OWNER, request: () => ({ everything: true }) },
    ],
    command: { everything: flag },
    weight: RARE,
  },
  endExport: {
    calls: [{ byRole: EVERYBODY, request: () => ({ exportId: 1 }) }],
    command: { exportId: roomOrMadeId },
    weight: RARE,
  },
  exportPeople: {
    calls: [{ byRole: everybodyGets("INVALID_ARGUMENT"), request: () => ({ exportId: 1 }) }],
  },
  exportRooms: {
    calls: [{ byRole: everybodyGets("INVALID_ARGUMENT"), request: () => ({ exportId: 1 }) }],
  },
  exportMessages: {
    calls: [{ byRole: everybodyGets("INVALID_ARGUMENT"), request: () => ({ exportId: 1 }) }],
  },
  beginImport: {
    calls: [{ byRole: OWNER, request: () => ({ fingerprint: "f", source: "slack" }) }],
    command: { fingerprint: key, source: importedName, label: importedName, requestId },
    sharedWith: "admins",
    weight: RARE,
  },
  finishImport: {
    calls: [{ byRole: { ...OWNER, owner: "INVALID_ARGUMENT" }, request: () => ({ importId: 1 }) }],
    command: { importId: roomOrMadeId, counts: fc.constant(undefined), requestId },
    weight: RARE,
  },
  undoImport: {
    calls: [{ byRole: { ...OWNER, owner: "INVALID_ARGUMENT" }, request: () => ({ importId: 1 }) }],
    command: { importId: roomOrMadeId, requestId },
    weight: RARE,
  },
  listImports: { calls: [{ byRole: OWNER }] },
  importPicture: {
    calls: [{ byRole: OWNER, request: () => ({ accountId: 1 }) }],
    command: {
      accountId: roomOrMadeId,
      data: fc.uint8Array({ maxLength: 4 }),
      mediaType: text("image/png"),
    },
    weight: RARE,
  },
  findImported: { calls: [{ byRole: OWNER }] },
  importMessages: { calls: [{ byRole: OWNER }] },
  importMessage: {
    command: {
      message: message.map((it) => messageOf(ImportedMessage, it)),
      afterKey: none,
      importId,
    },
    weight: RARE,
  },
  markImportRead: { command: { roomId: roomOrMadeId, seq }, weight: RARE },
  importPerson: {
    calls: [{ byRole: OWNER, request: () => ({ key: "p" }) }],
    command: {
      key: importedName,
      username: importedName,
      usernameKey: importedName,
      displayName: importedName,
      email: none,
      standing: fc.constant(undefined),
      accountId: seq,
      sealKey: token,
      importId,
    },
    weight: RARE,
  },
  importRoom: {
    calls: [{ byRole: OWNER, request: () => ({ key: "r", visibility: PUBLIC }) }],
    command: {
      key,
      name: importedName,
      nameKey: importedName,
      topic: none,
      visibility: fc.constantFrom(1, 2, 3),
      createdAtMs: seq,
      archived: flag,
      announcements: flag,
      historyOpen: flag,
      accountIds: fewPeople,
      merge: flag,
      importId,
    },
    weight: RARE,
  },
  importMembers: {
    calls: [{ byRole: { ...OWNER, owner: "ROOM_NOT_FOUND" }, request: () => ({ roomId: 1 }) }],
    command: { roomId: roomOrMadeId, members: fc.array(member, { maxLength: 2 }) },
    weight: RARE,
  },
  importFollowers: {
    calls: [{ byRole: { ...OWNER, owner: "ROOM_NOT_FOUND" }, request: () => ({ roomId: 1 }) }],
    command: {
      roomId: roomOrMadeId,
      followers: fc.array(fc.record({ accountId, threadKey: key }), { maxLength: 2 }),
      requestId,
    },
    weight: RARE,
  },
  importUserGroup: {
    calls: [{ byRole: OWNER, request: () => ({ name: "elders" }) }],
    command: { name: importedName, nameKey: importedName },
    sharedWith: "everybody",
    weight: RARE,
  },
  reassignImported: {
    calls: [
      {
        byRole: { ...OWNER, owner: "ACCOUNT_NOT_FOUND" },
        request: () => ({ accountId: 9_998, receiverId: 9_999 }),
      },
    ],
    command: { accountId: roomOrMadeId, receiverId: accountId, requestId },
    weight: RARE,
  },
  openDirect: {
    calls: [
      { byRole: { ...MEMBERS, guest: "ACCOUNT_NOT_FOUND" }, request: () => ({ username: "nina" }) },
      {
        byRole: { ...MEMBERS, guest: "ACCOUNT_NOT_FOUND" },
        request: () => ({ username: "nina,paul" }),
      },
    ],
    scope: "write",
    command: { accountId },
  },
  send: {
    calls: [
      {
        inRoom: ROOM_WRITERS,
        request: ({ roomId }) => ({ roomId, body: "hi", clientMessageId: "hi" }),
      },
    ],
    scope: "write",
    command: {
      roomId,
      body: text("hello", "how are you?", "x".repeat(300)),
      clientMessageId: clientId,
      replyToSeq: fc.oneof({ weight: 3, arbitrary: fc.constant(0) }, seq),
      afterClientMessageId: fc.oneof({ weight: 3, arbitrary: fc.constant("") }, clientId),
      mentionIds: fc.oneof(
        { weight: 3, arbitrary: fc.constant([]) },
        { weight: 3, arbitrary: fc.array(accountId, { maxLength: 4 }) },
        { weight: 1, arbitrary: fc.constant(Array(51).fill(1)) },
      ),
      mentionsRoom: fc.oneof({ weight: 4, arbitrary: fc.constant(false) }, fc.boolean()),
      threadRootSeq,
      clientFileIds: fc.oneof(
        { weight: 4, arbitrary: fc.constant([]) },
        { weight: 1, arbitrary: fc.uniqueArray(clientFileId, { maxLength: 3 }) },
        { weight: 1, arbitrary: fc.constant(["f1", "f1"]) },
      ),
    },
    weight: 8,
    sharedWith: "room",
  },
  previewUndoImports: { calls: [{ byRole: OWNER }] },
  undoImports: {
    calls: [{ byRole: OWNER }],
    command: { requestId },
    weight: RARE,
  },
} satisfies Partial<Samples>;

export const situations: Situations = {
  async "an import names what is not there, or is not the owner's"({ smallWorld }) {
    const { asRoot, root, ann } = await smallWorld();
    const room = { key: "r", visibility: 1 } as const;
    await ann("importRoom", room);
    await ann("importPerson", { key: "p" });
    for (const ask of [root, ann]) await ask("importUserGroup", { name: "ann" });
    await ann("beginExport", { everything: true });
    await root("importPerson", { key: "p", accountId: UNKNOWN });
    for (const ask of [root, ann])
      await ask("reassignImported", { accountId: UNKNOWN, receiverId: UNKNOWN + 1 });
    await root("importRoom", { key: "d", visibility: 3, accountIds: [UNKNOWN] });
    const { accountId } = await asRoot("importPerson", { key: "p" });
    await withLimitsReached(() =>
      root("importRoom", { key: "d", visibility: 3, accountIds: [accountId] }),
    );
    await asRoot("deleteRoom", await asRoot("importRoom", room));
    await root("importRoom", room);
  },
};
