// `parley server` as a process of its own, which can be stopped, killed and started again.
import type { ChildProcess } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { type SpawnOptions, spawnParley } from "./command.ts";

const OLDER = fileURLToPath(new URL("./older-program.ts", import.meta.url));
/** Variables that make a server the program from before messages could be edited. */
export const OLDER_PROGRAM = { NODE_OPTIONS: `--import=${OLDER}`, PARLEY_SOURCES: "1" };
const LINES_KEPT = 2_000;

export class ServerProcess {
  readonly output: string[] = [];
  #child: ChildProcess | undefined;

  run(args: readonly string[], options: SpawnOptions = {}): void {
    this.follow(spawnParley(["server", ...args], options));
  }

  /** Adopts a process that was started elsewhere with piped output. */
  follow(child: ChildProcess): void {
    if (child.stdout === null || child.stderr === null) throw new Error("it has no pipes");
    this.#child = child;
    const take = (line: string) => {
      this.output.push(line);
      if (this.output.length > LINES_KEPT) this.output.splice(0, LINES_KEPT / 2);
    };
    createInterface({ input: child.stdout }).on("line", take);
    createInterface({ input: child.stderr }).on("line", take);
  }

  says(text: string): boolean {
    return this.output.some((line) => line.includes(text));
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  get isRunning(): boolean {
    const child = this.#child;
    return child !== undefined && child.exitCode === null && child.signalCode === null;
  }

  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
  }

  kill(): Promise<void> {
    return this.#end("SIGKILL");
  }

  /** Shuts down gracefully. */
  stop(): Promise<void> {
    return this.#end("SIGTERM");
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    const child = this.#child;
    const isRunning = this.isRunning;
    this.#child = undefined;
    if (child === undefined || !isRunning) return;
    const gone = new Promise((resolve) => child.once("close", resolve));
    child.kill(signal);
    await gone;
  }
}

/** `parley server --id N --join … --data DIR`. */
export class JoiningServer extends ServerProcess {
  readonly id: number;
  readonly dir = mkdtempSync(join(tmpdir(), "parley-join-"));

  constructor(id: number) {
    super();
    this.id = id;
  }

  start(seeds: readonly string[], env: Readonly<Record<string, string>> = {}): void {
    this.run(["--id", String(this.id), "--join", seeds.join(","), "--data", this.dir], { env });
  }

  async destroy(): Promise<void> {
    await this.kill();
    rmSync(this.dir, { recursive: true, force: true });
  }
}

/** Simulates a lost disk by deleting every file of `dbPath`. */
export function wipe(dbPath: string): void {
  const folder = dirname(dbPath);
  for (const name of readdirSync(folder)) {
    if (name.startsWith(basename(dbPath))) rmSync(join(folder, name), { force: true });
  }
}
