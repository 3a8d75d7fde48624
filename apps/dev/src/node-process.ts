// One server process of a dev cluster: started, killed, paused, restarted; its output read.
import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Cut } from "./cut-off.ts";
import { configPath } from "./data-folder.ts";
import { readLines } from "./line-splitter.ts";
import { LogFile } from "./log-file.ts";
import { LogReader } from "./log-line.ts";

const NODE_MAIN = fileURLToPath(new URL("./node-main.ts", import.meta.url));
/** How long a process may take to stop before it is killed. */
const STOP_TIMEOUT_MS = 8_000;

export type NodeState = "running" | "paused" | "stopping" | "dead";

export interface NodeProcessEvents {
  onNews(text: string | undefined): void;
  /** `expected`: it was killed or stopped on request. */
  onExit(how: string, expected: boolean): void;
  /** Pid, state or cut changed. */
  onChange(): void;
}

export class NodeProcess {
  readonly id: number;
  readonly #configPath: string;
  readonly #log: LogFile;
  readonly #events: NodeProcessEvents;
  #child: ChildProcess | undefined;
  #exited: Promise<void> = Promise.resolve();
  #state: NodeState = "dead";
  #cut: Cut = "none";
  #expected = false;

  constructor(id: number, folder: string, events: NodeProcessEvents) {
    this.id = id;
    this.#configPath = configPath(folder);
    this.#log = new LogFile(join(folder, "logs", `n${id}.log`));
    this.#events = events;
  }

  get state(): NodeState {
    return this.#state;
  }

  get cut(): Cut {
    return this.#cut;
  }

  get pid(): number | null {
    return this.#state === "dead" ? null : (this.#child?.pid ?? null);
  }

  /** Does nothing while it runs. `isFirst`: nobody has run this node before. */
  start(isFirst = false): void {
    if (this.#state !== "dead") return;
    const args = [NODE_MAIN, "server", "--id", String(this.id), "--config", this.#configPath];
    if (isFirst) args.push("--first-start");
    const child = spawn(process.execPath, args, {
      // In its own process group, so that Ctrl-C reaches only the supervisor. The end of the IPC
      // channel tells the node that the supervisor is gone.
      detached: true,
      stdio: ["ignore", "pipe", "pipe", "ipc"],
    });
    this.#child = child;
    this.#expected = false;
    const done = Promise.withResolvers<void>();
    this.#exited = done.promise;
    const reader = new LogReader();
    const onLine = (line: string) => this.#events.onNews(reader.readable(line));
    for (const stream of [child.stdout, child.stderr].filter((one) => one !== null)) {
      stream.on("data", (text: string) => this.#log.write(text));
      readLines(stream, onLine);
    }
    const onEnd = (how: string) => {
      if (this.#child !== child || this.#state === "dead") return;
      this.#cut = "none";
      this.#setState("dead");
      this.#events.onExit(how, this.#expected);
      done.resolve();
    };
    child.once("error", (error) => onEnd(`could not run (${error.message})`));
    child.once("close", (code, signal) => onEnd(signal === null ? `exit ${code}` : signal));
    this.#setState("running");
  }

  /** `kill -9`; resolves when it is gone. False when it was not there. */
  async kill(): Promise<boolean> {
    if (this.#state === "dead") return false;
    this.#expected = true;
    this.#child?.kill("SIGKILL");
    await this.#exited;
    return true;
  }

  pause(): boolean {
    if (this.#state !== "running") return false;
    this.#child?.kill("SIGSTOP");
    this.#setState("paused");
    return true;
  }

  resume(): boolean {
    if (this.#state !== "paused") return false;
    this.#child?.kill("SIGCONT");
    this.#setState("running");
    return true;
  }

  /** False when it does not run. */
  setCut(cut: Cut): boolean {
    if (this.#state !== "running") return false;
    this.#child?.send({ cut });
    this.#cut = cut;
    this.#events.onChange();
    return true;
  }

  /** Gracefully, and by force when that takes too long. */
  async stop(): Promise<void> {
    if (this.#state === "dead") return;
    this.#expected = true;
    this.resume();
    this.#setState("stopping");
    this.#child?.kill("SIGTERM");
    const forced = setTimeout(() => this.#child?.kill("SIGKILL"), STOP_TIMEOUT_MS);
    await this.#exited;
    clearTimeout(forced);
  }

  #setState(state: NodeState): void {
    this.#state = state;
    this.#events.onChange();
  }
}
