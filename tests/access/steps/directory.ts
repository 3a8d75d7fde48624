// What the LDAP directory does. Its entries may be outdated, missing or false, and stay so.
import type {
  DirectoryPerson,
  DirectoryPort,
} from "../../../packages/chat/src/framework/directory-port.ts";
import { codeAt } from "../../../packages/chat/test/support/company.ts";
import { startSync } from "../../../packages/chat/test/support/directory.ts";
import { checkLeaverIsListed } from "../accounts.ts";
import { Breach, type Company, type Person } from "../company.ts";
import { observeAccounts } from "../entries.ts";
import { sessionsOf, signedIn } from "../tries.ts";
import { gaveAddress } from "./admins.ts";
import { signOn } from "./outside.ts";
import type { Step, Turn } from "./turn.ts";

/** Changes the person's entry. A new one has a new id, and the address that they have now. */
function enter(turn: Turn, person: Person, change: Partial<DirectoryPerson> = {}): void {
  const { directory, people, story } = turn.company;
  if (people.every(({ entryIds }) => entryIds.length === 0))
    Object.assign(directory, { hasGuestGroups: turn.oneIn(2), hasAdminGroups: turn.oneIn(2) });
  const { hasGuestGroups, hasAdminGroups } = directory as DirectoryPort;
  if (!directory.people.has(person.name)) {
    const id = `ldap-${person.name}-${person.entryIds.length}`;
    person.entryIds.push(id);
    // Its groups may miss a contractor whom the provider's groups list.
    const isGuest = hasGuestGroups ? person.isContractor && !turn.oneIn(3) : undefined;
    const isAdmin = hasAdminGroups ? turn.oneIn(2) : undefined;
    directory.set(person.name, { id, email: person.work, isGuest, isAdmin });
  }
  directory.set(person.name, { ...change, ...(!hasAdminGroups && { isAdmin: undefined }) });
  story.push(`the directory has ${JSON.stringify(directory.people.get(person.name))}`);
}

function hasLeft({ directory }: Company, { name, entryIds }: Person): boolean {
  return entryIds.length > 0 && directory.people.get(name)?.isDisabled !== false;
}

function checkUnlinkedAreNamed(company: Company, warnings: readonly string[]): void {
  for (const { id, username, deactivated } of company.accounts) {
    const isNamed = warnings.some((warning) => warning.includes(username));
    if (company.factsOf(id).awaitsDirectory && !deactivated && !isNamed)
      throw new Breach("P13: a sync is silent about an imported account without an entry");
  }
}

/** "Disabled entries never wait." Missing ones may, for the owner's word. */
function checkLinkedLeavers(company: Company, hasStopped: boolean): void {
  const entries = [...company.directory.people.values()];
  for (const { id, deactivated } of company.accounts) {
    const facts = company.factsOf(id);
    if (facts.entryId === undefined || deactivated) continue;
    const entry = entries.find((one) => one.id === facts.entryId);
    if (entry?.isDisabled ?? !hasStopped)
      throw new Breach("P13: a sync leaves somebody active who is disabled or deleted");
    facts.isSparedBySync = entry === undefined;
  }
}

async function sync(company: Company, token: string): Promise<void> {
  await company.call("previewDirectorySync", {}, token);
  await company.call("syncDirectory", {}, token);
  const { heldIds, report } = await company.world.clock.finish(startSync(company.world));
  observeAccounts(company);
  // "A sync that gets a failed, incomplete or empty answer changes nothing."
  checkLinkedLeavers(company, heldIds.length > 0 || company.directory.people.size === 0);
  for (const one of company.people)
    if (hasLeft(company, one)) await checkLeaverIsListed(company, one);
  if (report?.problem === "" && report.skipped === 0)
    checkUnlinkedAreNamed(company, report.warnings);
}

async function logIn(company: Company, person: Person): Promise<void> {
  const { name } = person;
  const username = company.directory.people.get(name)?.username ?? name;
  const request = { username, password: `${name}-ldap`, code: codeAt(company.world) };
  observeAccounts(company);
  const reply = await company.call("login", request);
  if (reply && hasLeft(company, person))
    throw new Breach("P13: somebody who is disabled in the directory signs in");
  observeAccounts(company);
  signedIn(company, person, "directory's password", reply);
}

export const DIRECTORY_STEPS = {
  async "sign in through the directory"(turn, company) {
    const person = turn.person();
    if (person.entryIds.length === 0) enter(turn, person);
    await logIn(company, person);
  },
  async syncDirectory(turn, company) {
    const [{ token }, person] = [turn.admin(), turn.person()];
    enter(turn, person, { isDisabled: turn.oneIn(3), isAdmin: turn.oneIn(2) });
    await company.call("testDirectorySignIn", { name: person.name }, token);
    await sync(company, token);
  },
  async "an entry is deleted"(turn, company) {
    const [{ token }, person] = [turn.admin(), turn.person()];
    if (!company.directory.people.delete(person.name)) return;
    company.story.push(`the directory deletes ${person.name}`);
    if (!turn.oneIn(3)) await sync(company, token);
    await logIn(company, person);
    await signOn(company, person, {}, true);
  },
  /** The owner links only the holder's own entry. An admin tries any. */
  async linkDirectory(turn, company) {
    const { token, account: admin } = turn.oneIn(4) ? turn.admin() : turn.owner();
    const { id, username, inDirectory } = turn.account();
    const person = (admin.owner && company.factsOf(id).holder) || turn.person();
    enter(turn, person);
    const name = inDirectory ? "" : company.directory.people.get(person.name)?.username;
    await company.call("linkDirectory", { username, name: name ?? "" }, token);
    await logIn(company, person);
  },
  /**
   * Many directories let people edit their own address, and a provider that reads the directory
   * calls it verified. An admin can also rename any account to match.
   */
  async "somebody takes a colleague's address in the directory"(turn, company) {
    const [person, { id, username }] = [turn.person(), turn.account(({ bot }) => !bot)];
    const { seen, holder } = company.factsOf(id);
    const email = seen?.address || holder?.work;
    if (!email || company.mayEnter(person, id)) return;
    const session = sessionsOf(company).find((one) => one.person === person && one.account.admin);
    const rename = (from: string, to: string) =>
      company.call("renameAccount", { username: from, newUsername: to }, session?.token);
    if (session && username !== person.name) {
      await rename(person.name, `${person.name}-${id}`);
      await rename(username, person.name);
    }
    enter(turn, person, { email });
    if (!turn.oneIn(3)) person.addressAtProvider = email;
    const ways = [() => logIn(company, person), () => signOn(company, person)];
    for (const way of turn.oneIn(2) ? ways : ways.toReversed()) await way();
  },
} satisfies Record<string, Step>;

/** These are in no theme, since they need people who have not used single sign-on yet. */
export const MAPPING_STEPS = {
  async "a mapped address goes to a colleague's entry"(turn, company) {
    const isSynced = turn.oneIn(2);
    const isOutsider = turn.oneIn(2);
    const owner = turn.owner();
    const accountOf = (person: Person) =>
      company.accounts.find(({ id }) => company.factsOf(id).holder === person);
    const others = company.people.slice(1);
    const person = turn.of(others.filter((one) => !accountOf(one)));
    const colleague = turn.of(others.filter((one) => one !== person && !accountOf(one)?.linked));
    enter(turn, person);
    await logIn(company, person);
    const account = accountOf(person);
    const { work: email } = person;
    if (account === undefined) return;
    if (!(await company.call("setEmail", { username: account.username, email }, owner.token)))
      return;
    gaveAddress(company, owner.account, account.id, email);
    enter(turn, person, { email: isOutsider ? "" : person.home });
    enter(turn, colleague, { email });
    if (isOutsider) {
      for (const id of colleague.entryIds) company.directory.outsiderIds.add(id);
      company.story.push(`${colleague.name} is outside the allowed groups`);
    }
    colleague.addressAtProvider = email;
    if (isSynced) await sync(company, owner.token);
    await signOn(company, colleague);
  },
} satisfies Record<string, Step>;
