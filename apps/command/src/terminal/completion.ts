// Tab completion.
import { completableAt, emojiCandidates, type NamedEmoji } from "@parley/client";
import { CHAT_COMMANDS } from "./input.ts";

export interface CompletionSources {
  readonly rooms: readonly string[];
  readonly people: readonly string[];
  readonly emoji: readonly NamedEmoji[];
  readonly files: (begun: string) => readonly string[];
}

function startsWith(text: string, beginning: string): boolean {
  return text.toLowerCase().startsWith(beginning.toLowerCase());
}

/** Whole lines that `text` could become. */
export function completions(text: string, sources: CompletionSources): readonly string[] {
  return argumentsOf(text, sources) ?? inText(text, sources);
}

/** Undefined if the cursor is in free text. */
function argumentsOf(text: string, sources: CompletionSources): readonly string[] | undefined {
  if (!text.startsWith("/") || text.startsWith("//")) return undefined;
  const [command = "", ...rest] = text.split(" ");
  if (rest.length === 0) {
    const names = CHAT_COMMANDS.map(({ name }) => `/${name}`);
    return names.filter((one) => startsWith(one, text)).sort();
  }
  const typed = rest.join(" ");
  const among = (names: readonly string[], beginning: string, before = "") =>
    names
      .filter((one) => startsWith(one.replace(/^"/, ""), beginning.replace(/^"/, "")))
      .sort()
      .map((one) => `${command} ${before}${one}`);
  const name = command.slice(1).toLowerCase();
  if (name === "join") return among(sources.rooms, typed);
  const [, seq, to] = /^(\S+ )("[^"]*|\S*)$/.exec(typed) ?? [];
  if (name === "forward" && to !== undefined) {
    const rooms = sources.rooms.map((room) => (room.includes(" ") ? `"${room}"` : room));
    return among([...new Set([...rooms, ...sources.people.map((one) => `@${one}`)])], to, seq);
  }
  // Only the first argument is a path or a username. Text follows it.
  if (name === "attach" && (rest.length === 1 || /^"[^"]*$/.test(typed))) {
    return sources.files(typed).map((path) => `${command} ${path}`);
  }
  const takesUser = CHAT_COMMANDS.find((one) => one.name === name)?.usage.includes("ACCOUNT");
  if (!takesUser || rest.length > 1) return undefined;
  const listed = typed.slice(0, name === "dm" ? typed.lastIndexOf(",") + 1 : 0);
  const unlisted = sources.people.filter((one) => !listed.split(/[@,]/).includes(one));
  return among(unlisted, typed.slice(listed.length).replace(/^@/, ""), listed);
}

/** Completes `@na` to a username, and `:ta` to an emoji or to the names that match. */
function inText(text: string, { people, emoji }: CompletionSources): readonly string[] {
  const found = completableAt(text, text.length);
  if (found === undefined) return [];
  const before = text.slice(0, found.from);
  if (found.kind === "member") {
    const names = ["room", ...people].filter((name) => startsWith(name, found.begun));
    return names.sort().map((name) => `${before}@${name}`);
  }
  const named = emojiCandidates(emoji, found.begun).flatMap(({ emoji: sign, names }) => {
    const name = names.find((one) => one.startsWith(found.begun));
    return name === undefined ? [] : [{ sign, name }];
  });
  const [first] = named;
  if (first !== undefined && (named.length === 1 || first.name === found.begun)) {
    return [`${before}${first.sign}`];
  }
  return named.map(({ name }) => `${before}:${name}:`);
}

export function commonBeginning(texts: readonly string[]): string {
  const [first = "", ...others] = texts;
  let length = 0;
  while (length < first.length && others.every((one) => one[length] === first[length])) length += 1;
  return first.slice(0, length);
}
