import { expect, test } from "vitest";
import { runSeed } from "../src/run-seed.ts";

test("P17: each page's inbox equals the model, through reloads and dead nodes", async () => {
  const { violation } = await runSeed(3, { override: { inboxes: "only" } });
  expect(violation).toBeUndefined();
});
