// Runs a command line, and reports its failure.
import { ExitCode } from "@parley/platform/exit-codes";
import { UsageError } from "@parley/platform/usage-error";
import { type Command, CommanderError } from "commander";
import { describeError, exitCodeOf } from "./errors.ts";

/** Commander's complaint is printed as JSON instead. */
function silence(command: Command): void {
  command.configureOutput({ writeErr: () => {} });
  for (const one of command.commands) silence(one);
}

/** A reader such as `head` may leave early. The command still finishes. */
function outliveReaders(): void {
  process.stderr.on("error", () => {});
  process.stdout.on("error", ({ code, message }: NodeJS.ErrnoException) => {
    // The output may be a socket, which is reset if its reader leaves something unread.
    if (code === "EPIPE" || code === "ECONNRESET") return;
    process.stderr.write(`parley: can't write the output: ${message}\n`);
    process.exitCode = ExitCode.failure;
  });
}

export async function runProgram(program: Command, argv: readonly string[]): Promise<void> {
  outliveReaders();
  const asJson = argv.includes("--json");
  if (asJson) silence(program);
  try {
    await program.parseAsync([...argv], { from: "user" });
  } catch (error) {
    if (error instanceof CommanderError) {
      // Commander has said what is wrong, or has shown what was asked for.
      process.exitCode = error.exitCode === 0 ? ExitCode.ok : ExitCode.usage;
      const hint =
        error.code === "commander.unknownOption"
          ? "Put -- before text that starts with a dash."
          : "";
      if (asJson && error.exitCode !== 0) {
        const whole = new UsageError(`${error.message} ${hint}`.trim());
        process.stderr.write(`${describeError(whole, true)}\n`);
      } else if (hint !== "") process.stderr.write(`${hint}\n`);
      return;
    }
    process.stderr.write(`${describeError(error, asJson)}\n`);
    process.exitCode = exitCodeOf(error);
  }
}
