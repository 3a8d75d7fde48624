// What people cost: they arrive, work for a while, and lose their leader. With `--against`, two
// checkouts take turns, each with its own servers and its own SDK.
import { setTimeout as sleep } from "node:timers/promises";
import { setDefaultCACertificates } from "node:tls";
import { Cluster } from "../cluster.ts";
import { total, watchCpu } from "../cpu.ts";
import { foundCompany } from "../crowd/company.ts";
import { Crowd, TYPING_MS } from "../crowd/crowd.ts";
import { pageCodeOf } from "../crowd/tab.ts";
import { inTurn, latencyOf } from "../load.ts";
import type { Options } from "../options.ts";
import { Servers } from "../servers.ts";
import { medianOf, sum, table, whole } from "../stats.ts";
import type { Report } from "./part.ts";

const BUSY_WINDOWS = 5;
/** A call that the failover holds up fails after 10 s. */
const AFTER_KILL_MS = 11_000;

const FIGURES = {
  arrivalS: "all arrive, s",
  arrivalCpuS: "the nodes' processor time for that, s",
  nodesPercent: "at work: three nodes together, % of a core",
  peoplePercent: "at work: the people's process, % of a core",
  frames: "frames for each delivered message",
  p50Ms: "from a send to a screen, p50, ms",
  p99Ms: "from a send to a screen, p99, ms",
  servedS: "the leader is killed: until all are served, s (at most 120)",
  errors: "errors above the SDK, in all",
};
type Figures = Record<keyof typeof FIGURES, number>;

export async function crowd(options: Options): Promise<Report> {
  const { program, against, people, rounds } = options;
  await using stack = new AsyncDisposableStack();
  const sides: { play: () => Promise<Figures>; rounds: Figures[] }[] = [];
  for (const binary of against === undefined ? [program] : [program, against]) {
    const play = await prepare(stack.use(new Servers()), binary, options);
    sides.push({ play, rounds: [] });
  }
  for (let round = 0; round < rounds; round += 1) {
    for (const side of sides) side.rounds.push(await side.play());
  }
  const rows = Object.entries(FIGURES).map(([name, title]) => {
    const figures = sides.map((side) => medianOf(side.rounds, (one) => one[name as keyof Figures]));
    const cells = figures.map((figure) => (figure < 20 ? figure.toFixed(1) : whole(figure)));
    const [ours = 0, theirs] = figures;
    if (theirs !== undefined) cells.push(theirs > 0 ? `**${(ours / theirs).toFixed(2)}**` : "");
    return [title, ...cells];
  });
  const columns = against === undefined ? ["this"] : ["this", "the other", "ratio"];
  const header = [`${whole(people)} people, median of ${rounds}`, ...columns];
  return { sections: { crowd: table(header, rows) } };
}

/** Returns how to play a round. The nodes run only during one. */
async function prepare(servers: Servers, program: string, { people, windowMs }: Options) {
  const cluster = await Cluster.start(servers, { program, tls: true });
  const company = await foundCompany(cluster, people);
  const code = await pageCodeOf(program);
  const stop = () => Promise.all(cluster.ids.map((id) => cluster.kill(id)));
  await servers.quiet();
  await stop();

  return async (): Promise<Figures> => {
    setDefaultCACertificates([cluster.ca]);
    for (const id of cluster.ids) cluster.start(id);
    for (const id of cluster.ids) await cluster.ready(id);
    await servers.quiet();
    const crowd = new Crowd();
    try {
      return await play(servers, cluster, crowd, windowMs, () =>
        crowd.arrive(code, company, cluster),
      );
    } finally {
      await stop();
      await crowd[Symbol.asyncDispose]();
    }
  };
}

async function play(
  servers: Servers,
  cluster: Cluster,
  crowd: Crowd,
  windowMs: number,
  arrive: () => Promise<void>,
): Promise<Figures> {
  const secondsOf = async (work: Promise<void>): Promise<number> => {
    const beganMs = performance.now();
    await work;
    return (performance.now() - beganMs) / 1_000;
  };
  const arriving = crowd.count();
  const arrivalCpu = watchCpu(servers.pids);
  const arrivalS = await secondsOf(arrive());
  const arrivalCpuS = (total(arrivalCpu(), "all") * arrivalS) / 1e6;

  crowd.work();
  await sleep(TYPING_MS + windowMs);
  const busy = crowd.count();
  const [nodesCpu, peopleCpu] = [watchCpu(servers.pids), watchCpu([process.pid])];
  await sleep(BUSY_WINDOWS * windowMs);
  const nodesPercent = total(nodesCpu(), "all") / 10_000;
  const peoplePercent = total(peopleCpu(), "all") / 10_000;

  const failing = crowd.count();
  const { leaderId } = inTurn(crowd.tabs, 0).client.state;
  const areServed = (): boolean =>
    crowd.tabs.every(
      ({ client: { state } }) => state.phase === "online" && state.nodeId !== leaderId,
    );
  void cluster.kill(leaderId);
  const servedS = await secondsOf(servers.until("all to be served", areServed).catch(() => {}));
  await sleep(Math.max(windowMs, AFTER_KILL_MS - 1_000 * servedS));

  const errors = [arriving, busy, failing].flatMap((counts) => [...counts.errors]);
  const figures = {
    ...{ arrivalS, arrivalCpuS, nodesPercent, peoplePercent, servedS },
    ...latencyOf(busy.screenMs),
    frames: busy.frames / busy.deliveries,
    errors: sum(errors.map(([, count]) => count)),
  };
  const shown = Object.entries(figures).map(([name, figure]) => `${name} ${figure.toFixed(1)}`);
  console.error([...shown, ...errors].join(", "));
  return figures;
}
