// Durable sends per second, for Parley and its peers. They take turns on fresh clusters, because a
// machine's speed varies over time.
import { checkoutsOf, comparisonOf, rowOf } from "../checkouts.ts";
import { total } from "../cpu.ts";
import { closedLoop } from "../load.ts";
import type { Options } from "../options.ts";
import type { Contestant } from "../peers/contestant.ts";
import { startEjabberd } from "../peers/ejabberd.ts";
import { startEtcd } from "../peers/etcd.ts";
import { startParley } from "../peers/parley.ts";
import { startRabbitMq } from "../peers/rabbitmq.ts";
import type { Plot } from "../plot.ts";
import { Servers } from "../servers.ts";
import { medianOf, medianTitle, sum, table, whole } from "../stats.ts";
import type { Report } from "./part.ts";
import { type Sample, threadsTable } from "./threads.ts";

/** The number of writers at which latency and CPU time are reported. */
const BUSY = 256;
/** V8 compiles the hot code for about so many windows. */
const WARM_UP_WINDOWS = 6;

interface Entrant {
  readonly id: string;
  start(servers: Servers, program: string): Promise<Contestant>;
  /** Leaves out numbers of writers that would take time and show nothing new. */
  skips?(writers: number): boolean;
}

const OURS: readonly Entrant[] = [
  { id: "shared", start: (servers, program) => startParley(servers, program, "shared") },
  {
    id: "sdk",
    start: (servers, program) => startParley(servers, program, "sdk"),
    skips: (writers) => writers < BUSY,
  },
];
const THEIRS: readonly Entrant[] = [
  { id: "etcd", start: startEtcd },
  { id: "rabbitmq", start: startRabbitMq },
  { id: "ejabberd", start: startEjabberd, skips: (writers) => writers === 1 || writers > BUSY },
];

/** One contestant's samples, of all rounds. */
interface Series extends Pick<Contestant, "name" | "durability"> {
  readonly samples: readonly Sample[];
}

export async function sends(options: Options): Promise<Report> {
  const checkouts = checkoutsOf(options);
  const baselines = checkouts.slice(1).map(({ program }): Entrant => {
    return { id: "baseline", start: (servers) => startParley(servers, program, "shared") };
  });
  const entrants = [
    ...baselines,
    ...OURS,
    ...THEIRS.filter(({ id }) => options.peers.some((peer) => peer === id)),
  ];
  const results = new Map<string, Series>();
  for (let round = 0; round < options.rounds; round += 1) {
    // Nobody should always follow the same contestant, or always come first.
    for (const entrant of round % 2 === 0 ? entrants : entrants.toReversed()) {
      const series = await measure(entrant, options);
      const samples = [...(results.get(entrant.id)?.samples ?? []), ...series.samples];
      if (samples.length > 0) results.set(entrant.id, { ...series, samples });
    }
  }
  const compared = options.writers.map((count) =>
    rowOf(
      writersTitle(count),
      ["shared", "baseline"].map((id) => rate(results.get(id), count)),
    ),
  );
  const title = `sends a second, shared, ${medianTitle(options.rounds)}`;
  const comparison = comparisonOf(title, checkouts, compared);
  results.delete("baseline");
  const all = [...results.values()];
  const rates = ratesTable(results, options);
  const plot = plotOf(all, options.writers);
  if (!options.writers.includes(BUSY)) return { sections: { sends: rates }, comparison, plot };
  const [shared, sdk] = [at(results.get("shared"), BUSY), at(results.get("sdk"), BUSY)];
  return {
    sections: { sends: `${rates}\n\n${busyTable(all)}`, threads: threadsTable(shared, sdk) },
    comparison,
    plot,
  };
}

/** The most writers come first, after a long warm-up. */
async function measure({ id, start, skips }: Entrant, options: Options): Promise<Series> {
  const { windowMs } = options;
  await using servers = new Servers();
  const { name, durability, connect, leaderAt } = await start(servers, options.program);
  const pids = [process.pid, ...servers.pids];
  const samples: Sample[] = [];
  for (const count of options.writers.toReversed()) {
    if (skips?.(count)) continue;
    // A light load must not pay for a heavy one. Heavy ones inherit the backlog, as they would if
    // they lasted.
    if (count < BUSY) await servers.quiet();
    await using writers = await connect(count);
    const warmUpMs = samples.length === 0 ? WARM_UP_WINDOWS * windowMs : windowMs;
    const result = await closedLoop(writers, { count, warmUpMs, windowMs, pids });
    console.error(`${id}, ${count} at once: ${whole(result.perSecond)} a second`);
    samples.push({ ...result, writers: count, leaderAt: await leaderAt?.() });
  }
  return { name, durability, samples };
}

function at(series: Series | undefined, count: number): readonly Sample[] {
  return series?.samples.filter(({ writers }) => writers === count) ?? [];
}

/** NaN where it was not measured. */
function rate(series: Series | undefined, count: number): number {
  return medianOf(at(series, count), ({ perSecond }) => perSecond);
}

function ratesTable(results: ReadonlyMap<string, Series>, { writers, rounds }: Options): string {
  const cells = (figure: (count: number) => number, write: (value: number) => string): string[] =>
    writers.map(figure).map((value) => (Number.isNaN(value) ? "–" : write(value)));
  const rows = [...results.values()].map((series) => [
    series.name,
    series.durability,
    ...cells((count) => rate(series, count), whole),
  ]);
  for (const { id } of OURS.filter(({ id }) => results.has(id))) {
    for (const peer of THEIRS.flatMap((entrant) => results.get(entrant.id) ?? [])) {
      const ratio = (count: number): number => rate(results.get(id), count) / rate(peer, count);
      rows.push([
        `${id} : ${peer.name}`,
        "",
        ...cells(ratio, (value) => `**${value.toFixed(2)}**`),
      ]);
    }
  }
  const counts = writers.map(writersTitle);
  return table([`sends a second, ${medianTitle(rounds)}`, "acknowledged when", ...counts], rows);
}

function writersTitle(count: number): string {
  return count === 1 ? "1 writer" : `${whole(count)} writers`;
}

function busyTable(all: readonly Series[]): string {
  const rows = all.map((series) => {
    const samples = at(series, BUSY);
    return [
      series.name,
      medianOf(samples, ({ p50Ms }) => p50Ms).toFixed(1),
      medianOf(samples, ({ p99Ms }) => p99Ms).toFixed(1),
      medianOf(samples, ({ p50Ms, p99Ms }) => p99Ms / p50Ms).toFixed(1),
      whole(medianOf(samples, ({ cpu, perSecond }) => total(cpu, "all") / perSecond)),
      whole(sum(series.samples.map(({ errors }) => errors))),
    ];
  });
  const latency = ["p50, ms", "p99, ms", "p99 : p50"];
  return table(
    [`${BUSY} writers`, ...latency, "processor time a send, µs", "errors at any load"],
    rows,
  );
}

function plotOf(all: readonly Series[], writers: readonly number[]): Plot {
  return {
    title: "Durable sends a second",
    xLabel: "writers",
    xTicks: writers,
    lines: all.map((series) => ({
      name: series.name,
      points: writers.map((x) => ({ x, y: rate(series, x) })).filter(({ y }) => !Number.isNaN(y)),
    })),
  };
}
