import type { Directive } from "./datadriven.ts";
import { ScenarioError } from "./environment.ts";

/** Parses a safe integer. `what` names it in the error. */
export function integer(text: string | undefined, what: string): number {
  const value = text === undefined ? Number.NaN : Number(text);
  if (text === "" || !Number.isSafeInteger(value)) throw new ScenarioError(`no number: ${what}`);
  return value;
}

export function bool(text: string | undefined, what: string): boolean {
  if (text === "true") return true;
  if (text === "false") return false;
  throw new ScenarioError(`neither true nor false: ${what}`);
}

/** For most commands this is a member's id. */
export function firstInteger({ args }: Directive): number {
  return integer(args[0]?.key, "the first argument");
}

/** The (first) value of `key=value`, if it is given. */
export function option({ args }: Directive, key: string): string | undefined {
  return args.find((arg) => arg.key === key)?.values[0];
}
