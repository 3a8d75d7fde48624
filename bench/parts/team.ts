// What a node needs for a team of 200: all online in one room, over TLS, with some history.
import { globSync, statSync } from "node:fs";
import { join } from "node:path";
import { grpcTransport } from "@parley/client/grpc";
import { Cluster } from "../cluster.ts";
import { watchCpu } from "../cpu.ts";
import { connectWriters, prepareFleet } from "../fleet.ts";
import { inTurn, latencyOf, openLoop } from "../load.ts";
import type { Options } from "../options.ts";
import { writersOver } from "../peers/parley.ts";
import { Servers } from "../servers.ts";
import { sum, table, whole } from "../stats.ts";
import { textOfBytes } from "../texts.ts";
import type { Report } from "./part.ts";

const PEOPLE = 200;
const HISTORY = 100_000;
const SENDS_AT_ONCE = 2_000;
const SENDS_PER_SECOND = 20;
const TEXT_BYTES = 200;

export async function team({ program, windowMs }: Options): Promise<Report> {
  await using servers = new Servers();
  const cluster = await Cluster.start(servers, { program, tls: true });
  const transport = grpcTransport({ tls: { ca: cluster.ca } });
  const fleet = await prepareFleet(cluster.addresses, "bench", { accounts: 1, transport });
  await using people = await connectWriters(cluster.addresses, fleet, PEOPLE, transport);
  const { write } = writersOver(people);
  const send = (turn: number): Promise<unknown> => write(turn, textOfBytes(TEXT_BYTES));
  for (let sent = 0; sent < HISTORY; sent += SENDS_AT_ONCE) {
    await Promise.all(Array.from({ length: SENDS_AT_ONCE }, (_, turn) => send(turn)));
  }
  await servers.quiet();

  const first = inTurn(people, 0);
  const { message } = await first.client.send(first.roomId, "Good morning");
  let deliveries = 0;
  for (const { client } of people) {
    client.subscribe({
      afterRevision: message.id,
      onItem: (item) => {
        if (item.kind !== "resync" && item.event.event?.$case === "message") deliveries += 1;
      },
    });
  }
  await servers.quiet();
  const usage = watchCpu(servers.pids);
  const latencies: Promise<number>[] = [];
  const sent = await openLoop(SENDS_PER_SECOND, 4 * windowMs, (turn) => {
    const beganMs = performance.now();
    latencies.push(send(turn).then(() => performance.now() - beganMs));
  });
  const { p50Ms, p99Ms } = latencyOf(await Promise.all(latencies));
  await servers.until("every delivery", () => deliveries >= sent * PEOPLE);
  const cpuUs = Math.max(...usage().map(({ all }) => all));

  const memories = await Promise.all(cluster.ids.map((id) => cluster.memory(id)));
  const files = globSync(join(servers.dir, "n1/*-chat-??????"));
  const rows = [
    ["processor, % of a core", whole(cpuUs / 10_000)],
    ["resident memory, MiB", whole(Math.max(...memories.map(({ rss }) => rss)) / 2 ** 20)],
    ["chat file, bytes a message", whole(sum(files.map((file) => statSync(file).size)) / HISTORY)],
    ["a send, p50 / p99 ms", `${whole(p50Ms)} / ${whole(p99Ms)}`],
  ];
  const header = [`${PEOPLE} online, ${SENDS_PER_SECOND} messages a second`, "the busiest node"];
  return { sections: { team: table(header, rows) }, page: "operating/two-hundred-people" };
}
