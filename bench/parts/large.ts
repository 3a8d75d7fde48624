// A large chat against a small one. Both are filled through the SDK, started anew, and then asked
// in turn, one request at a time.
import { Cluster } from "../cluster.ts";
import { connectWriters, type Fleet, prepareFleet, type Writer } from "../fleet.ts";
import { inTurn, TEXTS } from "../load.ts";
import type { Options } from "../options.ts";
import { writersOver } from "../peers/parley.ts";
import { NODES, Servers } from "../servers.ts";
import { median, table, whole } from "../stats.ts";
import { random, textOfWords, words } from "../texts.ts";
import type { Report } from "./part.ts";

const SMALL = 10_000;
const FILLERS = 3_000;

interface Chat extends Writer, AsyncDisposable {
  /** In the room of this session. */
  readonly messages: number;
  readonly startMs: number;
}

type Request = (chat: Chat, turn: number) => Promise<unknown>;

const REQUESTS: Readonly<Record<string, Request>> = {
  "a page of history, anywhere in a room": ({ client, roomId, messages }) =>
    client.call("history", { roomId, beforeSeq: Math.ceil(random() * messages) }),
  // The hundred commonest words fill a page in the small chat too.
  "a page of search hits": ({ client }, turn) =>
    client.search({ query: inTurn(words, turn % 100) }),
  "a send": ({ client, roomId }, turn) => client.send(roomId, inTurn(TEXTS, turn)),
};

export async function large({ program, messages, windowMs }: Options): Promise<Report> {
  await using bigServers = new Servers();
  await using big = await prepare(bigServers, program, messages);
  await using smallServers = new Servers();
  await using small = await prepare(smallServers, program, SMALL);
  const rows: string[][] = [];
  for (const [name, request] of Object.entries(REQUESTS)) {
    const [smallMs, bigMs]: [number[], number[]] = [[], []];
    const endMs = performance.now() + windowMs;
    for (let turn = 0; performance.now() < endMs; turn += 1) {
      smallMs.push(await timeMs(() => request(small, turn)));
      bigMs.push(await timeMs(() => request(big, turn)));
    }
    rows.push(row(name, median(smallMs), median(bigMs)));
  }
  rows.push(row("a killed node, from its start to serving", small.startMs, big.startMs));
  const sizes = [SMALL, messages].map((count) => `${whole(count)} messages`);
  return { sections: { large: table(["median, ms", ...sizes, "ratio"], rows) } };
}

async function prepare(servers: Servers, program: string, messages: number): Promise<Chat> {
  const cluster = await Cluster.start(servers, { program });
  const fleet = await prepareFleet(cluster.addresses, "bench", { accounts: NODES });
  await fill(cluster, fleet, messages);
  await servers.quiet();
  const startsMs: number[] = [];
  for (const id of cluster.ids) {
    await cluster.kill(id);
    startsMs.push(await timeMs(() => startAndRead(cluster, fleet, id)));
  }
  await servers.quiet();
  // Query both chats at their leaders, so that sends take the same path.
  await using scouts = await connectWriters(cluster.addresses, fleet, 1);
  const leader = cluster.grpc(inTurn(scouts, 0).client.state.leaderId);
  const session = inTurn(await connectWriters([leader], fleet, 1), 0);
  return {
    ...session,
    messages: messages / fleet.rooms.length,
    startMs: median(startsMs),
    [Symbol.asyncDispose]: () => session.client.close(),
  };
}

async function fill(cluster: Cluster, fleet: Fleet, messages: number): Promise<void> {
  await using writers = writersOver(await connectWriters(cluster.addresses, fleet, NODES));
  let sent = 0;
  const loops = Array.from({ length: FILLERS }, async () => {
    while (sent < messages) await writers.write(sent++, textOfWords(2 + Math.floor(random() * 19)));
  });
  await Promise.all(loops);
}

async function startAndRead(cluster: Cluster, fleet: Fleet, id: number): Promise<void> {
  cluster.start(id);
  await cluster.ready(id);
  await using sessions = await connectWriters([cluster.grpc(id)], fleet, 1);
  const { client, roomId } = inTurn(sessions, 0);
  await client.call("history", { roomId });
}

async function timeMs(work: () => Promise<unknown>): Promise<number> {
  const beganMs = performance.now();
  await work();
  return performance.now() - beganMs;
}

function row(name: string, smallMs: number, bigMs: number): string[] {
  const times = [smallMs, bigMs].map((ms) => (ms < 100 ? ms.toFixed(2) : whole(ms)));
  return [name, ...times, `**${(bigMs / smallMs).toFixed(2)}**`];
}
