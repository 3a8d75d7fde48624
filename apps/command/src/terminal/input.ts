// What a typed line means.
import { typedCommand } from "@parley/client";
import type { SlashCommand } from "./slash.ts";

export type Input =
  | { readonly kind: "nothing" }
  | { readonly kind: "text"; readonly text: string }
  | ({ readonly kind: "command"; readonly rest: string } & SlashCommand)
  | { readonly kind: "unknown"; readonly word: string; readonly rest: string };

/** A leading `//` sends a text that starts with a slash. */
export function parseInput(line: string, commands: readonly SlashCommand[]): Input {
  const trimmed = line.trim();
  if (trimmed === "") return { kind: "nothing" };
  if (trimmed.startsWith("//")) return { kind: "text", text: trimmed.slice(1) };
  if (!trimmed.startsWith("/")) return { kind: "text", text: line };
  const { word, name, rest } = typedCommand(trimmed);
  const found = commands.find((one) => one.name === name);
  return found === undefined
    ? { kind: "unknown", word, rest }
    : { kind: "command", ...found, rest };
}
