// P12, P13, P14: random stories of a company, in which everybody tries every secret they ever had.
import { OPERATIONS } from "@parley/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { raiseStateVersionCommand } from "../../packages/chat/src/machine/commands.ts";
import {
  STATE_VERSION,
  STATE_VERSION_0_3_0,
  STATE_VERSION_0_4_0,
} from "../../packages/chat/src/state-version.ts";
import { IS_SOAK, SHARD } from "../harness/soak.ts";
import type { Company } from "./company.ts";
import { expectNoBreach } from "./expect-no-breach.ts";
import { play, type Story, storiesAbout } from "./play.ts";
import { SAMPLED_WRITES, STEPS, type StepName, THEMES, type Theme } from "./steps/index.ts";
import { PROOF } from "./steps/outside.ts";
import { works } from "./tries.ts";

const STORIES_PER_THEME = IS_SOAK ? Math.ceil(250 / SHARD.count) : 8;
/** Without a bound, a failing story is shrunk for half an hour before anybody hears of it. */
const SHRINKS_MAX = 100;
const LONG = { timeout: STORIES_PER_THEME * 120_000 };
const ALL_THEMES = Object.keys(THEMES) as Theme[];

test("P12, P13, P14: nobody gets what is not theirs, by any operation", LONG, async () => {
  const done = new Set<string>();
  const ways = new Set<string>();
  const holds = async (story: Story) => {
    const company = await expectNoBreach(story, 50);
    for (const name of company.done) done.add(name);
    for (const way of company.deliveries.ways) ways.add(way);
  };
  for (const theme of ALL_THEMES) {
    const stories = fc.limitShrink(storiesAbout(theme), SHRINKS_MAX);
    await fc.assert(fc.property(stories, holds), { numRuns: STORIES_PER_THEME });
  }

  // An operation that is always refused has shown nothing, so further stories keep trying it.
  const untried = () => Object.keys(OPERATIONS).filter((name) => !done.has(name));
  for (let seed = 1; seed <= 60 && untried().length > 0; seed += 1) {
    const steps = untried().filter((name) => name in STEPS) as StepName[];
    const stories = ALL_THEMES.map((theme) => storiesAbout(theme, ["send", ...steps]));
    for (const story of await fc.sample(fc.oneof(...stories), { seed, numRuns: 1 }))
      await holds(story);
  }
  expect(untried()).toEqual([]);
  expect(done).toContain(PROOF);
  expect([...ways].sort()).toEqual([
    "a call's signal",
    "a digest",
    "a push",
    "an app's app token",
    "an app's request URL",
    "events",
  ]);
});

test("P12: nor for a moment, with a search after every step", LONG, async () => {
  const stories = fc.oneof(...ALL_THEMES.map((theme) => storiesAbout(theme)));
  const holds = async (story: Story) => void (await expectNoBreach(story, 1));
  await fc.assert(fc.property(fc.limitShrink(stories, SHRINKS_MAX), holds), {
    numRuns: Math.ceil(STORIES_PER_THEME / 3),
  });
});

test(
  "P12, P13: a rotation ends response URLs, keeps second factors, and lets nobody in",
  LONG,
  async () => {
    const stories = storiesAbout("apps in use", ["rotate the secrets", "addSecondFactor", "login"]);
    const done: string[] = [];
    for (const story of await fc.sample(stories, { seed: 1, numRuns: STORIES_PER_THEME / 2 }))
      done.push(...(await expectNoBreach(story, 50)).done);
    expect(done).toEqual(expect.arrayContaining(["resealFactors", "replaceLinkKeys"]));
  },
);

test("P13: people who used LDAP before an import stay under the directory", LONG, async () => {
  const stories = storiesAbout("ldap", ["importMessages", "invite all who wait", "syncDirectory"]);
  const formats: unknown[] = [];
  for (const story of await fc.sample(stories, { seed: 1, numRuns: STORIES_PER_THEME / 2 }))
    formats.push((await expectNoBreach(story, 50)).workspace.format);
  expect(formats).toContain("mattermost");
});

test("P12, P15: a later import respects hidden history and legal holds", LONG, async () => {
  const names: StepName[] = [
    "import changes to a room on legal hold",
    "import history that is hidden from a member",
  ];
  const steps = names.map((name) => [name, [0]] as const);
  await expectNoBreach({ sharesIds: true, needsGroups: false, steps }, 50);
  const numRuns = IS_SOAK ? STORIES_PER_THEME : 0;
  for (const story of await fc.sample(storiesAbout("imported people", names), { seed: 1, numRuns }))
    await expectNoBreach(story, 50);
});

test("a write that carries a secret has its own step, which tells who gets the secret", () => {
  const hasSecret = (name: keyof typeof OPERATIONS) =>
    [OPERATIONS[name].request, OPERATIONS[name].response]
      .flatMap((message) => Object.keys(message.decode(new Uint8Array())))
      .some((field) => /(secret|token|newPassword)$/i.test(field));
  expect(SAMPLED_WRITES.filter(hasSecret)).toEqual([]);
});

test.for([
  ["0.3.0", STATE_VERSION_0_3_0, storiesAbout("accounts", THEMES.accounts)],
  ["0.4.0", STATE_VERSION_0_4_0, fc.oneof(storiesAbout("accounts"), storiesAbout("apps"))],
] as const)(
  "the upgrade from %s stops no sign-in, token, webhook or password",
  LONG,
  async ([, stateVersion, stories]) => {
    const working = (company: Company) => ({
      secrets: company.secrets.filter(
        (one) => !company.isGone(one.accountId) && works(company, one),
      ),
      accounts: company.accounts,
    });
    const holds = async (story: Story) => {
      const { company } = await play(story, stateVersion);
      const before = working(company);
      await company.propose(raiseStateVersionCommand(STATE_VERSION));
      expect(working(company)).toEqual(before);
    };
    await fc.assert(fc.property(stories, holds), { numRuns: STORIES_PER_THEME });
  },
);
