// Starts `parley` as a process. The launchers of servers and of dev clusters build on this.
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import { stripVTControlCharacters } from "node:util";

export const PARLEY = fileURLToPath(new URL("../../apps/parley/bin/parley.mjs", import.meta.url));
const COMMAND_MS_MAX = 180_000;

export interface SpawnOptions {
  /** Another `parley` command; see program-before.ts. */
  readonly program?: string | undefined;
  /** The words that start Node: another binary, or a wrapper such as `unshare` before this one. */
  readonly node?: readonly string[] | undefined;
  readonly cwd?: string;
  /** Extends this process's environment. */
  readonly env?: NodeJS.ProcessEnv;
}

export interface RunOptions extends SpawnOptions {
  /** All of standard input. Only `parley` takes it; a ParleyProcess is typed into. */
  readonly input?: string | undefined;
  /** Called after each piece of output. */
  readonly onOutput?: (process: ParleyProcess) => unknown;
}

export interface Ran {
  /** -1 for an end by a signal. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  /** Both streams as they came, without colours. */
  readonly output: string;
}

export function spawnParley(
  args: readonly string[],
  { program = PARLEY, node = [], cwd, env }: SpawnOptions = {},
): ChildProcessWithoutNullStreams {
  const [binary = process.execPath, ...words] = node;
  return spawn(binary, [...words, program, ...args], { cwd, env: { ...process.env, ...env } });
}

/** A command that is running, and what it has written so far. */
export class ParleyProcess {
  readonly child: ChildProcessWithoutNullStreams;
  /** The exit code, or -1 for an end by a signal. */
  readonly ended: Promise<number>;
  stdout = "";
  stderr = "";
  output = "";

  constructor(args: readonly string[], options: RunOptions = {}) {
    this.child = spawnParley(args, options);
    for (const stream of ["stdout", "stderr"] as const) {
      this.child[stream].setEncoding("utf8").on("data", (text: string) => {
        this[stream] += text;
        this.output += stripVTControlCharacters(text);
        options.onOutput?.(this);
      });
    }
    // It may end without reading its input.
    this.child.stdin.on("error", () => {});
    this.ended = new Promise((resolve, reject) => {
      this.child.once("error", reject).once("close", (code) => resolve(code ?? -1));
    });
  }

  type(line: string): void {
    this.child.stdin.write(`${line}\n`);
  }

  /** Does nothing if it has ended already. */
  async end(signal: NodeJS.Signals): Promise<void> {
    this.child.kill(signal);
    await this.ended;
  }
}

/** Runs `parley <args…>` to its end, as a script does. A command that hangs is killed. */
export async function parley(args: readonly string[], options: RunOptions = {}): Promise<Ran> {
  const running = new ParleyProcess(args, options);
  running.child.stdin.end(options.input);
  const timer = setTimeout(() => running.child.kill("SIGKILL"), COMMAND_MS_MAX);
  const code = await running.ended.finally(() => clearTimeout(timer));
  return { code, stdout: running.stdout, stderr: running.stderr, output: running.output };
}
