// Files on three nodes: uploaded on any of them, also while nodes die, and the same on all.
import { createHash, randomBytes } from "node:crypto";
import {
  CreateRoomRequest,
  CreateRoomResponse,
  DownloadRequest,
  DownloadResponse,
  LIMITS,
  messageOf,
  type OperationName,
  RegisterRequest,
  RegisterResponse,
  RoomVisibility,
  SendRequest,
  SendResponse,
  UploadRequest,
  UploadResponse,
} from "@parley/protocol";
import { PieceSender } from "@parley/protocol/transfers";
import { afterEach, expect, test } from "vitest";
import { LocalCluster } from "./local-cluster.ts";

const CHUNK = LIMITS.fileChunkBytesMax;

let cluster: LocalCluster;
afterEach(() => cluster.close());

async function call(on: number, name: OperationName, bytes: Uint8Array, token = "") {
  const deadlineMs = performance.now() + 30_000;
  return cluster.services(on).chat.call(name, bytes, {
    token,
    remote: "test",
    deadlineMs,
    signal: undefined,
  });
}

test("a file is uploaded on followers and the leader in turn, survives its death, and is read on the others", async () => {
  cluster = new LocalCluster(3);
  await Promise.all(cluster.configured.map((node) => cluster.start(node.id)));
  const leader = await cluster.leader();
  // The state has files once the leader has heard of everybody's version.
  while (
    [1, 2, 3].some((id) => (cluster.nodes.get(id)?.replica?.accessCache.stateVersion ?? 0) < 19)
  ) {
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
  const account = { username: "ada", password: "correct horse" };
  const register = RegisterRequest.encode(messageOf(RegisterRequest, account)).finish();
  const { token } = RegisterResponse.decode(await call(leader, "register", register));
  const made = {
    name: "lobby",
    visibility: RoomVisibility.ROOM_VISIBILITY_PUBLIC,
  };
  const create = CreateRoomRequest.encode(messageOf(CreateRoomRequest, made)).finish();
  const { room } = CreateRoomResponse.decode(await call(leader, "createRoom", create, token));

  const all = Uint8Array.from({ length: 5 * CHUNK + 9 }, (_, at) => (at * 13) & 0xff);
  const file = {
    clientFileId: "f",
    name: "f.bin",
    size: all.length,
    sha256: new Uint8Array(createHash("sha256").update(all).digest()),
  };
  let serving = [leader, ...[1, 2, 3].filter((id) => id !== leader)];
  for (let offset = 0, piece = 0; offset < all.length; piece += 1) {
    const data = all.subarray(offset, offset + CHUNK);
    const request = messageOf(UploadRequest, { ...file, offset, data });
    const bytes = UploadRequest.encode(request).finish();
    const answer = await call(serving[piece % serving.length] ?? 0, "upload", bytes, token);
    offset = UploadResponse.decode(answer).received;
    if (piece === 3) {
      await cluster.kill(leader);
      serving = serving.slice(1);
      await cluster.leader();
    }
  }
  const [first = 0, second = 0] = serving;
  const message = { roomId: room?.id ?? 0, clientMessageId: "m", clientFileIds: ["f"] };
  const send = SendRequest.encode(messageOf(SendRequest, message)).finish();
  const sent = SendResponse.decode(await call(first, "send", send, token)).message;
  const [attachment] = sent?.attachments ?? [];
  expect(attachment).toMatchObject({ name: "f.bin", size: all.length });
  const parts: Uint8Array[] = [];
  for (let offset = 0; offset < all.length; ) {
    const wanted = { fileId: attachment?.fileId ?? 0, offset, minRevision: sent?.id ?? 0 };
    const bytes = DownloadRequest.encode(messageOf(DownloadRequest, wanted)).finish();
    const { data } = DownloadResponse.decode(await call(second, "download", bytes, token));
    parts.push(data);
    offset += data.length;
  }
  expect(Buffer.concat(parts).equals(all)).toBe(true);
  expect(cluster.fatal).toEqual([]);
});

test("a file stays whole when a distant leader dies with several pieces in flight", async () => {
  cluster = await LocalCluster.upgraded();
  const leader = await cluster.leader();
  const follower = (leader % 3) + 1;
  const account = { username: "ada", password: "correct horse" };
  const { token } = await cluster.call(follower, "register", account);
  const lobby = { name: "lobby", visibility: RoomVisibility.ROOM_VISIBILITY_PUBLIC };
  const { room } = await cluster.call(follower, "createRoom", lobby, token);
  const all = randomBytes(40 * CHUNK);
  const sha256 = createHash("sha256").update(all).digest();
  const file = { clientFileId: "f", name: "f.bin", size: all.length };
  const { fileId } = await cluster.call(follower, "beginUpload", file, token);
  cluster.network.schedule = (_source, deliver) => setTimeout(deliver, 10);
  const sender = new PieceSender({
    received: 0,
    windowBytesMax: 8 * CHUNK,
    nowMs: () => 0,
    send: (piece) => cluster.call(follower, "uploadPiece", { ...piece, fileId, sha256 }, token),
  });
  for (let offset = 0; offset < all.length; offset += CHUNK) {
    await sender.add({ offset, data: all.subarray(offset, offset + CHUNK) });
    if (offset !== 30 * CHUNK) continue;
    expect(offset - sender.received).toBeGreaterThan(4 * CHUNK);
    await cluster.kill(leader);
  }
  await sender.flush();
  const message = { roomId: room?.id ?? 0, clientMessageId: "m", clientFileIds: ["f"] };
  await cluster.call(follower, "send", message, token);
  for (let offset = 0; offset < all.length; offset += LIMITS.downloadBytesMax) {
    const { data } = await cluster.call(follower, "download", { fileId, offset }, token);
    expect(all.subarray(offset, offset + LIMITS.downloadBytesMax).equals(data)).toBe(true);
  }
  expect(cluster.fatal).toEqual([]);
});
