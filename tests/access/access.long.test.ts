// P12, P13, P14: random stories of a company, in which everybody tries every secret they ever had.
import { OPERATIONS } from "@parley/protocol";
import fc from "fast-check";
import { expect, test } from "vitest";
import { raiseStateVersionCommand } from "../../packages/chat/src/commands.ts";
import { STATE_VERSION, STATE_VERSION_0_3_0 } from "../../packages/chat/src/state-version.ts";
import { SAMPLES } from "../../packages/chat/test/samples/index.ts";
import { IS_SOAK } from "../harness/soak.ts";
import { Breach, type Company } from "./company.ts";
import { found, play, type Story, stories, storiesWithoutApps } from "./play.ts";
import { STEPS } from "./steps/index.ts";
import { works } from "./tries.ts";

const STORIES = IS_SOAK ? 3_000 : 40;
/** Without a bound, a failing story is shrunk for half an hour before anybody hears of it. */
const SHRINKS_MAX = 1_000;
const LONG = { timeout: STORIES * 10_000 };

/** Resolves with the company after the story, or after its first breach. */
async function played(story: Story, stateVersion: number) {
  const company = await found({ ...story, stateVersion });
  const breach = await play(company, story.steps).then(
    () => undefined,
    (cause: unknown) => (cause instanceof Breach ? cause.message : Promise.reject(cause)),
  );
  return { company, breach };
}

test("P12, P13, P14: nobody gets into what is not theirs", LONG, async () => {
  const done = new Set<string>();
  const holds = async (story: Story) => {
    const { company, breach } = await played(story, STATE_VERSION);
    expect(breach, company.story.join("\n")).toBeUndefined();
    for (const name of company.done) done.add(name);
  };
  await fc.assert(fc.asyncProperty(fc.limitShrink(stories, SHRINKS_MAX), holds), {
    numRuns: STORIES,
  });
  // A step that is always refused has shown nothing.
  expect(Object.keys(STEPS).filter((name) => name in OPERATIONS && !done.has(name))).toEqual([]);
});

test("P12: a deactivation that names a leaver's address stops mail to it", async () => {
  const steps: Story["steps"] = [
    ["help somebody in whose id has changed", [0, 97770583, 0, 0, 0, 0]],
    ["finishSignOn", [5084937, 0, 0, 0, 0, 0]],
    ["createPasswordLink", [347297107, 0, 0, 0, 0, 0]],
    ["give a leaver's address to a newcomer", [0, 0, 48455865, 313504453, 0, 0]],
    ["createInvite", [0, 0, 0, 0, 0, 0]],
    ["rehire with a new id", [0, 0, 0, 0, 0, 0]],
    ["mailLink", [668430625, 0, 0, 0, 0, 0]],
  ];
  const { company, breach } = await played(
    { sharesIds: true, needsGroups: false, steps },
    STATE_VERSION,
  );
  expect(company.story).toContain("nina gets the address tom@work.test");
  expect(breach).toBeUndefined();
});

const SLOW = { timeout: 600_000 };

test("the same stories find the faults in the rules of 0.3.0", SLOW, async () => {
  const breaches = new Set<string | undefined>();
  for (const story of fc.sample(storiesWithoutApps, { seed: 1, numRuns: 250 }))
    breaches.add((await played(story, STATE_VERSION_0_3_0)).breach);
  expect([...breaches]).toEqual(
    expect.arrayContaining([
      "P12: a contractor is a member",
      "P12: a guest manages a room",
      "P12: a mailed link opens somebody else's account",
      "P12: a password opens somebody else's account",
      "P13: a bot token that a leaver issued works",
      "P13: a mailed link that a leaver issued works",
      "P13: a webhook that a leaver issued works",
      "P13: an admin's deactivation was undone",
      "P14: somebody whom the directory manages has a second account",
    ]),
  );
});

test("the upgrade from 0.3.0 stops no sign-in, token, webhook or password", async () => {
  const working = (company: Company) => ({
    secrets: company.secrets.filter((one) => !company.isGone(one.accountId) && works(company, one)),
    accounts: company.accounts,
  });
  const holds = async (story: Story) => {
    const { company } = await played(story, STATE_VERSION_0_3_0);
    const before = working(company);
    await company.propose(raiseStateVersionCommand(STATE_VERSION));
    expect(working(company)).toEqual(before);
  };
  await fc.assert(fc.asyncProperty(storiesWithoutApps, holds), { numRuns: STORIES / 10 });
});

test("a write is a step of the stories if its sample says so", () => {
  for (const [name, sample] of Object.entries(SAMPLES)) {
    if ("story" in sample) expect(name in STEPS, name).toBe(sample.story === "step");
  }
});
