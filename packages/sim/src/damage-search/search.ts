// Runs every trial of a family, and counts the verdicts.
import { describeDamage } from "./damage.ts";
import type { Family } from "./families.ts";
import { HISTORIES } from "./histories.ts";
import { isFailure, judge, VERDICTS, type Verdict } from "./judge.ts";
import { type Expectation, expectationFor } from "./manual.ts";
import { ORDERS, type Order } from "./orders.ts";
import { record } from "./recording.ts";
import { everyState, type State, sizeOf } from "./states.ts";
import { Tally } from "./tally.ts";
import { type Outcome, runTrial } from "./trial.ts";

export interface Findings {
  readonly tally: Tally;
  /** For each kind of failure its smallest case, and how to replay it. */
  readonly failures: readonly string[];
}

export async function search(family: Family): Promise<Findings> {
  const { states, orders } = await casesOf(family);
  const tally = new Tally();
  const failures = new Map<Verdict, string>();
  for (const [stateNumber, state] of states.entries()) {
    const expected = expectationFor(state);
    const verdicts: Verdict[] = [];
    for (const [orderNumber, order] of orders.entries()) {
      const outcome = await runTrial(state, order, expected.excuse !== undefined);
      const verdict = judge(expectationFor(state, order.late), outcome);
      verdicts.push(verdict);
      if (!isFailure(verdict) || failures.has(verdict)) continue;
      const command = `npm run sim:damage -- ${family.name} --replay ${stateNumber}.${orderNumber}`;
      failures.set(verdict, `${describe(state, order, outcome)}\n  replay: ${command}`);
    }
    const worst = VERDICTS.find((verdict) => verdicts.includes(verdict)) ?? "not judged";
    tally.add(expected, worst, state.weight, orders.length);
  }
  return { tally, failures: [...failures.values()] };
}

/** Runs one trial with the servers' logs, and returns whether it passes. */
export async function replay(
  family: Family,
  name: string,
  print: (line: string) => void,
): Promise<boolean> {
  const { states, orders } = await casesOf(family);
  const [stateNumber, orderNumber] = name.split(".").map(Number);
  const state = states[stateNumber ?? 0];
  const order = orders[orderNumber ?? 0];
  if (state === undefined || order === undefined) throw new Error(`there is no case ${name}`);
  const expected = expectationFor(state, order.late);
  const outcome = await runTrial(state, order, expected.excuse !== undefined, print);
  print(describe(state, order, outcome));
  return !isFailure(judge(expected, outcome));
}

export async function casesOf(family: Family): Promise<{ states: State[]; orders: Order[] }> {
  const states: State[] = [];
  for (const ending of family.endings) {
    const recording = await record(HISTORIES[family.history], ending);
    for (const state of everyState(recording, family)) states.push(state);
  }
  states.sort((a, b) => sizeOf(a) - sizeOf(b));
  const ids = states[0]?.servers.map(({ id }) => id) ?? [];
  return { states, orders: family.orders.flatMap((kind) => ORDERS[kind](ids)) };
}

function describe(state: State, order: Order, outcome: Outcome): string {
  const { ending, ledger } = state.recording;
  const expected = expectationFor(state, order.late);
  const lines = [
    `${judge(expected, outcome)}:`,
    `entries 1 to ${ledger.acknowledged.length} are acknowledged, and then comes a ${ending}`,
    ...state.servers.map(describeDamage),
    order.name,
    `the manual: ${describeExpectation(expected)}`,
    ...(outcome.incident === undefined ? outcome.problems : [outcome.incident.detail]),
  ];
  return lines.join("\n  ");
}

function describeExpectation({ excuse, firstMissing }: Expectation): string {
  if (excuse === undefined) return "the cluster repairs itself";
  if (excuse === "a loss left no trace") return excuse;
  return `${excuse}, so the cluster may wait, and names entry ${firstMissing.join(" or ")}`;
}
