// The table of slash commands, and the parser for a line of input.
import { pc } from "@parley/platform/colours";
import { ACCOUNT_COMMANDS } from "./commands/account.ts";
import { MEMBER_COMMANDS } from "./commands/members.ts";
import { MESSAGE_COMMANDS } from "./commands/messages.ts";
import { READING_COMMANDS } from "./commands/reading.ts";
import { ROOM_COMMANDS } from "./commands/rooms.ts";
import { type Command, command, splitFirst } from "./slash.ts";

const help = command("/help [all]", "show basic commands, or all of them", (chat, args) => {
  chat.print(...helpLines(args.is("all")));
  chat.note("anything else is sent as a message; type // to start one with a slash");
  if (args.is("all")) return;
  chat.note("N is a message number; Tab completes commands and names");
});

export const CHAT_COMMANDS: readonly Command[] = [
  help,
  ...ROOM_COMMANDS,
  ...READING_COMMANDS,
  ...MESSAGE_COMMANDS,
  ...MEMBER_COMMANDS,
  ...ACCOUNT_COMMANDS,
];

/** What a newcomer needs. It fits on a small terminal. */
const BASICS = "help rooms join create dm who invite history search reply react quit".split(" ");
/** The few longer usages stick out, so that most lines fit in 80 columns. */
const USAGE_COLUMNS = 22;

export function helpLines(isAll: boolean): readonly string[] {
  const shown = CHAT_COMMANDS.filter(({ name }) => isAll || BASICS.includes(name));
  return shown.map(({ usage, text }) => `  ${pc.cyan(usage.padEnd(USAGE_COLUMNS))}  ${text}`);
}

export type Input =
  | { readonly kind: "nothing" }
  | { readonly kind: "text"; readonly text: string }
  | ({ readonly kind: "command"; readonly rest: string } & Command)
  | { readonly kind: "unknown"; readonly word: string };

/** A leading `//` sends a text that starts with a slash. */
export function parseInput(line: string): Input {
  const trimmed = line.trim();
  if (trimmed === "") return { kind: "nothing" };
  if (trimmed.startsWith("//")) return { kind: "text", text: trimmed.slice(1) };
  if (!trimmed.startsWith("/")) return { kind: "text", text: line };
  const [word, rest] = splitFirst(trimmed.slice(1));
  const found = CHAT_COMMANDS.find(({ name }) => name === word.toLowerCase());
  return found === undefined ? { kind: "unknown", word } : { kind: "command", ...found, rest };
}
