// One writer and many listeners in one room: the time from a send to each delivery.
import { total, watchCpu } from "../cpu.ts";
import { inTurn, type Latency, latencyOf, openLoop, perSecondSince, TEXTS } from "../load.ts";
import type { Options } from "../options.ts";
import type { Broadcaster } from "../peers/contestant.ts";
import { startNats } from "../peers/nats.ts";
import { startParleyRoom } from "../peers/parley.ts";
import { Servers } from "../servers.ts";
import { medianOf, table, whole } from "../stats.ts";
import type { Report } from "./part.ts";

const SENDS_PER_SECOND = 100;
/** The width of the due time that starts each text. */
const STAMP = 12;

type Start = (servers: Servers, program: string) => Promise<Broadcaster>;

interface Sample extends Latency {
  readonly name: string;
  /** Deliveries. */
  readonly perSecond: number;
  readonly serversUs: number;
}

export async function fanout(options: Options): Promise<Report> {
  const starts: Start[] = options.peers.includes("nats")
    ? [startParleyRoom, startNats]
    : [startParleyRoom];
  const all: Sample[] = [];
  for (let round = 0; round < options.rounds; round += 1) {
    for (const start of starts) all.push(await measure(start, options));
  }
  const series = [...Map.groupBy(all, ({ name }) => name)];
  const p99 = (samples: readonly Sample[]): number => medianOf(samples, ({ p99Ms }) => p99Ms);
  const [, ours] = inTurn(series, 0);
  const rows = series.map(([name, samples]) => [
    name,
    whole(medianOf(samples, ({ perSecond }) => perSecond)),
    medianOf(samples, ({ serversUs }) => serversUs).toFixed(1),
    whole(medianOf(samples, ({ p50Ms }) => p50Ms)),
    whole(p99(samples)),
    samples === ours ? "" : `**${(p99(ours) / p99(samples)).toFixed(2)}**`,
  ]);
  const header = [
    `${whole(options.sessions)} listeners, median of ${options.rounds}`,
    ...["deliveries a second", "servers' time a delivery, µs"],
    ...["p50, ms", "p99, ms", "Parley's p99 : this"],
  ];
  return { sections: { fanout: table(header, rows) } };
}

async function measure(start: Start, { program, sessions, windowMs }: Options): Promise<Sample> {
  await using servers = new Servers();
  const { name, connect } = await start(servers, program);
  const latenciesMs: number[] = [];
  await using writer = await connect(sessions, (text) => {
    latenciesMs.push(performance.now() - Number(text.slice(0, STAMP)));
  });
  const broadcast = async (): Promise<void> => {
    latenciesMs.length = 0;
    const sent = await openLoop(SENDS_PER_SECOND, windowMs, (turn, dueMs) => {
      const text = dueMs.toFixed(2).padEnd(STAMP) + inTurn(TEXTS, turn).slice(STAMP);
      // A send that fails shows as deliveries that never come.
      writer.write(0, text).catch(() => {});
    });
    await servers.until("every delivery", () => latenciesMs.length >= sent * sessions);
  };
  // Twice to warm up.
  await broadcast();
  await broadcast();
  const usage = watchCpu(servers.pids);
  const beganMs = performance.now();
  await broadcast();
  const perSecond = perSecondSince(beganMs, latenciesMs.length);
  const serversUs = total(usage(), "all") / perSecond;
  return { name, perSecond, serversUs, ...latencyOf(latenciesMs) };
}
