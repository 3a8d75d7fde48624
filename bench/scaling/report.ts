// `npm run bench:scaling`: runs the model on the benchmark's last costs.
import { writePlot, writeSection } from "../pages.ts";
import type { Line, Plot } from "../plot.ts";
import { roughly, table, whole } from "../stats.ts";
import { COST_NAMES, type Costs, loadCosts } from "./costs.ts";
import {
  capacity,
  type Layout,
  machinesOf,
  plan,
  SENDS_PER_PERSON_SECOND,
  simulate,
} from "./model.ts";

const MILLION = 1_000_000;

if (import.meta.main) writeScaling();

/** Rewrites the tables and the plot of docs/scaling.md. */
export function writeScaling(): void {
  const costs = loadCosts();
  const rows = Object.entries(COST_NAMES).map(([cost, name]) => [
    name,
    costs[cost as keyof Costs].toFixed(1),
  ]);
  writeSection("scaling", "costs", table(["cost", "measured"], rows));
  writeSection("scaling", "group", groupTable(costs));
  writeSection("scaling", "spread", spreadTable(costs));
  writePlot("scaling", plotOf(costs));
}

function groupTable(costs: Costs): string {
  const rows = [0, 2, 6, 12, 24].map((replicas) => {
    const people = capacity(costs, replicas);
    const sessions = people / machinesOf({ kind: "one", replicas });
    const memoryMiB = (sessions * costs.sessionKiB) / 1_024;
    return [replicas, people, people * SENDS_PER_PERSON_SECOND, sessions, memoryMiB].map(roughly);
  });
  return table(
    ["read replicas", "people online", "messages a second", "sessions a node", "their memory, MiB"],
    rows,
  );
}

function spreadTable(costs: Costs): string {
  const rows = [100_000, 300_000, MILLION].map((people) => {
    const layout = plan(costs, people);
    const counts = [layout.groups, layout.gateways, machinesOf(layout)];
    return [whole(people), roughly(people * SENDS_PER_PERSON_SECOND), ...counts.map(whole)];
  });
  return table(["people online", "messages a second", "groups", "gateways", "processes"], rows);
}

function plotOf(costs: Costs): Plot {
  const crowds = Array.from({ length: 19 }, (_, at) => 1_000 * 10 ** (at / 6));
  const line = (name: string, layout: Layout): Line => ({
    name,
    points: crowds.map((people) => {
      const { nodes, gateways } = simulate(costs, people, layout);
      return { x: people, y: 100 * Math.max(nodes, gateways) };
    }),
  });
  const spread = plan(costs, MILLION);
  return {
    title: "The busiest thread, % of a core (simulated)",
    xLabel: "people online",
    xTicks: [1_000, 10_000, 100_000, MILLION],
    yMax: 100,
    lines: [
      line("3 nodes", { kind: "one", replicas: 0 }),
      line("3 nodes, 12 read replicas", { kind: "one", replicas: 12 }),
      line(`groups: ${spread.groups}, gateways: ${spread.gateways}`, spread),
    ],
  };
}
