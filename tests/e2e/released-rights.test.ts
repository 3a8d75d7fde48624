// A differential test: what a role, a bot or a token could do in the last release, it can do today.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import {
  LAST_RELEASE,
  RELEASE_0_4_0,
  RELEASE_0_5_0,
  type Release,
  running,
} from "../harness/program-before.ts";
import { IS_SOAK } from "../harness/soak.ts";
import { ROWS } from "./released/rights/actors.ts";
import { operationsOf } from "./released/rights/api.ts";
import { type Comparison, compare } from "./released/rights/compare.ts";
import { EXCEPTIONS, EXCEPTIONS_IN_0_5_0, type Exception } from "./released/rights/exceptions.ts";
import { FOR_NOBODY, NOT_TRIED } from "./released/rights/gaps.ts";
import type { Attempt } from "./released/rights/plan.ts";
import { SEATS } from "./released/rights/seats.ts";

const ROOT = join(import.meta.dirname, "../..");
const timeout = 900_000;

/** What the checkout at `root` tells an operator who comes from `older`. */
function upgradeSteps(root: string, { version }: Release): string {
  const before = (file: string, heading: string): string =>
    readFileSync(join(root, file), "utf8").split(`\n## ${heading}`)[0] ?? "";
  const sections = before("CHANGELOG.md", version).split(/^#{2,3} /m);
  const steps = sections.filter((section) => /^(Upgrading|Security)/.test(section));
  // Up to 0.5.0, some steps had a page of their own.
  const notes = "docs/reference/upgrade-notes.md";
  if (existsSync(join(root, notes))) steps.push(before(notes, `Upgrading to ${version}`));
  return steps.join("\n");
}

function unexcused(
  { losses }: Comparison,
  exceptions: readonly Exception[],
  steps: string,
): string[] {
  const promises = readFileSync(join(ROOT, "docs/ARCHITECTURE.md"), "utf8");
  for (const { promise, quote, covers } of exceptions) {
    expect(promises.includes(`- **${promise} `), `${promise} is a promise`).toBe(true);
    expect(steps.includes(quote), `the upgrade steps say: ${quote}`).toBe(true);
    expect(losses.some(covers), `an attempt shows: ${quote}`).toBe(true);
  }
  return losses
    .filter((loss) => !exceptions.some(({ covers }) => covers(loss)))
    .map(({ actor, seat, row, outcome }) => `${row}, by ${actor}, ${seat}: ${outcome}`)
    .sort();
}

/** An attempt that the older program refuses shows nothing. */
function expectJudged({ attempts, allowed, refusedBefore }: Comparison, older: Release): void {
  const without = (key: keyof Attempt, all: readonly string[]): string[] => {
    const judged = new Set(allowed.map((attempt) => attempt[key]));
    return [...new Set(all).difference(judged)].sort();
  };
  const operations = without("operation", operationsOf(older));
  const refusals = [...refusedBefore]
    .filter(([{ operation }]) => operations.includes(operation))
    .map(([{ row, actor }, outcome]) => `\n${row}, by ${actor}: ${outcome}`);
  const advice = `Give each operation a row, or a reason in released/rights/gaps.ts${refusals}`;
  expect(operations, advice).toEqual(Object.values(NOT_TRIED).flat().sort());
  expect(without("row", ROWS), "rows that nobody is allowed").toEqual(FOR_NOBODY.toSorted());
  const actors = attempts.map(({ actor }) => actor);
  expect(without("actor", actors)).toEqual([]);
  expect(without("seat", Object.keys(SEATS))).toEqual([]);
  expect(allowed.length).toBeGreaterThan(IS_SOAK ? 5_000 : 3_000);
}

test(`no right of ${LAST_RELEASE.version} is lost`, {
  ...running(LAST_RELEASE),
  timeout,
}, async () => {
  const comparison = await compare(LAST_RELEASE);
  const lost = unexcused(comparison, EXCEPTIONS, upgradeSteps(ROOT, LAST_RELEASE));
  const advice = "Give these rights back, or list an exception in released/rights/exceptions.ts";
  expect(lost, advice).toEqual([]);
  expectJudged(comparison, LAST_RELEASE);
});

// This shows that the tables find real losses.
test("0.5.0 took exactly these rights without an exception", {
  ...running(RELEASE_0_4_0, RELEASE_0_5_0),
  timeout,
}, async () => {
  const comparison = await compare(RELEASE_0_4_0, RELEASE_0_5_0);
  const steps = upgradeSteps(RELEASE_0_5_0.root, RELEASE_0_4_0);
  const moderators = [
    // Its changelog names only these two, and their old result broke no promise.
    "a bot, maker of a private room",
    "a bot, maker of a public room",
    "a bot, made admin of a private room",
    "a bot, made admin of a public room",
    "a bot, made admin of an archived room",
    "a token for WRITE, made admin of a private room",
  ];
  const lost = moderators.flatMap((moderator) => [
    `Delete: another's, by ${moderator}: PERMISSION_DENIED`,
    `chat.delete: another's, by ${moderator}: cant_delete_message`,
  ]);
  expect(unexcused(comparison, EXCEPTIONS_IN_0_5_0, steps)).toEqual(lost.sort());
});
