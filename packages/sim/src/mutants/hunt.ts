// Runs worlds with a planted bug until a checker finds it, and then the world in which it was found
// without the bug: that one must pass, or else it was not the bug that was found.
import type { Violation } from "../observer.ts";
import { runSeeds } from "../pool.ts";
import type { SeedResult } from "../run-seed.ts";
import type { Mutant } from "./mutant.ts";
import { violatedScenario } from "./scenarios.ts";

export type Verdict =
  /** One of the checkers that must find it did. */
  | "caught"
  /** Something broke, but not where it was expected: the patch or the list of checkers is wrong. */
  | "elsewhere"
  /** The same world fails without the bug: nothing is known. */
  | "without it too"
  | "missed";

export interface Hunt {
  readonly mutant: Mutant;
  readonly verdict: Verdict;
  /** Seeds that it took; all of them when it was missed. */
  readonly seeds: number;
  /** The first failure, by the order of seeds. */
  readonly found: Violation | undefined;
  /** The same world without the bug, which must pass; undefined = it was not looked at. */
  readonly control: { readonly found: Violation | undefined } | undefined;
}

/**
 * Seeds 1, 2, 3 … up to the mutant's bound, in `jobs` processes; then, unless `hasControl` is
 * false, the one that found it as it is without the bug.
 */
export async function hunt(mutant: Mutant, jobs: number, hasControl = true): Promise<Hunt> {
  if (mutant.inScenarios === true) return huntInScenarios(mutant);
  let first: SeedResult | undefined;
  await runSeeds({
    seeds: Array.from({ length: mutant.seedsMax }, (_, i) => i + 1),
    jobs,
    mutant: mutant.name,
    isEnough: () => first !== undefined,
    onResult: (result) => {
      if (result.violation === undefined) return;
      // Seeds end out of order; the lowest counts, so that the answer is always the same.
      if (first === undefined || result.seed < first.seed) first = result;
    },
  });
  const control =
    first === undefined || !hasControl ? undefined : await withoutBug(mutant, first.seed);
  return told(mutant, first?.seed ?? mutant.seedsMax, first?.violation, control);
}

function huntInScenarios(mutant: Mutant): Hunt {
  const control = { found: violatedScenario(undefined) };
  return told(mutant, 1, violatedScenario(mutant.name), control);
}

function told(
  mutant: Mutant,
  seeds: number,
  found: Violation | undefined,
  control: Hunt["control"],
): Hunt {
  const verdict = verdictOf(mutant, found?.property, control?.found?.property);
  return { mutant, verdict, seeds, found, control };
}

/** `found`, `inControl`: what was violated with the bug, and without it. */
export function verdictOf(
  { caughtBy }: Pick<Mutant, "caughtBy">,
  found: string | undefined,
  inControl: string | undefined,
): Verdict {
  if (found === undefined) return "missed";
  if (inControl !== undefined) return "without it too";
  return caughtBy.includes(found) ? "caught" : "elsewhere";
}

/** By worlds and seed. Many bugs share their worlds, and a seed always runs the same way. */
const controls = new Map<Mutant["worlds"], Map<number, Promise<Hunt["control"]>>>();

function withoutBug(mutant: Mutant, seed: number): Promise<Hunt["control"]> {
  const bySeed = controls.get(mutant.worlds) ?? new Map<number, Promise<Hunt["control"]>>();
  const control = bySeed.get(seed) ?? runControl(mutant, seed);
  controls.set(mutant.worlds, bySeed.set(seed, control));
  return control;
}

async function runControl(mutant: Mutant, seed: number): Promise<Hunt["control"]> {
  let control: Hunt["control"];
  await runSeeds({
    seeds: [seed],
    jobs: 1,
    mutant: mutant.name,
    isControl: true,
    onResult: ({ violation }) => {
      control = { found: violation };
    },
  });
  return control;
}
