// How a slash command is written. Which commands there are, and what they do, is up to each client.

/** What can follow the name. The groups of the pattern are the arguments. */
export const COMMAND_SYNTAX = {
  none: /^$/,
  any: /^(.*)$/,
  lines: /^(.*)$/s,
  off: /^(?:on|(off))?$/i,
  name: /^#?(.+)$/,
  newRoom: /^#?(.+?)( private)?$/i,
  text: /^(.*)$/,
  person: /^@?(\S+)$/,
  // "ann, bob is leaving" must not reach bob. Completion leaves a space before the comma.
  // "@ann @bob hi" could be meant for one or for both.
  peopleText: /^([^\s,]+(?: ?,(?: +@)?[^\s,]+)*)(?:\s+?((?:(?<=\n)\t+)?[^\s,@].*))?$/s,
  status: /^(.*)$/,
} as const;

export interface TypedCommand {
  /** As it was typed, without the slash. */
  readonly word: string;
  /** The word in lower case. */
  readonly name: string;
  readonly rest: string;
}

/** Splits a line that begins with a slash. */
export function typedCommand(line: string): TypedCommand {
  const [, word = "", rest = ""] = /^\/(\S*)(.*)$/s.exec(line.trimStart()) ?? [];
  return { word, name: word.toLowerCase(), rest: trimArguments(rest) };
}

/** Tabs at the edges of several lines stay, because they stand for a table's empty cells. */
function trimArguments(text: string): string {
  const trimmed = text.trim();
  if (!trimmed.includes("\n")) return trimmed;
  const start = text.length - text.trimStart().length;
  const [before = ""] = /(?<=\n)\t+$/.exec(text.slice(0, start)) ?? [];
  const [after = ""] = /^\t+/.exec(text.slice(start + trimmed.length)) ?? [];
  return before + trimmed + after;
}

/** Commands that only shape a message. A bot's command of the same name goes first. */
export const TEXT_COMMANDS: ReadonlyMap<string, (text: string) => string> = new Map([
  [
    "me",
    (text: string) => (/\b_|_\b/.test(text) ? text : text.replace(/^(\s*)(.*\S)/gm, "$1_$2_")),
  ],
  ["shrug", (text: string) => `${text} ¯\\_(ツ)_/¯`.trim()],
]);
