// What one signed-in, subscribed session over TLS costs its node: memory, the pings of a quiet
// session, and a delivery that travels alone.
import { setTimeout as sleep } from "node:timers/promises";
import { setDefaultCACertificates } from "node:tls";
import type { Transport } from "@parley/client";
import { grpcTransport } from "@parley/client/grpc";
import { Cluster } from "../cluster.ts";
import { total, watchCpu } from "../cpu.ts";
import { connectWriters, prepareFleet, type Writer } from "../fleet.ts";
import { inTurn, perSecondSince, TEXTS } from "../load.ts";
import type { Options } from "../options.ts";
import { Servers } from "../servers.ts";
import { table, whole } from "../stats.ts";
import type { Report } from "./part.ts";

/** Not a literal in the import: the module's types need a browser's, which this folder lacks. */
const BROWSER_SDK: string = "@parley/client/browser";

interface Session {
  readonly sessionKiB: number;
  readonly heapKiB: number;
  readonly sessionUs: number;
  readonly deliveryUs: number;
}

export async function sessions(options: Options): Promise<Report> {
  const grpc = await measure("grpc", options);
  const page = await measure("webSocket", options);
  const row = (name: string, figure: keyof Session): string[] => [
    name,
    grpc[figure].toFixed(1),
    page[figure].toFixed(1),
  ];
  const rows = [
    row("resident memory, KiB", "sessionKiB"),
    row("JavaScript heap alone, KiB", "heapKiB"),
    row("the loop's time while it is quiet, µs a second", "sessionUs"),
    row("the loop's time for a single delivery, µs", "deliveryUs"),
  ];
  const header = [`one of ${whole(2 * options.sessions)} sessions`, "gRPC", "WebSocket"];
  return { sections: { sessions: table(header, rows) } };
}

async function measure(kind: "grpc" | "webSocket", options: Options): Promise<Session> {
  const { program, windowMs, sessions: count } = options;
  await using servers = new Servers();
  const cluster = await Cluster.start(servers, { program, tls: true });
  const grpc = grpcTransport({ tls: { ca: cluster.ca } });
  const fleet = await prepareFleet(cluster.addresses, "bench", { accounts: 1, transport: grpc });
  const address = kind === "grpc" ? cluster.grpc(1) : `https://${cluster.http(1)}`;
  // The clients learn of no other node, so all stay on the one that is measured.
  const { dial } = kind === "grpc" ? grpc : await webSocketTransport(cluster.ca);
  const transport: Transport = { dial, addressOf: () => address };
  const audience = new Audience(servers);

  // The first half pays for what a node loads and compiles once. The second half is weighed.
  await using first = await connectWriters([address], fleet, count, transport);
  await audience.add(first);
  const before = await cluster.memory(1);
  await using second = await connectWriters([address], fleet, count, transport);
  await audience.add(second);
  const after = await cluster.memory(1);

  const node = servers.pids.slice(0, 1);
  await sleep(windowMs / 2);
  const quiet = watchCpu(node);
  await sleep(windowMs);
  const sessionUs = total(quiet(), "loop") / (2 * count);
  const busy = watchCpu(node);
  const beganMs = performance.now();
  let deliveries = 0;
  while (performance.now() - beganMs < windowMs / 2) deliveries += await audience.tell();
  return {
    sessionKiB: (after.rss - before.rss) / count / 1_024,
    heapKiB: (after.heapUsed - before.heapUsed) / count / 1_024,
    sessionUs,
    deliveryUs: total(busy(), "loop") / perSecondSince(beganMs, deliveries),
  };
}

async function webSocketTransport(ca: string): Promise<Transport> {
  setDefaultCACertificates([ca]);
  return (await import(BROWSER_SDK)).webSocketTransport({ secure: true });
}

/** Sessions that listen in one room. */
class Audience {
  readonly #servers: Servers;
  readonly #listeners: Writer[] = [];
  /** The newest revision that each listener has heard of. */
  readonly #cursors: number[] = [];

  constructor(servers: Servers) {
    this.#servers = servers;
  }

  /** Resolves when their subscriptions work. */
  async add(listeners: readonly Writer[]): Promise<void> {
    for (const listener of listeners) {
      const at = this.#cursors.push(0) - 1;
      this.#listeners.push(listener);
      listener.client.subscribe({
        onItem: (item) => {
          if (item.kind !== "resync") this.#cursors[at] = item.cursor;
        },
      });
    }
    await this.tell();
  }

  /** Sends one message. Resolves with the number of listeners once all have it. */
  async tell(): Promise<number> {
    const { client, roomId } = inTurn(this.#listeners, 0);
    const { message } = await client.send(roomId, inTurn(TEXTS, 0));
    await this.#servers.until("every delivery", () =>
      this.#cursors.every((cursor) => cursor >= message.id),
    );
    return this.#listeners.length;
  }
}
