// What a cluster costs while nobody is connected.
import { setTimeout as sleep } from "node:timers/promises";
import { total, watchCpu } from "../cpu.ts";
import type { Options } from "../options.ts";
import type { Contestant } from "../peers/contestant.ts";
import { startEtcd } from "../peers/etcd.ts";
import { startParley } from "../peers/parley.ts";
import { NODES, Servers } from "../servers.ts";
import { table } from "../stats.ts";
import type { Report } from "./part.ts";

type Start = (servers: Servers) => Promise<Contestant>;

/** The clusters rest side by side, which leaves the cores nearly free. */
export async function idle({ program, peers, windowMs }: Options): Promise<Report> {
  const starts: Start[] = [(servers) => startParley(servers, program, "shared")];
  if (peers.includes("etcd")) starts.push(startEtcd);
  const rows = await Promise.all(starts.map((start) => rest(start, windowMs)));
  return {
    sections: { idle: table(["% of one core", "a node, on average", "the busiest"], rows) },
  };
}

async function rest(start: Start, windowMs: number): Promise<string[]> {
  await using servers = new Servers();
  const { name } = await start(servers);
  // After a start, V8 tidies its heap and compiles for about a minute.
  await sleep(20 * windowMs);
  const usage = watchCpu(servers.pids);
  await sleep(4 * windowMs);
  const nodes = usage();
  const figures = [total(nodes, "all") / NODES, Math.max(...nodes.map(({ all }) => all))];
  return [name.replace(", shared", ""), ...figures.map((us) => (us / 10_000).toFixed(2))];
}
