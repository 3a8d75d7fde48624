// `npm run bench:scaling`: writes the measured points, and what the model makes of them.
import { TITLES } from "../crowd/titles.ts";
import { writePlot, writeSection } from "../pages.ts";
import type { Line, Plot } from "../plot.ts";
import { NODES } from "../servers.ts";
import { roughly, table, whole } from "../stats.ts";
import { capacity, type Model, modelOf, threadPercent } from "./model.ts";
import { loadPoints, POINT_FIGURES, type Point } from "./points.ts";

const REPLICAS = [0, 2, 6];
const TEAM = 200;

if (import.meta.main) writeScaling();

/** Rewrites the figures of docs/scaling.md and docs/operating/two-hundred-people.md. */
export function writeScaling(): void {
  const points = loadPoints();
  const model = modelOf(points);
  writeSection("scaling", "points", pointsTable(points, model));
  writeSection("scaling", "capacity", capacityTable(model));
  writePlot("scaling", plotOf(points, model));
  const team = points.find(({ people }) => people === TEAM);
  if (team) writeSection("team", "team", teamTable(team));
}

export function pointsTable(points: readonly Point[], model?: Model): string {
  const rows = POINT_FIGURES.map((name) => [TITLES[name], ...points.map((one) => text(one[name]))]);
  if (model !== undefined) {
    const modelled = points.map(({ people }) => text(threadPercent(model, people, NODES)));
    rows.push(["the model's busiest thread, % of a core", ...modelled]);
  }
  return table(["people online", ...points.map(({ people }) => whole(people))], rows);
}

function capacityTable(model: Model): string {
  const rows = REPLICAS.map((replicas) => {
    const nodes = NODES + replicas;
    return [whole(replicas), roughly(capacity(model, nodes)), roughly(capacity(model, nodes - 1))];
  });
  return table(["read replicas", "people online", "with one node lost"], rows);
}

function teamTable(point: Point): string {
  const rows = [
    ["a node's processor, % of a core", text(point.serversPercent / NODES)],
    ["a node's memory, MiB", text(point.serversMiB / NODES)],
    ["from a send to a screen, for 99 of 100, ms", text(point.p99Ms)],
    ["the leader is killed: until all are served, s", text(point.failoverS)],
  ];
  return table([`${TEAM} people at work`, "measured"], rows);
}

function plotOf(points: readonly Point[], model: Model): Plot {
  const sizes = Array.from({ length: 19 }, (_, at) => 100 * 10 ** (at / 6));
  const modelled = (replicas: number): Line => ({
    name: `model, ${replicas} read replicas`,
    points: sizes.map((x) => ({ x, y: threadPercent(model, x, NODES + replicas) })),
  });
  const measured = points.map((point) => ({ x: point.people, y: point.threadPercent }));
  return {
    title: "The busiest thread, % of a core",
    xLabel: "people online",
    xTicks: [100, 1_000, 10_000, 100_000],
    yMax: 100,
    lines: [...REPLICAS.map(modelled), { name: "measured, 0 read replicas", points: measured }],
  };
}

function text(figure: number): string {
  return figure < 20 && figure !== 0 ? figure.toFixed(1) : whole(figure);
}
