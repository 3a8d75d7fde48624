// Whom a text names. Servers ask this to count mentions, and the page to highlight them.
import { UNSPACED } from "./inline.ts";
import { hasMentionSign } from "./mention-sign.ts";
import { foldName } from "./names.ts";
import { type MessageText, proseOf } from "./read.ts";

/** `@room` always calls everybody. The others do unless an account has that name. */
export const ROOM_WORDS: readonly string[] = ["room", "here", "channel", "all", "everyone"];

/** The most `@` signs that are examined in one message, and the most lookups for them (P11). */
export const NAMINGS_MAX = 200;
const LOOKUPS_MAX = 1_000;

/** An `@` that can begin a mention: not one within a word, unless the script has no spaces. */
export const MENTION_SIGN = new RegExp(
  String.raw`[@＠](?:(?<![\p{L}\p{N}]\p{M}{0,3}.|\\.)|(?<=${UNSPACED.source}.))`,
  "u",
);
/** Takes more characters than a username can have, so a word that is cut off matches nobody. */
const NAMING = new RegExp(String.raw`${MENTION_SIGN.source}([\p{L}\p{M}\p{N}._-]{1,66})`, "gu");
/** What follows the word in `@scope/package` or `@ann@social.example`, which mention nobody. */
const GOES_ON = /^(?:\/[a-z\d]|@[\w-]+\.\w)/i;
/** Where a name may end in its word: before punctuation (`@ann.`), or at an unspaced script. */
const NAME_END = new RegExp(
  String.raw`(?<=.)(?!\p{M})(?:(?=[._-]{2}|[._-]?(?:$|${UNSPACED.source}))|(?<=${UNSPACED.source}))`,
  "gu",
);
/** A name can end only at the end of such a word. This test is much quicker than `NAME_END`. */
const PLAIN_NAME = /^[a-z\d]+(?:[._-][a-z\d]+)*$/;
/** Bounds the text that is examined around a name, and what folding may add to it (P11). */
const AROUND_MAX = 80;
/** How many characters after a name `NAME_END` needs to see. */
const LOOKAHEAD = 3;

/** A possible mention: an `@` and the word after it. The name is that word, or a prefix of it. */
export interface Naming {
  readonly at: number;
  readonly word: string;
}

/** `prose` is one piece of `proseOf`. */
export function* namingsIn(prose: string): Generator<Naming> {
  if (!hasMentionSign(prose)) return;
  for (const { index: at, 1: word = "" } of prose.matchAll(NAMING)) {
    const end = at + 1 + word.length;
    if (!isInPath(prose, at) && !GOES_ON.test(prose.slice(end, end + AROUND_MAX)))
      yield { at, word };
  }
}

/** As in `social.example/@ann`, but not in `@bob/@ann`. */
function isInPath(prose: string, at: number): boolean {
  if (prose[at - 1] !== "/") return false;
  const before = prose.slice(Math.max(0, at - AROUND_MAX), at - 1);
  const word = before.split(/\s/).at(-1) ?? "";
  return /[./]/.test(word) && !hasMentionSign(word);
}

/** Looks a username up by its `foldName`. */
export type FindPerson<Person> = (key: string) => Person | undefined;

/** The longest name that `word` begins with, folded. Without a `person`, it calls everybody. */
export function whoIs<Person>(
  word: string,
  find: FindPerson<Person>,
): { readonly key: string; readonly person?: Person } | undefined {
  const folded = foldName(word).slice(0, word.length + AROUND_MAX);
  const ends = PLAIN_NAME.test(folded)
    ? [folded.length]
    : Array.from(folded.matchAll(NAME_END), ({ index }) => index);
  for (const end of ends.reverse()) {
    const key = folded.slice(0, end);
    const person = key === ROOM_WORDS[0] ? undefined : find(key);
    if (person !== undefined) return { key, person };
    if (ROOM_WORDS.includes(key)) return { key };
  }
  return undefined;
}

interface Mentioning {
  readonly mentions: readonly number[];
  readonly mentionedAs?: { readonly names: readonly string[] } | undefined;
}

/** The ids of a message's people by folded name. The names at its sending outrank today's. */
export function mentionedByName(
  { mentions, mentionedAs }: Mentioning,
  usernameOf: (id: number) => string,
): Map<string, number> {
  const ids = new Map(mentions.map((id) => [foldName(usernameOf(id)), id]));
  for (const [at, name] of mentionedAs?.names.entries() ?? []) ids.set(name, mentions[at] ?? 0);
  return ids;
}

/** Keyboards differ in their spaces, apostrophes and accents, and readers can't see it. */
export function plainSpelling(text: string): string {
  return text
    .normalize("NFC")
    .replace(/[^\S\n]+/g, " ")
    .replace(/[’‘ʼ]/g, "'");
}

/** The beginning of `typed` whose `plainSpelling` is `plain`. Their lengths may differ. */
function asTyped(typed: string, plain: string): string {
  if (typed.startsWith(plain)) return plain;
  let length = 1;
  while (length < typed.length && plainSpelling(typed.slice(0, length)) !== plain) length += 1;
  return typed.slice(0, length);
}

/** The form in which display names are compared. */
export function foldDisplayName(name: string): string {
  return foldName(plainSpelling(name));
}

/** Whether `text` begins with the whole of `name`, in any case. A display name may have spaces. */
export function beginsWithName(text: string, name: string): boolean {
  if (name === "" || foldDisplayName(text.slice(0, name.length)) !== foldDisplayName(name))
    return false;
  const lastLetter = [...name].at(-1) ?? "";
  const following = text.slice(name.length, name.length + LOOKAHEAD);
  const [restOfWord] = /^[\p{L}\p{M}\p{N}._-]*/u.exec(following) ?? [];
  return `${lastLetter}${restOfWord}`.search(NAME_END) === lastLetter.length;
}

/** Somebody whose display name a text may begin with. */
export interface Namesake<Person> {
  readonly person: Person;
  readonly displayName: string;
  readonly isMember: boolean;
  readonly isDeactivated?: boolean | undefined;
}

/** Finds everybody whose display name `text` begins with, and perhaps others. */
export type FindNamesakes<Person> = (text: string) => readonly Namesake<Person>[];

/** A display name as it was typed after an `@`. If several people have it, it names nobody. */
export interface DisplayName<Person> {
  readonly typed: string;
  readonly people: readonly Person[];
}

const DISPLAY_NAME_CHARACTERS_MAX = 128;
/**
 * Tells a full name from a username and prose. Its first letter is no small one, and a later word
 * has a capital ("Ali al-Hassan"), a script without capitals, a bracket or an emoji.
 */
const FULL_NAME = /^\P{Ll}\S* .*[\p{Lu}\p{Lo}\p{Ps}\p{So}]/u;

/**
 * The longest display name that `text` begins with. `firstWord` is what `whoIs` has found there.
 *
 * Anybody can take any display name. So none outranks a word for the room, and only a full name
 * that is typed with its capitals outranks a username or a user group. Somebody outside the room is
 * found only by such a full name, and only if no member's full name fits too. A deactivated person
 * counts as outside the room, and gives way to an active one with the same name.
 */
export function displayNameAt<Person>(
  text: string,
  firstWord: { readonly person?: unknown } | undefined,
  find: FindNamesakes<Person>,
): DisplayName<Person> | undefined {
  const [typed = ""] = text.slice(0, DISPLAY_NAME_CHARACTERS_MAX + LOOKAHEAD).split("\n", 1);
  const line = plainSpelling(typed);
  const isTaken = firstWord !== undefined;
  if (isTaken && (firstWord.person === undefined || !FULL_NAME.test(line))) return undefined;
  const isFullName = (name: string) =>
    line[0] === name[0] && FULL_NAME.test(line.slice(0, name.length));
  const fitting = find(line)
    .map((one) => ({
      ...one,
      displayName: plainSpelling(one.displayName),
      isMember: one.isMember && !one.isDeactivated,
    }))
    .filter(
      ({ displayName }) =>
        beginsWithName(line, displayName) && (!isTaken || isFullName(displayName)),
    );
  const fitsMemberFullName = fitting.some((one) => one.isMember && one.displayName.includes(" "));
  const mayBeOutsider = !fitsMemberFullName && !/^\p{Ll}/u.test(line);
  const allowed = fitting.filter(
    ({ isMember, displayName }) =>
      isMember || (mayBeOutsider && isFullName(displayName) && line.startsWith(displayName)),
  );
  const longest = allowed.reduce((most, one) => Math.max(most, one.displayName.length), 0);
  if (longest === 0) return undefined;
  const namesakes = allowed.filter((one) => one.displayName.length === longest);
  const active = namesakes.filter((one) => !one.isDeactivated);
  const people = (active.length > 0 ? active : namesakes).map(({ person }) => person);
  return { typed: asTyped(typed, line.slice(0, longest)), people };
}

/** The folded prefixes of `text` that could be a display name: "ann", "ann lee" and so on. */
export function foldedBeginningsOf(text: string): string[] {
  const folded = foldDisplayName(text).slice(0, DISPLAY_NAME_CHARACTERS_MAX);
  return Array.from(folded.matchAll(/\S(?![a-z\d])|[^\sa-z\d]/gu), ({ 0: last, index }) =>
    folded.slice(0, index + last.length),
  );
}

/** Whether an edit adds an `@word`. Edits notify nobody, so the apps tell the author of that. */
export function namesMore(after: MessageText, before: MessageText): boolean {
  const wordsIn = (text: MessageText): string[] =>
    hasMentionSign(text.body)
      ? Array.from(namingsIn(proseOf(text).join("\n")), ({ word }) => word)
      : [];
  const named = new Set(wordsIn(before));
  return wordsIn(after).some((word) => !named.has(word));
}

export interface Named<Person> {
  /** In the order of the text, and as often as it names them. */
  readonly people: Person[];
  readonly isRoom: boolean;
  /** The namings that were taken as display names. */
  readonly displayNames: DisplayName<Person>[];
}

/** Whom the author's own prose names, by username or by display name. It takes linear time. */
export function namedIn<Person>(
  text: MessageText,
  find: FindPerson<Person>,
  findNamesakes: FindNamesakes<Person> = () => [],
): Named<Person> {
  const people: Person[] = [];
  const displayNames: DisplayName<Person>[] = [];
  let isRoom = false;
  let [namings, lookups] = [0, 0];
  const bounded = (key: string) => (lookups++ < LOOKUPS_MAX ? find(key) : undefined);
  const prose = proseOf(text).filter(hasMentionSign).join("\n");
  for (const { at, word } of namingsIn(prose)) {
    const found = whoIs(word, bounded);
    if (lookups > LOOKUPS_MAX) break;
    const name = displayNameAt(prose.slice(at + 1), found, findNamesakes);
    if (name !== undefined) {
      displayNames.push(name);
      if (name.people.length === 1) people.push(...name.people);
    } else if (found?.person !== undefined) people.push(found.person);
    else if (found) isRoom = true;
    if (++namings === NAMINGS_MAX) break;
  }
  return { people, isRoom, displayNames };
}
