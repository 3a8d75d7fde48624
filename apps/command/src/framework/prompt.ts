// Questions on the terminal, and secrets from standard input.
import { createInterface } from "node:readline/promises";
import { UsageError } from "@parley/platform/usage-error";
import type { Command } from "commander";
import { type Lines, printLines } from "./entry.ts";

export function isInteractive(): boolean {
  return process.stdin.isTTY === true && process.stderr.isTTY === true;
}

/** Ctrl-Z. Stops the whole job: the shell would not return while a parent npm still runs. */
export function suspendJob(keys: { setRawMode(on: boolean): unknown }): void {
  keys.setRawMode(false);
  // The system ignores this if no shell could resume the job.
  process.kill(0, "SIGTSTP");
  keys.setRawMode(true);
}

/** Asks on standard error, so that standard output stays for results. */
export async function ask(question: string): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  terminal.on("SIGTSTP", () => {
    suspendJob(process.stdin);
    terminal.prompt(true);
  });
  try {
    return (await terminal.question(question)).trim();
  } finally {
    terminal.close();
  }
}

/** Like `ask`, without echo or control characters. Rejects with a UsageError if cancelled. */
export function askHidden(question: string): Promise<string> {
  const terminal = createInterface({ input: process.stdin, terminal: true });
  process.stderr.write(question);
  return new Promise<string>((resolve, reject) => {
    terminal.on("line", (line) => resolve([...line].filter((key) => key >= " ").join("")));
    terminal.on("SIGTSTP", () => suspendJob(process.stdin));
    terminal.on("close", () => reject(new UsageError("Cancelled.")));
  }).finally(() => {
    terminal.close();
    process.stderr.write("\n");
  });
}

/** Throws unless the user types `name`. */
export async function confirmDeletion(what: string, name: string, warning: Lines): Promise<void> {
  if (!isInteractive()) throw new UsageError(`Use --yes to delete the ${what}.`);
  printLines(warning, process.stderr);
  if ((await ask(`Type ${name} to confirm: `)) !== name)
    throw new UsageError("Nothing was deleted.");
}

/** Leaves the rest of the input for the next reader. */
async function nextLine(): Promise<string | undefined> {
  const { stdin } = process;
  const parts: Buffer[] = [];
  for await (const chunk of stdin.iterator({ destroyOnReturn: false })) {
    const bytes = Buffer.from(chunk);
    const end = bytes.indexOf("\n");
    parts.push(end < 0 ? bytes : bytes.subarray(0, end));
    if (end < 0) continue;
    if (end + 1 < bytes.length) stdin.unshift(bytes.subarray(end + 1));
    break;
  }
  return parts.length === 0 ? undefined : Buffer.concat(parts).toString().replace(/\r$/, "");
}

async function secret(what: string): Promise<string> {
  if (isInteractive()) return await askHidden(`${what}: `);
  const line = await nextLine();
  if (line === undefined) throw new UsageError(`Expected a line on standard input for ${what}.`);
  return line;
}

/** Options that hold a secret, in the order in which their lines are read. */
const SECRETS = ["password", "newPassword", "setupToken", "invite"];

/** Other users can read a command line, so `-` takes a secret from input. Links come first. */
export async function readSecrets(command: Command): Promise<void> {
  for (const [at, argument] of command.registeredArguments.entries()) {
    const isSecret = argument.name().endsWith("link") && command.processedArgs[at] === "-";
    if (isSecret) command.processedArgs[at] = await secret("the link");
  }
  for (const name of SECRETS) {
    if (command.getOptionValue(name) !== "-") continue;
    const { long = name } = command.options.find((one) => one.attributeName() === name) ?? {};
    command.setOptionValue(name, await secret(long ?? name));
  }
}
