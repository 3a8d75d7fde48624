// The processor time of two crowds that work side by side, one on this checkout and one on another.
// Both meet the same changes in the machine's speed, so differences show that rounds in turn hide.
import { setTimeout as sleep } from "node:timers/promises";
import { allFeatures } from "../all-features.ts";
import { nameOfBaseline } from "../checkouts.ts";
import { total, watchCpu } from "../cpu.ts";
import { Crowd, TYPING_MS } from "../crowd/crowd.ts";
import { onParley } from "../crowd/on-parley.ts";
import type { Side } from "../crowd/person.ts";
import type { Options } from "../options.ts";
import { Servers } from "../servers.ts";
import { median, medianTitle, spread, table, whole } from "../stats.ts";
import type { Report } from "./part.ts";

/** V8 compiles the hot code for about so many windows. */
const WARM_UP_WINDOWS = 10;
const WINDOWS = 20;

export async function crowds(options: Options): Promise<Report> {
  const { program, against, rounds, windowMs } = options;
  if (against === undefined) return { sections: {} };
  // Together they load the machine as one whole crowd does.
  const people = Math.ceil(options.people / 2);
  // Each founds the same company by itself, since two copies of one would need the same ports.
  const own = { name: "Parley", program };
  const ours = await onParley(own, { people, founder: program }, allFeatures);
  const baseline = { name: nameOfBaseline(against), program: against };
  const theirs = await onParley(baseline, { people, founder: against }, allFeatures);
  const played: { our: number; their: number }[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const order = round % 2 === 0 ? [ours, theirs] : [theirs, ours];
    const percents = await workTogether(order, windowMs);
    const [our = 0, their = 0] = [ours, theirs].map((side) => percents[order.indexOf(side)]);
    console.error(`${ours.name}: ${our.toFixed(1)} %, ${theirs.name}: ${their.toFixed(1)} %`);
    played.push({ our, their });
  }
  const title = `${whole(people)} people each, all features on, ${medianTitle(rounds)} (range)`;
  const row = [
    "at work: the servers together, % of a core",
    whole(median(played.map(({ our }) => our))),
    whole(median(played.map(({ their }) => their))),
    spread(played.map(({ our, their }) => our / their)),
  ];
  return { sections: {}, comparison: table([title, ours.name, theirs.name, "ratio"], [row]) };
}

/** What each side's servers use, in percent of a core. */
async function workTogether(sides: readonly Side[], windowMs: number): Promise<number[]> {
  await using stack = new AsyncDisposableStack();
  const arrived: { crowd: Crowd; servers: Servers }[] = [];
  for (const side of sides) {
    const crowd = stack.use(new Crowd());
    const servers = stack.use(new Servers());
    const venue = await side.start(servers);
    await servers.quiet();
    await crowd.arrive(venue);
    await venue.faults?.settle();
    arrived.push({ crowd, servers });
  }
  const counts = arrived.map(({ crowd }) => crowd.count());
  for (const { crowd } of arrived) crowd.work();
  await sleep(TYPING_MS + WARM_UP_WINDOWS * windowMs);
  const usages = arrived.map(({ servers }) => watchCpu(servers.pids));
  await sleep(WINDOWS * windowMs);
  const reasons = counts.flatMap(({ errors }) => [...errors.keys()]);
  if (reasons.length > 0) throw new Error(`people saw errors: ${reasons.join(", ")}`);
  return usages.map((usage) => total(usage(), "all") / 10_000);
}
