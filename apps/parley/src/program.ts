// The commands, in the order of the help.

import { addCommands } from "@parley/command/framework/entry";
import { VERSION } from "@parley/platform/version";
import { Command } from "commander";

/** Loaded in this order until the command is found, so that a server starts without the rest. */
const FILES = [
  () => import("@parley/dev/commands"),
  () => import("@parley/command/operator/server"),
  () => import("@parley/command/operator/certs/commands"),
  () => import("@parley/command/operator/status"),
  () => import("@parley/command/operator/membership"),
  () => import("@parley/command/operator/backup"),
  () => import("@parley/command/operator/rejoin"),
  () => import("@parley/command/operator/recover"),
  () => import("@parley/command/features/sign-in"),
  () => import("@parley/command/features/profile"),
  () => import("@parley/command/features/rooms"),
  () => import("@parley/command/features/moderation"),
  () => import("@parley/command/features/invites"),
  () => import("@parley/command/features/sending"),
  () => import("@parley/command/features/history"),
  () => import("@parley/command/features/files"),
];

const EXIT_CODES = `
Exit codes: 0 success · 1 refused or failed · 2 bad usage or configuration · 3 address in use ·
            4 no server reachable in time · 5 not signed in or not allowed`;

/** With the commands that `argv` needs. The help needs all of them. */
export async function buildProgram(argv: readonly string[] = []): Promise<Command> {
  const program = new Command("parley")
    .description("A chat that does not stop when servers do.")
    .showHelpAfterError("(see `parley --help`, or `parley <command> --help`)")
    .exitOverride()
    .addHelpText("after", EXIT_CODES);
  // Commander would take any token or password that begins with -V for that flag.
  if (!argv.some((word) => /^-V./.test(word))) program.version(VERSION);
  for (const load of FILES) {
    const known = ["-V", "--version", ...program.commands.map((command) => command.name())];
    if (known.includes(argv[0] ?? "")) break;
    addCommands(program, (await load()).commands);
  }
  return program;
}
