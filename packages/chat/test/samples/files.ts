import { LIMITS } from "@parley/protocol";
import * as fc from "fast-check";
import { sha256Of } from "../../src/util/sha256.ts";
import { MemoryBucket } from "../support/bucket.ts";
import { FILE } from "../support/permission-fixture.ts";
import type { Situations } from "../support/refusals.ts";
import { clientFileId, text, zeros } from "./fields.ts";
import { ADMINS, EVERYBODY, everybodyGets, ROOM_READERS } from "./permissions.ts";
import type { Samples } from "./sample.ts";

export const samples = {
  download: {
    calls: [
      {
        inRoom: { ...ROOM_READERS, banned: "FILE_NOT_FOUND" },
        request: ({ fileId }) => ({ fileId }),
      },
    ],
    scope: "read",
  },
  getFileLink: {
    calls: [
      {
        inRoom: { ...ROOM_READERS, banned: "FILE_NOT_FOUND" },
        request: ({ fileId }) => ({ fileId }),
      },
    ],
  },
  listFiles: {
    calls: [{ inRoom: ROOM_READERS, request: ({ roomId }) => ({ roomId }) }],
    scope: "read",
  },
  setFileQuota: {
    calls: [{ byRole: ADMINS, request: () => ({ bytes: 2 ** 30 }) }],
    command: { bytes: fc.constantFrom(2 ** 23, 2 ** 50, 2 ** 23 - 1, 0) },
  },
  setAccountFileQuota: {
    calls: [{ byRole: ADMINS, request: () => ({ bytes: 2 ** 30 }) }],
    command: { bytes: fc.constantFrom(2 ** 23, 0) },
  },
  moveFile: {
    command: {
      fileId: fc.nat(40),
      folder: text("a", "b"),
      copied: fc.boolean(),
      pieceSha256s: fc.array(zeros(32), { maxLength: 1 }),
    },
  },
  sweepFiles: { command: { abandonedIds: fc.array(fc.nat(40)), removedIds: fc.array(fc.nat(40)) } },
  beginUpload: {
    calls: [{ byRole: EVERYBODY, request: () => FILE }],
    scope: "files",
    command: {
      clientFileId,
      name: text("b.txt", "c"),
      size: fc.constantFrom(4, 0, 2 ** 30),
      folder: text("", "a"),
    },
    sharedWith: "room",
  },
  uploadPiece: {
    calls: [
      {
        when: "add to a file that is not theirs",
        byRole: everybodyGets("FILE_NOT_FOUND"),
        request: () => ({ ...FILE, fileId: 1 }),
      },
    ],
    scope: "files",
    command: {
      fileId: fc.nat(40),
      offset: fc.constantFrom(0, 4),
      size: fc.constant(4),
      data: zeros(4, 0),
      pieceSha256: zeros(0, 32),
      hashBefore: zeros(0),
      hashAfter: zeros(32),
      preview: zeros(0),
    },
    sharedWith: "room",
  },
  cancelUpload: {
    calls: [{ byRole: EVERYBODY, request: () => FILE }],
    scope: "files",
    command: { clientFileId },
  },
  upload: {
    calls: [{ byRole: EVERYBODY, request: () => FILE }],
    scope: "files",
    command: {
      clientFileId,
      name: text("a picture.png", "b.txt"),
      size: fc.oneof(fc.constant(4), fc.constantFrom(8, 0, LIMITS.fileBytesMax + 1)),
      sha256: fc.oneof(
        fc.constant(new Uint8Array(32)),
        fc.constantFrom(new Uint8Array(32).fill(1), new Uint8Array(3)),
      ),
      offset: fc.oneof(fc.constant(0), fc.constantFrom(4, 8, 3)),
      data: fc.oneof(
        fc.uint8Array({ minLength: 4, maxLength: 4 }),
        fc.uint8Array({ minLength: 0, maxLength: 8 }),
      ),
      preview: fc.uint8Array({ minLength: 0, maxLength: 2 }),
    },
    weight: 5,
    sharedWith: "room",
  },
} satisfies Partial<Samples>;

export const situations: Situations = {
  async "an upload meets a full disk, a quota, a wrong hash and a failing bucket"({ smallWorld }) {
    const full = await smallWorld({ logStore: { freeBytes: async () => 0 } });
    const piece = { data: FILE.data, sha256: sha256Of(FILE.data) };
    await full.root("uploadPiece", { ...(await full.asRoot("beginUpload", FILE)), ...piece });
    const bucket = new MemoryBucket();
    const { root, asRoot, roomId } = await smallWorld({ bucket });
    const { fileId } = await asRoot("beginUpload", FILE);
    await root("uploadPiece", { ...FILE, fileId });
    for (bucket.isDown of [true, false]) await root("uploadPiece", { ...piece, fileId });
    await asRoot("send", { roomId, clientMessageId: "2", clientFileIds: [FILE.clientFileId] });
    bucket.objects.clear();
    for (bucket.isDown of [true, false]) await root("download", { fileId });
    await asRoot("setFileQuota", { bytes: 2 ** 23 });
    await root("beginUpload", { ...FILE, clientFileId: "large", size: 2 ** 24 });
  },
};
