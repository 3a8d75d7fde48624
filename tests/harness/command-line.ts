// The command as a script runs it: a process of its own.
import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";

export const PARLEY = fileURLToPath(new URL("../../apps/parley/bin/parley.mjs", import.meta.url));

export interface Result {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

export interface CommandOptions {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly input?: string | undefined;
  readonly node?: string | undefined;
  /** Whoever reads standard output goes away after the first of it, as `head -1` does. */
  readonly readsLittle?: boolean;
}

export function runCommand(args: readonly string[], options: CommandOptions): Promise<Result> {
  const { cwd, node = process.execPath } = options;
  const child = spawn(node, [PARLEY, ...args], { cwd, env: { ...process.env, ...options.env } });
  let out = "";
  let err = "";
  child.stdout.setEncoding("utf8").on("data", (text) => {
    out += text;
    if (options.readsLittle === true) child.stdout.destroy();
  });
  child.stderr.setEncoding("utf8").on("data", (text) => {
    err += text;
  });
  child.stdin.end(options.input ?? "");
  return new Promise((resolve) => child.once("close", (code) => resolve({ code, out, err })));
}
