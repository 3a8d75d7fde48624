import { beginsWithName, plainSpelling } from "./mentions.ts";
import { foldName, type Names } from "./names.ts";

/**
 * Finds a person whose full name was split into a recipient and the start of a text, ignoring case.
 * `/dm tom okafor hello` may be meant for Tom Okafor, so it must not reach the username `tom`.
 * The person whose username is `recipient` is never returned.
 */
export function findOtherByFullName<Person extends Names>(
  people: readonly Person[],
  recipient: string,
  text: string,
): Person | undefined {
  const typed = plainSpelling(`${recipient} ${text}`);
  return people.find(
    ({ username, displayName }) =>
      displayName.length > recipient.length &&
      beginsWithName(typed, plainSpelling(displayName)) &&
      foldName(username) !== foldName(recipient),
  );
}
