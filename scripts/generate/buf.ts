// Runs buf, which compiles and checks the .proto files.
import { spawnSync } from "node:child_process";
import { join } from "node:path";

export const ROOT = join(import.meta.dirname, "../..");

/** A fault in the .proto files. Its message is all that their author needs to see. */
export class ContractError extends Error {}

/** Returns what buf prints. If it fails, `hint` follows its complaint. */
export function buf(args: readonly string[], hint = ""): string {
  const options = { cwd: ROOT, encoding: "utf8", maxBuffer: 2 ** 26 } as const;
  const { status, stdout, stderr } = spawnSync(join(ROOT, "node_modules/.bin/buf"), args, options);
  if (status !== 0) throw new ContractError(stdout + stderr + hint);
  return stdout;
}
