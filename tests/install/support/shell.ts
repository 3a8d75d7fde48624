// An administrator's shell: an empty folder, another HOME, and nothing of the clone on the PATH.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFailed, onTestFinished } from "vitest";
import { ServerProcess } from "../../harness/server-process.ts";

export const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
export const WORK = join(tmpdir(), `parley-install-${process.pid}`);
/** Older Nodes and Debian systems, kept between runs. */
export const CACHE = join(homedir(), ".cache/parley-install-tests");
/** The user's own, which has all that the clone has installed. */
export const NPM_CACHE = process.env.npm_config_cache ?? join(homedir(), ".npm");
export const PASSWORD = "a long password";
export const SYSTEM_PATH = `${process.env.PATH}:/usr/sbin:/sbin`
  .split(":")
  .filter((folder) => !folder.includes("node_modules"))
  .join(":");

const COMMAND_MS_MAX = 600_000;

/** A reason to skip, if one of these programs is not installed. */
export function missing(...programs: readonly string[]): string | undefined {
  const has = (name: string) => SYSTEM_PATH.split(":").some((at) => existsSync(join(at, name)));
  const absent = programs.find((name) => !has(name));
  return absent && `${absent} is not installed`;
}

export function quoted(word: string): string {
  return `'${word.replaceAll("'", "'\\''")}'`;
}

export class Shell {
  readonly dir: string;
  readonly env: NodeJS.ProcessEnv;
  readonly #prefix: readonly string[];

  /** `name`: its folder in WORK, or a path. `network`: a network namespace to run in, by path. */
  constructor(name: string, network?: string) {
    this.dir = resolve(WORK, name);
    this.#prefix = network === undefined ? [] : ["nsenter", `--net=${network}`];
    const HOME = `${this.dir}-home`;
    for (const folder of [this.dir, HOME]) mkdirSync(folder, { recursive: true });
    const inherited = Object.entries(process.env).filter(
      ([key]) => !/^(npm_(?!config_(registry|userconfig))|PARLEY_|XDG_|NODE_(ENV|PATH))/.test(key),
    );
    this.env = {
      ...Object.fromEntries(inherited),
      HOME,
      PATH: `${WORK}/global/bin:${SYSTEM_PATH}`,
      PARLEY_PASSWORD: PASSWORD,
      npm_config_cache: NPM_CACHE,
      npm_config_prefer_offline: "true",
      npm_config_audit: "false",
      npm_config_update_notifier: "false",
    };
  }

  /** The script and all that it starts form one process group. */
  spawn(script: string) {
    const args = [...this.#prefix, "bash", "--norc", "-eo", "pipefail", "-c", script];
    return spawn("env", args, { cwd: this.dir, env: this.env, detached: true });
  }

  async attempt(
    script: string,
    msMax = COMMAND_MS_MAX,
  ): Promise<{ code: number; stdout: string; output: string }> {
    const child = this.spawn(script);
    child.stdin.end();
    let [stdout, stderr] = ["", ""];
    child.stdout.setEncoding("utf8").on("data", (text) => (stdout += text));
    child.stderr.setEncoding("utf8").on("data", (text) => (stderr += text));
    const timer = setTimeout(() => {
      stderr += `\nKilled after ${msMax} ms. Its threads were:\n${threadsOfSession(child.pid)}`;
      killGroup(child.pid);
    }, msMax);
    const [code] = await once(child, "close");
    clearTimeout(timer);
    return { code: code ?? -1, stdout: stdout.trim(), output: stdout + stderr };
  }

  async succeeds(script: string): Promise<boolean> {
    return (await this.attempt(script)).code === 0;
  }

  /** Fails the test unless the script succeeds. Resolves with its standard output. */
  async run(script: string, msMax = COMMAND_MS_MAX): Promise<string> {
    const { code, stdout, output } = await this.attempt(script, msMax);
    expect(code, `${script}\n${output.slice(-4_000)}`).toBe(0);
    return stdout;
  }

  /** Runs a command in the background, until the test ends. */
  start(command: string): ServerProcess {
    const child = this.spawn(`exec ${command}`);
    const server = new ServerProcess();
    server.follow(child);
    onTestFailed(() => console.error(command, server.output.slice(-15).join("\n")));
    onTestFinished(() => {
      killGroup(child.pid);
      return server.kill();
    });
    return server;
  }
}

/** Shows whether a command that hangs is busy, stopped, or waiting in the kernel. */
function threadsOfSession(pid: number | undefined): string {
  const args = ["-L", "--sid", String(pid), "-o", "pid,stat,time,wchan:24,comm"];
  const { stdout, error } = spawnSync("ps", args, { encoding: "utf8" });
  return error?.message ?? stdout;
}

function killGroup(pid: number | undefined): void {
  try {
    if (pid !== undefined) process.kill(-pid, "SIGKILL");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}
