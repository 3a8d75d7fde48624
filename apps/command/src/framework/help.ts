// How `parley --help` looks.
import { ExitCode } from "@parley/platform/exit-codes";
import { type Command, Help } from "commander";

export const EXIT_CODES: Readonly<Record<(typeof ExitCode)[keyof typeof ExitCode], string>> = {
  [ExitCode.ok]: "success",
  [ExitCode.failure]: "refused or failed",
  [ExitCode.usage]: "bad usage or configuration",
  [ExitCode.addressInUse]: "address in use",
  [ExitCode.unavailable]: "no server reachable in time",
  [ExitCode.notAllowed]: "not signed in or not allowed",
};

const FOOTER = [
  "",
  "`parley <command> --help` shows a command's arguments and options.",
  "",
  "Exit codes:",
  ...Object.entries(EXIT_CODES).map(([code, meaning]) => `  ${code}  ${meaning}`),
];

/** Call this before adding commands, which inherit the settings. */
export function setUpHelp(program: Command): Command {
  // With their arguments, the longest names would leave no room for descriptions in 80 columns.
  const subcommandTerm = (command: Command) =>
    command.parent === program ? command.name() : new Help().subcommandTerm(command);
  return program
    .configureHelp({ subcommandTerm, minWidthToWrap: 30 })
    .showHelpAfterError("(see `parley --help`, or `parley <command> --help`)")
    .addHelpText("after", FOOTER.join("\n"))
    .commandsGroup("Get help:")
    .helpCommand(true);
}
