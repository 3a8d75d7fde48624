import { PEOPLE_SINCE, SINCE_0_4_0, SINCE_0_5_0 } from "@parley/protocol";
import { expect, test } from "vitest";
import { knownSupportFor, supportFor } from "../src/index.ts";
import { newWorld } from "./client-world.ts";

test.each([
  // Servers of 0.1.0 report none.
  [undefined, "unsupported"],
  [PEOPLE_SINCE, "unsupported"],
  [SINCE_0_4_0, "supported"],
  [SINCE_0_5_0, "supported"],
])("version %s is unknown until a server answers, and then %s", async (stateVersion, support) => {
  const { client, cluster, clock } = newWorld(1);
  const view = cluster.view();
  cluster.view = () => ({ ...view, stateVersion });
  await client.start();
  expect(supportFor(client, SINCE_0_4_0)).toBe("unknown");
  const known = knownSupportFor(client, SINCE_0_4_0);
  await clock.advance(10);
  expect(await known).toBe(support);
  await client.close();
  expect(await knownSupportFor(client, SINCE_0_4_0)).toBe(support);
});

test("a wait that is cancelled gives no answer", async () => {
  const known = knownSupportFor(newWorld(1).client, SINCE_0_4_0, AbortSignal.abort());
  await expect(known).rejects.toMatchObject({ reason: "CANCELLED" });
});
