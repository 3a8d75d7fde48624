// From what a command threw to an exit code and one sentence.

import { errorColours } from "@parley/platform/colours";
import { reasonOf } from "@parley/platform/errors";
import { ExitCode } from "@parley/platform/exit-codes";
import { UsageError } from "@parley/platform/usage-error";
import { ParleyError, StatusCode } from "@parley/protocol/errors";
import { ConfigError } from "@parley/server/config/config-error";
import { type Command, CommanderError } from "commander";
import { NoAnswerError } from "./no-answer-error.ts";

const BY_STATUS: Readonly<Record<number, number>> = {
  [StatusCode.UNAUTHENTICATED]: ExitCode.notAllowed,
  [StatusCode.PERMISSION_DENIED]: ExitCode.notAllowed,
  [StatusCode.UNAVAILABLE]: ExitCode.unavailable,
  [StatusCode.DEADLINE_EXCEEDED]: ExitCode.unavailable,
};

export function exitCodeOf(error: unknown): number {
  if (error instanceof UsageError || error instanceof ConfigError) return ExitCode.usage;
  if (error instanceof NoAnswerError) return ExitCode.unavailable;
  return (error instanceof ParleyError && BY_STATUS[error.code]) || ExitCode.failure;
}

/** One sentence, never a stack. With `--json` on the command line, an object for programs. */
export function describeError(error: unknown, asJson: boolean): string {
  const message = reasonOf(error);
  const refusal = error instanceof ParleyError ? error : undefined;
  const reason = refusal?.reason ?? (exitCodeOf(error) === ExitCode.usage ? "USAGE" : "FAILED");
  if (asJson) return JSON.stringify({ error: { reason, message } });
  const seconds = (refusal?.retryAfterMs ?? 0) / 1_000;
  const wait = seconds < 1 ? "" : ` (try again in ${Math.ceil(seconds)} s)`;
  const tag = refusal ? errorColours.dim(` [${reason}]`) : "";
  return `${errorColours.red("parley:")} ${message}${wait}${tag}`;
}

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
