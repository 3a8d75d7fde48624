// What happens to distant clusters, and what is measured. Each scenario gives one table.
import { setTimeout as sleep } from "node:timers/promises";
import type { Paths } from "../../tests/harness/machines.ts";
import { type Latency, latencyOf } from "../load.ts";
import { median, sum } from "../stats.ts";
import { type DistantCluster, IDS } from "./distant-cluster.ts";

const JITTER = 0.1;
const PAUSE_MS = 800;
const STEADY_MS = 3_000;
const REST_MS = 1_000;
const SAMPLE_MS = 5_000;

/** By the titles of their rows. Numbers also get ratios, so counts are strings. */
export type Figures = Record<string, number | string>;

export interface Plan {
  readonly failovers: number;
  /** Of the scenario with loss. Other waits are shares of it. */
  readonly durationMs: number;
  /** Clusters take turns at work that needs the processor, or that such work would disturb. */
  inTurn<Result>(work: () => Promise<Result>): Promise<Result>;
}

export interface Scenario {
  readonly title: string;
  readonly paths: Paths;
  readonly isForParleyOnly?: boolean;
  measure(cluster: DistantCluster, plan: Plan): Promise<Figures>;
}

interface Fault {
  strike(cluster: DistantCluster, id: number): Promise<void>;
  mend(cluster: DistantCluster, id: number): Promise<void>;
}

const KILL: Fault = {
  strike: async (cluster, id) => cluster.signal(id, "SIGKILL"),
  mend: (cluster, id) => cluster.restart(id),
};

const CUT: Fault = {
  strike: ({ machines }, id) => machines.cable(id, "down"),
  mend: ({ machines }, id) => machines.cable(id, "up"),
};

function apart(roundTripMs: number, loss = 0): Paths {
  return () => ({ roundTripMs, jitter: JITTER, loss });
}

export const SCENARIOS = {
  kill2: {
    title: "2 ms, the leader is killed",
    paths: apart(2),
    measure: (cluster, plan) => failOver(cluster, plan, KILL, plan.failovers),
  },
  cut2: {
    title: "2 ms, the leader's cable is cut",
    paths: apart(2),
    measure: (cluster, plan) => failOver(cluster, plan, CUT),
  },
  kill100: { title: "100 ms, the leader is killed", paths: apart(100), measure: killAndReturn },
  kill250: {
    title: "250 ms, the leader is killed",
    paths: apart(250),
    measure: (cluster, plan) => failOver(cluster, plan, KILL),
  },
  loss: { title: "250 ms, 3 % loss, pauses", paths: apart(250, 0.03), measure: pauseLeader },
  far: {
    title: "two nodes 4 ms apart, one 200 ms away",
    paths: (from, to) => ({ roundTripMs: from === 1 || to === 1 ? 200 : 4, jitter: JITTER }),
    measure: leadFromAfar,
  },
  upload: { title: "100 ms, an upload", paths: apart(100), isForParleyOnly: true, measure: upload },
} satisfies Record<string, Scenario>;
export type ScenarioName = keyof typeof SCENARIOS;

const allBut = (id: number): number[] => IDS.filter((other) => other !== id);

async function sendsDuring(
  cluster: DistantCluster,
  ids: readonly number[],
  work: () => Promise<unknown> = () => sleep(SAMPLE_MS),
): Promise<Latency & { readonly failed: number }> {
  await Promise.all(ids.map((id) => cluster.ask(id, "forgetSends")));
  await work();
  const all = (await Promise.all(ids.map((id) => cluster.ask(id, "sendTimes")))).flat();
  const timesMs = all.filter((timeMs) => timeMs !== null);
  return { ...latencyOf(timesMs), failed: all.length - timesMs.length };
}

async function failOver(
  cluster: DistantCluster,
  { failovers, inTurn }: Plan,
  fault: Fault,
  times = Math.ceil(failovers / 2),
): Promise<Figures> {
  const first = await cluster.agreement();
  const [atLeader, atFollowers] = await Promise.all([
    sendsDuring(cluster, [first.leader]),
    sendsDuring(cluster, allBut(first.leader)),
  ]);
  const gapsMs: number[] = [];
  const terms: number[] = [];
  while (gapsMs.length < times) {
    await sleep(STEADY_MS);
    await inTurn(async () => {
      // The node that another cluster has just restarted is busy for a moment, which would slow
      // this failover. Chance spreads the faults between heartbeats.
      await sleep(REST_MS * (1 + Math.random()));
      const { leader, term } = await cluster.agreement();
      const survivors = allBut(leader);
      await fault.strike(cluster, leader);
      const struckNs = Number(process.hrtime.bigint());
      const acknowledged = survivors.map((id) => cluster.ask(id, "nextAcknowledgementNs"));
      gapsMs.push((Math.min(...(await Promise.all(acknowledged))) - struckNs) / 1e6);
      terms.push((await cluster.agreement(survivors)).term - term);
      await fault.mend(cluster, leader);
      await cluster.agreement();
    });
  }
  const last = await cluster.agreement();
  return {
    "before: a send at the leader, p50, ms": atLeader.p50Ms,
    "before: a send at a follower, p50, ms": atFollowers.p50Ms,
    "to the next acknowledgement, median, ms": median(gapsMs),
    "to the next acknowledgement, worst, ms": Math.max(...gapsMs),
    "failovers that took one term": `${terms.filter((count) => count === 1).length} of ${times}`,
    "terms in all failovers": String(sum(terms)),
    "terms between them": String(last.term - first.term - sum(terms)),
  };
}

async function killAndReturn(cluster: DistantCluster, plan: Plan): Promise<Figures> {
  const figures = await failOver(cluster, plan, KILL);
  if (!cluster.isParley) return figures;
  const waitMs = plan.durationMs / 10;
  await sleep(waitMs);
  const areBack = await Promise.all(IDS.map((id) => cluster.ask(id, "isAtOwnNode")));
  const back = `${areBack.filter(Boolean).length} of ${IDS.length}`;
  return { ...figures, [`clients at their nearest node ${waitMs / 1_000} s later`]: back };
}

async function pauseLeader(cluster: DistantCluster, { durationMs }: Plan): Promise<Figures> {
  const first = await cluster.agreement();
  const endMs = performance.now() + durationMs;
  let pauses = 0;
  const sends = await sendsDuring(cluster, IDS, async () => {
    for (; performance.now() < endMs; pauses += 1) {
      const { leader } = await cluster.agreement();
      cluster.signal(leader, "SIGSTOP");
      await sleep(PAUSE_MS);
      cluster.signal(leader, "SIGCONT");
      await sleep(STEADY_MS);
    }
  });
  return {
    [`the leader's pauses of 0.8 s in ${durationMs / 1_000} s`]: String(pauses),
    "needless elections, in terms": String((await cluster.agreement()).term - first.term),
    "a send, p50, ms": sends.p50Ms,
    "a send, p99, ms": sends.p99Ms,
    "failed sends": String(sends.failed),
  };
}

/** Node 1 is the far one. In Parley it leads without a transfer, since it founds the cluster. */
async function leadFromAfar(cluster: DistantCluster, { durationMs }: Plan): Promise<Figures> {
  const near = allBut(1);
  const waitMs = durationMs / 5;
  await cluster.makeLeader(1);
  const [atFirst] = await Promise.all([sendsDuring(cluster, near), sleep(waitMs)]);
  const later = await sendsDuring(cluster, near);
  await cluster.makeLeader(2);
  const best = await sendsDuring(cluster, near);
  return {
    "a send at a near node while the far one leads, p50, ms": atFirst.p50Ms,
    [`${waitMs / 1_000} s later`]: later.p50Ms,
    "after an operator has chosen a near leader": best.p50Ms,
  };
}

async function upload(cluster: DistantCluster, { durationMs, inTurn }: Plan): Promise<Figures> {
  const windowMs = Math.ceil(durationMs / 30);
  const [follower = 0] = allBut((await cluster.agreement()).leader);
  return await inTurn(async () => {
    const usual = await sendsDuring(cluster, IDS, () => sleep(windowMs / 2));
    let bytesPerSecond = 0;
    const beside = await sendsDuring(cluster, IDS, async () => {
      bytesPerSecond = await cluster.ask(follower, "upload", windowMs);
    });
    return {
      "through a follower, KiB a second": bytesPerSecond / 1_024,
      "a send before it, p99, ms": usual.p99Ms,
      "a send beside it, p99, ms": beside.p99Ms,
      "beside : before": (beside.p99Ms / usual.p99Ms).toFixed(2),
      "failed sends": String(beside.failed),
    };
  });
}
