// Plays a random story in a small company, and has everybody try everything after each step.
import fc from "fast-check";
import { Company, SCIM_SECRET, type Settings } from "./company.ts";
import { APP_STEPS } from "./steps/apps.ts";
import { STEPS, type StepName, WEIGHTS } from "./steps/index.ts";
import { signOn } from "./steps/outside.ts";
import { makeInvite, say } from "./steps/rooms.ts";
import { Skipped, Turn } from "./steps/turn.ts";
import { type Session, sessionsOf, signedIn, tryEverything } from "./tries.ts";

const STEPS_MAX = 150;

export interface Story extends Omit<Settings, "stateVersion"> {
  readonly steps: readonly (readonly [StepName, readonly number[]])[];
}

const dice = fc.array(fc.nat(2 ** 30), { minLength: 6, maxLength: 6 });

function storiesOf(names: readonly StepName[]): fc.Arbitrary<Story> {
  const stepName = fc.oneof(
    ...names.map((name) => ({ arbitrary: fc.constant(name), weight: 2 * (WEIGHTS[name] ?? 2) })),
  );
  return fc.noBias(
    fc.record({
      sharesIds: fc.constantFrom(true, true, false),
      needsGroups: fc.boolean(),
      steps: fc.array(fc.tuple(stepName, dice), { maxLength: STEPS_MAX, size: "max" }),
    }),
  );
}

const NAMES = Object.keys(STEPS) as StepName[];
export const stories = storiesOf(NAMES);
/** 0.3.0 had no manifests, so it would refuse every step of an app. */
export const storiesWithoutApps = storiesOf(NAMES.filter((name) => !(name in APP_STEPS)));

/** Boss owns it. Lea and Tom are admins, and Tom came by SSO. Kim has a room with each. */
export async function found(settings: Settings): Promise<Company> {
  const company = await Company.start(settings);
  const sessionOf = (name: string) =>
    sessionsOf(company).find(({ person }) => person.name === name) as Session;
  const tokenOf = (name: string) => sessionOf(name).token;
  for (const person of company.people) {
    const [{ name: username }, password] = [person, company.newSecret()];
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
    const made = await company.call("createRoom", { name: `with ${username}`, visibility: 2 }, kim);
    const roomId = made?.room?.id ?? 0;
    company.audiences.set(roomId, new Map());
    await company.call("inviteMember", { roomId, username }, kim);
    await say(company, roomId, kim);
    if (username !== "tom") continue;
    await company.call("setRole", { roomId, username, role: 2 }, kim);
    await makeInvite(company, sessionOf("tom"), { roomId });
  }
  company.story.length = 0;
  return company;
}

/** Rejects with a Breach. */
export async function play(company: Company, steps: Story["steps"]): Promise<void> {
  const recent: unknown[] = [];
  for (const [name, dice] of steps) {
    try {
      await STEPS[name](new Turn(company, dice, recent), company);
    } catch (cause) {
      if (cause instanceof Skipped) continue;
      throw cause;
    }
    await tryEverything(company);
  }
}
