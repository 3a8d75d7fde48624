// Reads a pasted list of people: email addresses as mail programs and spreadsheets copy them, or
// usernames.

export interface Invitee {
  /** Empty if a username was given. */
  readonly email: string;
  readonly username: string;
  readonly displayName: string;
}

const ADDRESS = /^[^\s@<>()[\]\\,;:"]+@[^\s@<>()[\]\\,;:"]+\.[^\s@<>()[\]\\,;:".]+$/;
const USERNAME = /^@?([\p{L}\p{N}][\p{L}\p{N}._-]*)$/u;
/** Up to a separator that is not within quotation marks. */
const ENTRY = /(?:"[^"\n]*"|[^,;\n，；、،؛])+/g;
const USERNAME_LENGTH_MAX = 24;

/** Each once. `bad` has what is neither an address nor a username. */
export function inviteesIn(text: string): { invitees: Invitee[]; bad: string[] } {
  const found = new Map<string, Invitee>();
  const bad: string[] = [];
  const entries = (text.match(ENTRY) ?? []).map((entry) => entry.trim()).filter(Boolean);
  for (const entry of entries) {
    const some = inviteesOf(entry);
    if (some.length === 0) bad.push(entry);
    for (const one of some) {
      const key = one.email || one.username.toLowerCase();
      if (!found.has(key)) found.set(key, one);
    }
  }
  // In `Lee, Ann <ann@example.org>`, Lee is no username.
  const hasAddresses = [...found.values()].some(({ email }) => email !== "");
  const isMeant = ({ email }: Invitee) => email !== "" || !hasAddresses;
  const others = [...found.values()].filter((one) => !isMeant(one)).map(({ username }) => username);
  return { invitees: [...found.values()].filter(isMeant), bad: [...bad, ...others] };
}

function inviteesOf(entry: string): Invitee[] {
  const [, username] = USERNAME.exec(entry) ?? [];
  if (username) return [{ email: "", username, displayName: "" }];
  const words = entry.split(/[\s<>"]+/).filter(Boolean);
  const emails = words
    .filter((word) => word.includes("@"))
    .map((word) => word.replace(/^mailto:/i, ""));
  const displayName = words.filter((word) => !word.includes("@")).join(" ");
  if (!emails.every((one) => ADDRESS.test(one)) || (emails.length > 1 && displayName)) return [];
  return emails.map((typed) => {
    // Other letters than ASCII's may fold into somebody else's address.
    const email = typed.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
    return { email, username: usernameFor(email), displayName };
  });
}

function usernameFor(email: string): string {
  const words = email.replace(/[+@].*/, "").match(/[\p{L}\p{N}_-]+/gu) ?? ["user"];
  return [...words.join(".")].slice(0, USERNAME_LENGTH_MAX).join("").replace(/\.$/, "");
}
