// The gap that the loss of the leader makes (P7): its process is killed, or its cable is cut.
import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import { Asked, Machines, whyNoMachines } from "../../tests/harness/machines.ts";
import { Cluster, type ClusterOptions } from "../cluster.ts";
import type { Options } from "../options.ts";
import { Servers } from "../servers.ts";
import { median, sum, table, whole } from "../stats.ts";
import type { Gap, Question } from "./failover-writers.ts";
import type { Report } from "./part.ts";

const WRITERS = fileURLToPath(new URL("failover-writers.ts", import.meta.url));
const WRITERS_MACHINE = 9;

interface Fault {
  /** Resolves once the fault is in effect. */
  strike(cluster: Cluster, id: number): Promise<void>;
  mend(cluster: Cluster, id: number): Promise<void>;
}

export async function failover({ program, failovers }: Options): Promise<Report> {
  const gaps = await measure({ program }, failovers, {
    strike: async (cluster, id) => void cluster.kill(id),
    mend: (cluster, id) => {
      cluster.start(id);
      return cluster.ready(id);
    },
  });
  return { sections: { failover: tableOf("`kill -9`", gaps) } };
}

export async function cable({ program, failovers }: Options): Promise<Report> {
  const obstacle = await whyNoMachines();
  if (obstacle !== undefined) {
    console.log(`The cable cut is skipped: ${obstacle}.`);
    return { sections: {} };
  }
  const machines = await Machines.make([1, 2, 3, WRITERS_MACHINE]);
  try {
    const gaps = await measure({ program, machines }, Math.ceil(failovers / 2), {
      strike: (_, id) => machines.cable(id, "down"),
      mend: (_, id) => machines.cable(id, "up"),
    });
    return { sections: { cable: tableOf("cable cut", gaps) } };
  } finally {
    await machines.destroy();
  }
}

async function measure(options: ClusterOptions, times: number, fault: Fault): Promise<Gap[]> {
  await using servers = new Servers();
  const cluster = await Cluster.start(servers, options);
  const args = [WRITERS, cluster.setupToken, ...cluster.addresses];
  using child = options.machines?.spawn(WRITERS_MACHINE, args) ?? spawn(process.execPath, args);
  const writers = new Asked(child);
  const gaps: Gap[] = [];
  while (gaps.length < times) {
    const leader = await writers.ask<number>({ kind: "write" } satisfies Question);
    await fault.strike(cluster, leader);
    const struckNs = Number(process.hrtime.bigint());
    gaps.push(await writers.ask<Gap>({ kind: "gap", struckNs } satisfies Question));
    await fault.mend(cluster, leader);
  }
  return gaps;
}

function tableOf(fault: string, gaps: readonly Gap[]): string {
  const spread = (timesMs: readonly number[]): string =>
    `**${whole(median(timesMs))}** (${whole(Math.min(...timesMs))}–${whole(Math.max(...timesMs))})`;
  const row = [
    fault,
    spread(gaps.map(({ firstMs }) => firstMs)),
    spread(gaps.map(({ lastMs }) => lastMs)),
    whole(sum(gaps.map(({ errors }) => errors))),
  ];
  const header = ["to the next acknowledgement, ms", "until all are served, ms", "errors"];
  return table([`median of ${gaps.length} (range)`, ...header], [row]);
}
