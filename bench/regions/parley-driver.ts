// A client of one checkout's SDK. It is given the node beside it, and learns the others.
import { randomBytes, randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ParleyClient } from "@parley/client";
import { type AskOptions, askNode, askStatus } from "@parley/command/cluster-client";
import { LIMITS, MemberRole, RoomVisibility } from "@parley/protocol";
import {
  type ChatDriver,
  type NodeStatus,
  PARLEY_PORT,
  type Place,
  type SignIn,
} from "./driver.ts";

const ANSWER_MS_MAX = 10_000;

export async function parleyDriver({ host, dataDir }: Place, program: string): Promise<ChatDriver> {
  const load = (file: string) => import(join(program, "../../../../packages/client/src", file));
  const sdk: typeof import("@parley/client") = await load("index.ts");
  const grpc: typeof import("@parley/client/grpc") = await load("grpc-transport.ts");
  const address = `${host}:${PARLEY_PORT}`;
  const read = (path: string): string => readFileSync(join(dataDir, path), "utf8");
  const asOperator = (): AskOptions => ({
    token: read("operator.token").trim(),
    tls: { ca: read("certs/ca.crt") },
    timeoutMs: ANSWER_MS_MAX,
  });
  let account: SignIn;
  let client: ParleyClient;

  async function connect(signIn?: SignIn): Promise<ParleyClient> {
    const connected = new sdk.ParleyClient({
      servers: address,
      transport: grpc.grpcTransport({ tls: { ca: read("certs/ca.crt") } }),
      token: signIn?.token,
      tokenRevision: signIn?.revision,
    });
    await connected.start();
    await connected.online();
    return connected;
  }

  return {
    send: (text) => client.send(account.roomId, text),
    status: () => nodeStatus(address, asOperator()),
    transferLeadership: (id) =>
      askNode(address, "transferLeadership", { toId: Number(id) }, asOperator()),
    register: async (setupToken) => register(await connect(), setupToken),
    async signIn(signIn) {
      account = signIn;
      client = await connect(account);
      client.subscribe({ onItem: () => {} });
    },
    isAtOwnNode: async () => client.state.phase === "online" && client.state.address === address,
    upload: async (durationMsMax) =>
      upload(await load("files.ts"), await connect(account), durationMsMax),
  };
}

async function nodeStatus(address: string, options: AskOptions): Promise<NodeStatus> {
  const { nodeId, leaderId, term, hasQuorum, members } = await askStatus(address, options);
  const self = members.find(({ id }) => id === nodeId);
  const isReady = hasQuorum && self?.role === MemberRole.MEMBER_ROLE_VOTER && self.ready;
  return { id: String(nodeId), isLeader: leaderId === nodeId, term, isReady };
}

async function register(client: ParleyClient, setupToken: string): Promise<SignIn> {
  const { token } = await client.register({ username: "ann", password: randomUUID(), setupToken });
  const visibility = RoomVisibility.ROOM_VISIBILITY_PUBLIC;
  const { room } = await client.call("createRoom", { name: "regions", visibility });
  const { revision } = client.state;
  await client.close();
  return { token, revision, roomId: room?.id ?? 0 };
}

async function upload(
  { uploadStream }: typeof import("@parley/client/files"),
  client: ParleyClient,
  durationMsMax: number,
): Promise<number> {
  const source = {
    clientFileId: randomUUID(),
    name: "recording",
    size: LIMITS.clusterFileBytesMax,
    read: async (_: number, length: number) => randomBytes(length),
  };
  const signal = AbortSignal.timeout(durationMsMax);
  const startMs = performance.now();
  let bytesPerSecond = 0;
  const onProgress = ({ done }: { done: number }): void => {
    bytesPerSecond = (1_000 * done) / (performance.now() - startMs);
  };
  await uploadStream(client, source, { signal, onProgress }).catch((cause) => {
    if (!signal.aborted) throw cause;
  });
  await client.close();
  return bytesPerSecond;
}
