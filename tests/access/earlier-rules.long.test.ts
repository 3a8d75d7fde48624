// Tests the checker: under an earlier release's rules, random stories must find its known faults.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  STATE_VERSION_0_3_0,
  STATE_VERSION_0_4_0,
  STATE_VERSION_0_5_0,
} from "../../packages/chat/src/state-version.ts";
import { play, type Story, storiesAbout } from "./play.ts";
import { THEMES } from "./steps/index.ts";

const LONG = { timeout: 1_800_000 };
const STORIES_MAX = 1_000;

/**
 * Plays stories until they have shown each of the breaches. Each names the story that showed it
 * last time, and those are played first. An outdated number only makes the search longer.
 */
async function expectBreaches(
  arbitrary: fc.Arbitrary<Story>,
  stateVersion: number,
  breaches: Readonly<Record<string, number>>,
  stepsPerSearch?: number,
) {
  const stories = await fc.sample(arbitrary, { seed: 1, numRuns: STORIES_MAX });
  const known = Object.values(breaches);
  const missing = new Set(Object.keys(breaches));
  for (const number of new Set([...known, ...stories.keys()])) {
    const { breach, step } = await play(stories[number] as Story, stateVersion, stepsPerSearch);
    for (const shown of [`${breach?.message}`, `${breach?.message}, after ${step}`]) {
      if (missing.delete(shown) && !known.includes(number))
        console.warn(`Update the story's number: "${shown}": ${number}`);
    }
    if (missing.size === 0) break;
  }
  expect([...missing]).toEqual([]);
}

test("0.3.0: the faults of accounts", LONG, () =>
  expectBreaches(storiesAbout("accounts", THEMES.accounts), STATE_VERSION_0_3_0, {
    "P12: a contractor is a member": 426,
    "P12: a guest manages a room": 6,
    "P12: a mailed link opens somebody else's account": 113,
    "P12: a password opens somebody else's account": 1,
    "P13: a bot token that a leaver issued works": 10,
    "P13: a mailed link that a leaver issued works": 136,
    "P13: a webhook that a leaver issued works": 22,
    "P13: an admin's deactivation was undone": 16,
    "P14: somebody whom the directory manages has a second account": 133,
  }),
);

test("0.4.0: a leaver keeps the token from OAuth, and events exceed the scopes", LONG, () =>
  expectBreaches(storiesAbout("apps"), STATE_VERSION_0_4_0, {
    "P13: a bot token that a leaver issued works": 36,
    "P12: a bot without the scope gets content from send": 20,
  }),
);

test("0.4.0: whoever adopts an app gets people's views", LONG, () =>
  expectBreaches(storiesAbout("apps in use"), STATE_VERSION_0_4_0, {
    "P12: an outsider who holds a bot gets content from showView": 6,
  }),
);

test("0.4.0: undoing and reassigning lose what access depends on", LONG, () =>
  expectBreaches(storiesAbout("imported people"), STATE_VERSION_0_4_0, {
    "P13: an import lets a leaver back in": 30,
    "P14: the directory has lost somebody whom it manages, after reassignImported": 1,
    "P15: a message on legal hold gets another author": 10,
  }),
);

test("0.4.0: an admin reads imported history through a bot", LONG, () =>
  expectBreaches(
    storiesAbout("imported bots"),
    STATE_VERSION_0_4_0,
    { "P12: an outsider who holds a bot gets content from an import": 17 },
    50,
  ),
);

test("0.4.0: a bot deletes people's messages in a room that it has made", LONG, () =>
  expectBreaches(storiesAbout("moderation"), STATE_VERSION_0_4_0, {
    "P12: a bot that no person has made an admin deletes somebody's message": 0,
  }),
);

test("0.5.0: sources that disagree give a wrong account or role", LONG, () =>
  expectBreaches(storiesAbout("sources that disagree"), STATE_VERSION_0_5_0, {
    "P12: a provider's identity opens somebody else's account": 27,
    "P12: a contractor is a member, after sign in through the directory": 43,
  }),
);

test("0.5.0: a bot has lost the right that a person gave it", LONG, () =>
  expectBreaches(storiesAbout("moderation"), STATE_VERSION_0_5_0, {
    "a bot that a person has made an admin can't delete a message": 1,
  }),
);
