// The commands, in the order of the help.

import { addCommands } from "@parley/command/cli/entry";
import { VERSION } from "@parley/platform/version";
import { Command } from "commander";

/** Loaded in this order until the command is found, so that a server starts without the rest. */
const FILES = [
  () => import("@parley/dev/commands"),
  () => import("@parley/command/cli/server-command"),
  () => import("@parley/command/cli/certs-commands"),
  () => import("@parley/command/cli/cluster-commands"),
  () => import("@parley/command/cli/membership-commands"),
  () => import("@parley/command/cli/backup-commands"),
  () => import("@parley/command/cli/rejoin-command"),
  () => import("@parley/command/cli/recover-command"),
  () => import("@parley/command/cli/account-commands"),
  () => import("@parley/command/cli/profile-commands"),
  () => import("@parley/command/cli/room-commands"),
  () => import("@parley/command/cli/moderation-commands"),
  () => import("@parley/command/cli/invite-commands"),
  () => import("@parley/command/cli/send-commands"),
  () => import("@parley/command/cli/message-commands"),
  () => import("@parley/command/cli/file-commands"),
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
