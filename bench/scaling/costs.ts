// What the benchmark measured last, kept in costs.json for the model.
import { readFileSync, writeFileSync } from "node:fs";

const FILE = new URL("costs.json", import.meta.url);

export const COST_NAMES = {
  leaderUs: "a message on the leader's loop, with two followers, µs",
  followerUs: "a message on a follower's loop, µs",
  applyUs: "a message on the chat thread, µs",
  requestUs: "a send in a frame of its own, on the sender's node, µs",
  deliveryUs: "a delivery, µs",
  sessionUs: "a quiet session's pings, µs a second",
  sessionKiB: "a session's memory, KiB",
} as const;

export type Costs = Readonly<Record<keyof typeof COST_NAMES, number>>;

export function loadCosts(): Costs {
  return JSON.parse(readFileSync(FILE, "utf8"));
}

/** Replaces these costs and keeps the others. */
export function saveCosts(costs: Partial<Costs>): void {
  const rounded = Object.entries(costs).map(([name, cost]) => [name, Number(cost.toFixed(1))]);
  const all = { ...loadCosts(), ...Object.fromEntries(rounded) };
  writeFileSync(FILE, `${JSON.stringify(all, undefined, 2)}\n`);
}
