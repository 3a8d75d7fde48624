// Plays a random story in a small company, and has everybody try everything after each step.
import * as fc from "fast-check";
import { Breach, Company, SCIM_SECRET, type Settings } from "./company.ts";
import { JOB_STEP_MS } from "./deliveries.ts";
import { observeAccounts } from "./entries.ts";
import { searchEverything } from "./search.ts";
import { COMMON_STEPS, STEPS, type StepName, THEMES, type Theme, WEIGHTS } from "./steps/index.ts";
import { signOn } from "./steps/outside.ts";
import { makeInvite, say } from "./steps/rooms.ts";
import { Skipped, Turn } from "./steps/turn.ts";
import { type Session, sessionsOf, signedIn, tryEverything } from "./tries.ts";

const STEPS_MAX = 150;
/** Enough for events to reach their subscribers. */
const SETTLING_MS = 20;

export interface Story extends Omit<Settings, "stateVersion"> {
  readonly steps: readonly (readonly [StepName, readonly number[]])[];
}

const dice = fc.array(fc.nat(2 ** 30), { minLength: 6, maxLength: 6 });

function oneOf(names: readonly StepName[]): fc.Arbitrary<StepName> {
  return fc.constantFrom(
    ...names.flatMap((name) => Array<StepName>(2 * (WEIGHTS[name] ?? 2)).fill(name)),
  );
}

/** A fifth of their steps come from `others`. */
export function storiesAbout(theme: Theme, others = COMMON_STEPS): fc.Arbitrary<Story> {
  const stepName = fc.oneof({ arbitrary: oneOf(THEMES[theme]), weight: 4 }, oneOf(others));
  return fc.noBias(
    fc.record({
      sharesIds: fc.constantFrom(true, true, false),
      needsGroups: fc.boolean(),
      steps: fc.array(fc.tuple(stepName, dice), { maxLength: STEPS_MAX, size: "max" }),
    }),
  );
}

/** Boss owns it. Lea and Tom are admins, and Tom came by SSO. Kim has a room with each. */
export async function found(settings: Settings): Promise<Company> {
  const company = await Company.start(settings);
  const sessionOf = (name: string) =>
    sessionsOf(company).find(({ person }) => person.name === name) as Session;
  const tokenOf = (name: string) => sessionOf(name).token;
  for (const person of company.people) {
    const username = person.name;
    const password = company.newSecret();
    if (username === "tom") await signOn(company, person, { admin: true });
    if (!["boss", "lea", "kim"].includes(username)) continue;
    const reply = await company.call("register", { username, password });
    signedIn(company, person, "password", reply);
    const accountId = reply?.account?.id ?? 0;
    company.secrets.push({ kind: "password", person, accountId, value: password });
  }
  await company.call("setRegistration", { mode: 2 }, tokenOf("boss"));
  await company.call("setScimToken", { secret: SCIM_SECRET }, tokenOf("boss"));
  await company.call("setAccountRole", { username: "lea", role: 3 }, tokenOf("boss"));
  for (const username of ["lea", "tom"]) {
    const kim = tokenOf("kim");
    const made = await company.call(
      "createRoom",
      { name: company.audiences.newMarker(), visibility: 2 },
      kim,
    );
    const roomId = made?.room?.id ?? 0;
    await company.call("inviteMember", { roomId, username }, kim);
    await say(company, roomId, kim);
    if (username !== "tom") continue;
    await company.call("setRole", { roomId, username, role: 2 }, kim);
    await makeInvite(company, sessionOf("tom"), { roomId });
  }
  observeAccounts(company);
  company.story.length = 0;
  return company;
}

export interface Outcome {
  readonly company: Company;
  /** The first one, which ends the story, and the step after which it showed. */
  readonly breach?: Breach;
  readonly step?: StepName;
}

/**
 * Secrets, answers and deliveries are checked after each step. The search through all reads costs
 * as much as a hundred steps, so a story that is to get far can leave some steps between two.
 * Without `stepsPerSearch` there is none.
 */
export async function play(
  story: Story,
  stateVersion: number,
  stepsPerSearch?: number,
): Promise<Outcome> {
  const company = await found({ ...story, stateVersion });
  const recent: unknown[] = [];
  let searchedRevision = 0;
  for (const [at, [step, dice]] of story.steps.entries()) {
    try {
      await take(step, new Turn(company, dice, recent));
      const stepsLeft = story.steps.length - 1 - at;
      const isSearchDue = stepsPerSearch !== undefined && stepsLeft % stepsPerSearch === 0;
      if (isSearchDue && searchedRevision !== company.world.log.appliedRevision) {
        searchedRevision = company.world.log.appliedRevision;
        await searchEverything(company);
        await company.world.clock.advance(SETTLING_MS);
      }
      company.deliveries.checkEvents();
      company.throwIfBreached();
    } catch (cause) {
      if (cause instanceof Breach) return { company, breach: cause, step };
      throw cause;
    }
  }
  return { company };
}

async function take(step: StepName, turn: Turn): Promise<void> {
  const { company } = turn;
  try {
    await STEPS[step](turn, company);
  } catch (cause) {
    if (!(cause instanceof Skipped)) throw cause;
  }
  observeAccounts(company);
  company.calls.check();
  await company.apps.connect();
  // Mostly the next step comes before the jobs have looked again.
  await company.world.clock.advance(turn.oneIn(3) ? JOB_STEP_MS : SETTLING_MS);
  observeAccounts(company);
  await tryEverything(company);
}
