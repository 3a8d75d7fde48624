// What people cost. This checkout, the one that `--against` names and the peers take turns.
import { onEjabberd } from "../crowd/on-ejabberd.ts";
import { onNats } from "../crowd/on-nats.ts";
import { onParley } from "../crowd/on-parley.ts";
import { boundsOf, type Figure, type Figures, playRound } from "../crowd/round.ts";
import { TITLES } from "../crowd/titles.ts";
import type { Options } from "../options.ts";
import { median, sum, table, whole } from "../stats.ts";
import type { Report } from "./part.ts";

/** A median would hide a round that went wrong. */
const SUMMED: readonly Figure[] = ["missing", "unfinished"];
const COUNTED: readonly Figure[] = [
  ...SUMMED,
  "errors",
  "failoverErrors",
  "restartErrors",
  "rollingErrors",
];

export async function crowd(options: Options): Promise<Report> {
  const { program, against, people, peers, rounds } = options;
  const sides = [await onParley(against === undefined ? "Parley" : "after", program, people)];
  if (against !== undefined) sides.push(await onParley("before", against, people));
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
