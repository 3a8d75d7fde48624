// A test that cannot fail is a defect. Bugs are planted into running clusters, and the checkers
// must find them: two here, all of them with `npm run soak` or `npm run sim:mutants`.
import { expect, test } from "vitest";
import { IS_SOAK } from "../../../tests/harness/soak.ts";
import { MUTANTS, mutantNamed } from "../src/mutants/catalogue.ts";
import { hunt } from "../src/mutants/hunt.ts";

if (IS_SOAK) {
  // Most are found in their first seed, so the cores share the bugs and not one bug's seeds.
  test.concurrent.each(MUTANTS)(
    "$name is found, and by nothing else",
    { timeout: 3_600_000 },
    async (mutant) => {
      expect(await hunt(mutant, 1)).toMatchObject({ verdict: "caught" });
    },
  );
} else {
  // One that worlds come to, and one that only scenarios do.
  test.each(["retry-applied-twice", "deposed-by-who-hears-nothing"])(
    "%s is found",
    async (name) => {
      const { verdict } = await hunt(mutantNamed(name), 1, false);
      expect(verdict).toBe("caught");
    },
  );
}
