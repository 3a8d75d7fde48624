// A slash command, and how it reads its arguments.

import { reasonOf } from "@parley/platform/errors";
import { ParleyError } from "@parley/protocol";
import type { Completer } from "./completion.ts";
import type { ChatParts } from "./parts.ts";

export interface SlashCommand {
  readonly name: string;
  /** Such as `/pin N [off]`. Tab completes the first argument if this has the word ACCOUNT. */
  readonly usage: string;
  readonly help: string;
  /** May be async. The message of what it throws is shown to the user. */
  readonly run: (parts: ChatParts, args: Args) => unknown;
  /** For arguments that Tab should complete in another way. */
  readonly complete: Completer | undefined;
}

export function slash(
  usage: string,
  help: string,
  run: SlashCommand["run"],
  complete?: Completer,
): SlashCommand {
  return { name: splitFirst(usage.slice(1))[0], usage, help, run, complete };
}

/** What follows the command's name. Reading an invalid argument throws the command's usage. */
export class Args {
  readonly #usage: string;
  readonly all: string;
  readonly first: string;
  readonly rest: string;

  constructor(usage: string, all: string) {
    this.#usage = usage;
    this.all = all;
    [this.first, this.rest] = splitFirst(all);
  }

  /** The first word, as a message number. */
  get seq(): number {
    return this.number(this.first);
  }

  /** The first word, as a username. */
  get username(): string {
    return (this.first || this.fail()).replace(/^@/, "");
  }

  is(keyword: string, text = this.all): boolean {
    return text.toLowerCase() === keyword;
  }

  /** Undefined if `text` is empty. */
  choice<T extends string>(keywords: readonly T[], text = this.first): T | undefined {
    return text === "" ? undefined : (keywords.find((one) => this.is(one, text)) ?? this.fail());
  }

  number(text: string, max = Number.MAX_SAFE_INTEGER, min = 1): number {
    const value = Number(text.replace(/^#(?=.)/, ""));
    return Number.isSafeInteger(value) && value >= min && value <= max ? value : this.fail();
  }

  /** Reads `text` as the command line does. */
  parsed<T>(text: string, parse: (text: string) => T): T {
    try {
      return parse(text);
    } catch (cause) {
      return this.fail(`${reasonOf(cause)} `);
    }
  }

  fail(why = ""): never {
    throw new ParleyError("INVALID_ARGUMENT", `${why}Usage: ${this.#usage}`);
  }
}

/** `"a name" some words` → ["a name", "some words"]; quotes are for names with spaces. */
export function splitQuoted(text: string): readonly [string, string] {
  const match = /^"([^"]+)"\s*([\s\S]*)$/.exec(text);
  return match === null ? splitFirst(text) : [match[1] ?? "", match[2] ?? ""];
}

/** "3 some words" → ["3", "some words"]. */
export function splitFirst(text: string): readonly [string, string] {
  const match = /^(\S*)\s*([\s\S]*)$/.exec(text);
  return [match?.[1] ?? "", match?.[2] ?? ""];
}
