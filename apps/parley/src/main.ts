// The entry point of the `parley` command.
import { buildProgram } from "./cli/program.ts";
import { runProgram } from "./cli/run.ts";
import { onHangUp } from "./platform/hang-up.ts";

/** Runs `parley <argv…>`, and ends the process when it is done. */
export async function main(argv: readonly string[]): Promise<void> {
  onHangUp();
  await runProgram(await buildProgram(argv), argv);
  // A pending connection to a dead machine would keep the process alive for two minutes. The extra
  // turn lets a write error be reported first.
  process.stdout.write("", () => setImmediate(() => process.exit()));
}
