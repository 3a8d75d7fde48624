// What people cost. This checkout, the one that `--against` names and the peers take turns.
import { readFileSync } from "node:fs";
import { onEjabberd } from "../crowd/on-ejabberd.ts";
import { onNats } from "../crowd/on-nats.ts";
import { onParley } from "../crowd/on-parley.ts";
import { boundsOf, type Figure, type Figures, playRound } from "../crowd/round.ts";
import type { Options } from "../options.ts";
import { median, sum, table, whole } from "../stats.ts";
import type { Report } from "./part.ts";

const TITLES: Record<Figure, string> = {
  arrivalS: "all arrive, s",
  arrivalCpuS: "the servers' processor time for that, s",
  idlePercent: "nobody acts: the servers together, % of a core",
  serversPercent: "at work: the servers together, % of a core",
  threadPercent: "at work: the busiest thread, % of a core",
  emptyThreadPercent: "at work: that of a node without sessions, % of a core",
  serversMiB: "at work: the servers' memory together, MiB",
  peoplePercent: "at work: the people's process, % of a core",
  frames: "frames for each delivered message",
  p50Ms: "from a send to a screen, p50, ms",
  p99Ms: "from a send to a screen, p99, ms",
  errors: "errors while arriving and at work",
  failoverS: "the leader is killed: until all are served, s",
  failoverErrors: "the leader is killed: errors",
  restartS: "all nodes are killed and started: until all are served, s",
  restartErrors: "all nodes are killed and started: errors",
  missing: "deliveries that did not come, in all rounds",
  unfinished: "rounds that did not finish",
};
/** A median would hide a round that went wrong. */
const SUMMED: readonly Figure[] = ["missing", "unfinished"];
const COUNTED: readonly Figure[] = [...SUMMED, "errors", "failoverErrors", "restartErrors"];
/** In a failover, a tab may try another node before it drops its connection. */
const FILES_A_PERSON = 1.5;
const FILES_SPARE = 256;

export async function crowd(options: Options): Promise<Report> {
  const { program, against, people, peers, rounds } = options;
  checkOpenFiles(people);
  const sides = [await onParley("this", program, people)];
  if (against !== undefined) sides.push(await onParley("the other", against, people));
  if (peers.includes("ejabberd")) sides.push(...onEjabberd(program, people));
  if (peers.includes("nats")) sides.push(onNats(program, people));
  const played = sides.map((side) => ({ side, all: [] as Figures[] }));
  for (let round = 0; round < rounds; round += 1) {
    for (const { side, all } of played) all.push(await playRound(side, options));
  }

  const withRatio = (cells: readonly string[], ratio: string): readonly string[] =>
    against === undefined ? cells : cells.toSpliced(2, 0, ratio);
  const rows = (Object.keys(TITLES) as Figure[]).map((name) => {
    const bound = boundsOf(people)[name];
    const figures = played.map(({ all }) => {
      const samples = all.flatMap((one) => one[name] ?? []).filter((one) => !Number.isNaN(one));
      return SUMMED.includes(name) && samples.length > 0 ? sum(samples) : median(samples);
    });
    const cells = figures.map((figure) => {
      if (Number.isNaN(figure)) return "–";
      if (figure === Number.POSITIVE_INFINITY && bound !== undefined) return `over ${whole(bound)}`;
      return figure < 20 && !COUNTED.includes(name) ? figure.toFixed(1) : whole(figure);
    });
    return [TITLES[name], ...withRatio(cells, ratioOf(figures, bound))];
  });
  const names = sides.map(({ name }) => name);
  const header = [`${whole(people)} people, median of ${rounds}`, ...withRatio(names, "ratio")];
  return { sections: { crowd: table(header, rows) } };
}

function ratioOf([ours = Number.NaN, theirs = 0]: readonly number[], bound = theirs): string {
  const ratio = ours / Math.min(theirs, bound);
  if (!Number.isFinite(ratio)) return "";
  return `**${theirs > bound ? "under " : ""}${ratio.toFixed(2)}**`;
}

/** Node has raised its limit as far as it may, and the servers inherit that. */
function checkOpenFiles(people: number): void {
  const limits = readFileSync("/proc/self/limits", "utf8");
  const limit = Number(/^Max open files\s+(\d+)/m.exec(limits)?.[1]);
  const needed = Math.ceil(people * FILES_A_PERSON) + FILES_SPARE;
  if (limit < needed) throw new Error(`${people} people need \`ulimit -n ${needed}\`.`);
}
