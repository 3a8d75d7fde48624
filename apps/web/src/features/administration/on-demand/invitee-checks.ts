// Completes and checks the table of people to invite, before any account exists.
import { LIMITS } from "@parley/client/browser";
import { emailKey } from "@parley/protocol/domains";
import { foldName, ROOM_WORDS } from "@parley/protocol/text";
import { bytesOf } from "../../../ui/format.ts";
import { type Invitee, USERNAME } from "./invitees.ts";

export type Column = "displayName" | "email" | "username";
type Problem = "invite.needsEmail" | "invite.needsUsername" | "invite.twice" | "invite.tooLong";
export type Problems = { [One in Column]?: Problem };

const ADDRESS = /^[^\s@<>()[\]\\,;:"]+@(?:[\p{L}\p{M}\p{N}_-]+\.)+[\p{L}\p{M}\p{N}-]+$/u;
const USERNAME_LENGTH_MAX = 24;

/** Makes each username that was not given from the address, with a number if another row has it. */
export function withProposedUsernames(invitees: readonly Invitee[]): Invitee[] {
  const given = invitees.filter((one) => one.isUsernameGiven).map((one) => foldName(one.username));
  // An account named all would take the place of @all.
  const taken = new Set([...ROOM_WORDS, ...given]);
  return invitees.map((one) => {
    if (one.isUsernameGiven) return one;
    if (one.email === "") return { ...one, username: "" };
    const stem = usernameFor(one.email);
    let username = stem;
    for (let number = 2; taken.has(foldName(username)); number += 1) username = stem + number;
    taken.add(foldName(username));
    return { ...one, username };
  });
}

function usernameFor(email: string): string {
  const words = email
    .toLowerCase()
    .replace(/[+@].*/, "")
    .match(/[\p{L}\p{N}_-]+/gu) ?? ["user"];
  return [...words.join(".")].slice(0, USERNAME_LENGTH_MAX).join("").replace(/\.$/, "");
}

/** For each row. `needsEmail` says that a username alone will not do. */
export function findProblems(invitees: readonly Invitee[], needsEmail: boolean): Problems[] {
  const emails = invitees.map(({ email }) => emailKey(email));
  const usernames = invitees.map(({ username }) => foldName(username));
  return invitees.map(({ displayName, email, username }, at) => {
    const problems: Problems = {};
    if (bytesOf(displayName) > LIMITS.displayNameBytesMax) problems.displayName = "invite.tooLong";
    if (email !== "" || username === "" || needsEmail) {
      if (bytesOf(email) > LIMITS.emailBytesMax) problems.email = "invite.tooLong";
      else if (!ADDRESS.test(email)) problems.email = "invite.needsEmail";
      else if (emails.indexOf(emailKey(email)) < at) problems.email = "invite.twice";
    }
    if (email !== "" || username !== "") {
      if (bytesOf(username) > LIMITS.usernameBytesMax) problems.username = "invite.tooLong";
      else if (!USERNAME.test(username)) problems.username = "invite.needsUsername";
      else if (usernames.indexOf(foldName(username)) < at) problems.username = "invite.twice";
    }
    return problems;
  });
}
