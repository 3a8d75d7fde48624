// Reads addresses as a mail program lists them. A name counts only where the line is well formed.
import { lowerAscii } from "@parley/protocol/domains";
import { type Address, addressParser, type Mailbox } from "postal-mime";

export interface Addressee {
  readonly displayName: string;
  readonly email: string;
  /** Words beside the address that may or may not be its name. */
  readonly unused: readonly string[];
}

/** Outlook follows an address with its link. */
const LINK = /(?<=\S)<mailto:[^\s<>]+>/gi;
const NAME = /^\p{L}[\p{L}\p{M}\p{N} .,;'()/&-]*$/u;
const BETWEEN_WORDS = /[\s<>"()[\],;:|]+/;

/** Every word with an `@` gets a row, also where the parser drops it or takes it for a name. */
export function readAddressLine(given: string): Addressee[] {
  const line = given.replace(LINK, "");
  const parts = addressParser(line).flatMap(mailboxesOf);
  const emails = emailsIn(line);
  const isEach = (some: string[]) => [...new Set(some)].join() === [...new Set(emails)].join();
  if (isEach(parts.flatMap(({ address }) => (address ? lowerAscii(address) : []))))
    return parts.map(({ name, address }) => readPart(name, lowerAscii(address), line));
  const hasWords = line.split(BETWEEN_WORDS).some((word) => /^[^@]*\p{L}[^@]*$/u.test(word));
  const unused = hasWords ? [line.trim()] : [];
  return emails.map((email, at) => ({ displayName: "", email, unused: at === 0 ? unused : [] }));
}

/** The parser takes a malformed address for a name, and `Ida Berg: ida@x.org` for a group. */
function mailboxesOf(entry: Address): Mailbox[] {
  if (entry.group === undefined) {
    const isMalformed = entry.address === "" && /^[^\s@]*@\S*$/.test(entry.name);
    return [isMalformed ? { name: "", address: entry.name } : entry];
  }
  const members = entry.group.flatMap(mailboxesOf);
  if (members.length > 1) return members;
  return members.map(({ name, address }) => ({ name: name || entry.name, address }));
}

function readPart(written: string, email: string, line: string): Addressee {
  const name = written.replace(/^'(.*)'$/, "$1");
  if (name === "" || lowerAscii(name) === email) return { displayName: "", email, unused: [] };
  // The parser takes any words around a bare address for its name.
  const isMarked = lowerAscii(line).includes(`<${email}>`) || line.includes(`(${written})`);
  if (isMarked && NAME.test(name)) return { displayName: name, email, unused: [] };
  return { displayName: "", email, unused: [name] };
}

function emailsIn(line: string): string[] {
  const words = line.split(BETWEEN_WORDS).filter((word) => word.includes("@"));
  return words.map((word) => lowerAscii(word.replace(/^'|['.]$/g, "")));
}
