// Who is who. An existing account gets a person's private history, and so does whoever has their
// address at the provider. So the owner confirms both, and a doubtful row changes nothing.
import { type ImportMatch, type ServerText, untranslated } from "@parley/protocol";
import { foldName } from "@parley/protocol/text";
import { type Fields, fieldsOf, isTrue } from "../values.ts";
import type { Destination } from "./destination.ts";
import { shortText } from "./text.ts";
import { texts } from "./texts.ts";

/** What the owner says of one person. */
export interface MapRow {
  readonly line: number;
  readonly slackId: string;
  /** An existing username, or the name for a new account. Empty = a new one, named as in Slack. */
  readonly account: string;
  readonly email: string;
}

export interface MapProblem {
  readonly line: number;
  readonly slackId: string;
  readonly text: ServerText;
}

export interface PlannedPerson {
  readonly id: string;
  readonly fields: Fields;
  readonly slackName: string;
  readonly displayName: string;
  /** In Slack. */
  readonly role: "deactivated" | "bot" | "guest" | "owner" | "member";
  /** The account is new, or was found by an earlier import, its address, its name or the map. */
  readonly why: "new" | "imported" | "email" | "username" | "map";
  /** Of the existing account that the person gets; 0 if it is new or `imported`. */
  readonly accountId: number;
  /** As a map would have it. */
  readonly account: string;
  /** The account's present or likely username. */
  readonly username: string;
  /** To be stored. */
  readonly email: string;
}

export const personKey = (id: string): string => `slack person ${id}`;
export const isGuest = (person: Fields): boolean =>
  isTrue(person.is_restricted) || isTrue(person.is_ultra_restricted);

function roleOf(person: Fields): PlannedPerson["role"] {
  if (isTrue(person.deleted)) return "deactivated";
  if (isTrue(person.is_bot)) return "bot";
  if (isGuest(person)) return "guest";
  return isTrue(person.is_primary_owner) ? "owner" : "member";
}

function displayNameOf({ profile, real_name }: Fields): string {
  return shortText(fieldsOf(profile).real_name || real_name || fieldsOf(profile).display_name);
}

/** By username, the people of each account that several of them get. */
export function sharedAccounts(people: readonly PlannedPerson[]): Map<string, PlannedPerson[]> {
  const all = new Map<string, PlannedPerson[]>();
  for (const one of people.filter(({ why }) => why !== "new"))
    all.set(one.username, [...(all.get(one.username) ?? []), one]);
  const isShared = (some: PlannedPerson[]) => some.length > 1 && some.some((it) => it.accountId);
  return new Map([...all].filter(([, some]) => isShared(some)));
}

export async function proposedPeople(
  people: ReadonlyMap<string, Fields>,
  to: Destination,
): Promise<PlannedPerson[]> {
  // Of two with one address, the one who is still there gets it.
  const all = [...people].sort(
    ([, x], [, y]) => Number(isTrue(x.deleted)) - Number(isTrue(y.deleted)),
  );
  const taken = new Set<string | number>();
  const claim = (what: string | number) => !taken.has(what) && Boolean(taken.add(what));
  const queries = all.map(([id, { name, profile, is_bot }]) => {
    const email = shortText(fieldsOf(profile).email).toLowerCase();
    const isOwn = !isTrue(is_bot) && claim(email);
    return { key: personKey(id), name: shortText(name), email: isOwn ? email : "" };
  });
  const matches = await to.find(queries);
  for (const { id, byKey } of matches) if (byKey) claim(id);
  return all.map(([id, fields], at) => {
    const { name: slackName = "", email: given = "" } = queries[at] ?? {};
    const match = matches[at] as ImportMatch;
    // A server of 0.3.0 says nothing of names.
    const { username = slackName, email = given, emailHolder = "" } = match.names ?? {};
    const isByEmail = emailHolder === match.name;
    // A namesake from another workspace is somebody else, and so may be a leaver's successor.
    const isOpen = !match.imported || (isByEmail && !match.standing?.deactivated);
    const isMatch = match.id > 0 && !isTrue(fields.is_bot) && isOpen && claim(match.id);
    const account = isMatch || match.byKey ? match.name : "";
    const found = isByEmail ? "email" : "username";
    return {
      ...{ id, fields, slackName, account, username: account || username },
      displayName: displayNameOf(fields),
      role: roleOf(fields),
      why: match.byKey ? "imported" : isMatch ? found : "new",
      accountId: isMatch ? match.id : 0,
      email: emailHolder === "" || emailHolder === account ? email : "",
    };
  });
}

/** A person without a row gets a new account without an address. */
export async function mappedPeople(
  proposed: readonly PlannedPerson[],
  rows: readonly MapRow[],
  to: Destination,
): Promise<{ people: PlannedPerson[]; problems: MapProblem[] }> {
  const problems: MapProblem[] = [];
  const refuse = ({ line, slackId }: MapRow, text: ServerText) =>
    problems.push({ line, slackId, text });
  const ids = new Set(proposed.map(({ id }) => id));
  const byId = new Map<string, MapRow>();
  for (const row of rows) {
    const first = byId.get(row.slackId);
    if (!ids.has(row.slackId))
      refuse(row, untranslated(`The export has nobody with the id "${row.slackId}".`));
    else if (first) refuse(row, untranslated(`Line ${first.line} has the id ${row.slackId} too.`));
    else byId.set(row.slackId, row);
  }
  const rowOf = ({ id }: PlannedPerson) =>
    byId.get(id) ?? { line: 0, slackId: id, account: "", email: "" };
  const [byName, byEmail] = await Promise.all([
    to.find(proposed.map((one) => ({ name: shortText(rowOf(one).account) || one.slackName }))),
    to.find(proposed.map((one) => ({ email: shortText(rowOf(one).email) }))),
  ]);
  const holders = new Map<string, string>();
  const people = proposed.map((one, at) => {
    const row = rowOf(one);
    const found = { named: byName[at] as ImportMatch, addressed: byEmail[at] as ImportMatch };
    const person = followed(one, row, found);
    const problem = problemOf(person, row, found) ?? clashOf(person, holders);
    if (problem !== undefined) refuse(row, problem);
    return person;
  });
  return { people, problems: problems.sort((x, y) => x.line - y.line) };
}

type Found = Readonly<Record<"named" | "addressed", ImportMatch>>;

function followed(one: PlannedPerson, row: MapRow, { named, addressed }: Found): PlannedPerson {
  const { email = shortText(row.email), emailHolder = "" } = addressed.names ?? {};
  if (one.why === "imported") return { ...one, email: emailHolder === "" ? email : "" };
  const account = shortText(row.account);
  if (account === "" || named.id === 0) {
    const username = named.names?.username ?? (account || one.slackName);
    return { ...one, why: "new", accountId: 0, account, username, email };
  }
  const why = named.id === one.accountId ? one.why : "map";
  return { ...one, why, accountId: named.id, account, username: named.name, email };
}

function problemOf(person: PlannedPerson, row: MapRow, found: Found): ServerText | undefined {
  const { why, username, slackName } = person;
  const [name, address] = [found.named.names, found.addressed.names];
  if (row.email !== "" && address?.email === "") return texts.importEmail({ email: row.email });
  if (why === "imported") {
    // The account may have got a number.
    const [wanted, has] = [foldName(row.account), foldName(username)];
    const isSame = has.startsWith(wanted) && /^\d*$/.test(has.slice(wanted.length));
    if (row.account === "" || isSame || !/^\S+$/.test(username)) return undefined;
    return texts.importEarlier({ person: slackName, name: username });
  }
  if (why !== "new") return undefined;
  const holder = address?.emailHolder;
  if (row.account !== "" && name && !name.nameFits) {
    const advice = holder
      ? texts.importDidYouMean({ name: holder })
      : texts.importName({ name: username });
    return texts.importNoName({ name: row.account, why: advice });
  }
  if (row.account !== "" && foldName(username) !== foldName(row.account))
    return texts.importBotName({ name: row.account });
  if (holder) return texts.importAddress({ name: holder, email: row.email });
  return undefined;
}

/** Two people may share an existing account, but not a new name or address. */
function clashOf(person: PlannedPerson, holders: Map<string, string>): ServerText | undefined {
  if (person.why !== "new") return undefined;
  for (const wanted of [foldName(person.account), person.email].filter(Boolean)) {
    const holder = holders.get(wanted);
    if (holder !== undefined) return texts.importTwice({ name: wanted, person: holder });
    holders.set(wanted, person.slackName);
  }
  return undefined;
}
