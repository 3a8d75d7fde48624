// Test machines: network namespaces on one private switch, or on a router that delays and drops
// packets. Their names include this process's id, so the next run can clean up after a killed one.
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

const NAME = /^parley-([0-9]+)-[a-z0-9]+$/;
const SUBNET = "10.77.0";
const ROUTER = fileURLToPath(new URL("router.py", import.meta.url));

/** The way from one machine to another. */
export interface Path {
  /** Each direction takes half of it. */
  readonly roundTripMs: number;
  /** 0.1 varies each packet's delay by ±10 %. Packets stay in order. */
  readonly jitter?: number;
  /** The share of packets that are dropped, 0–1. */
  readonly loss?: number;
  readonly bytesPerSecond?: number;
}

export type Paths = (from: number, to: number) => Path;

let networks = 0;

/** Why machines can't be made here; undefined = they can. */
export async function whyNoMachines(): Promise<string | undefined> {
  if (process.getuid?.() !== 0) return "network namespaces need root";
  const probe = `parley-${process.pid}-probe`;
  try {
    await ip("netns", "add", probe);
    await ip("netns", "del", probe);
    return undefined;
  } catch (cause) {
    return `network namespaces can't be made here: ${cause instanceof Error ? cause.message.trim() : cause}`;
  }
}

function ip(...args: readonly string[]): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile("ip", args, { timeout: 20_000 }, (error, stdout) =>
      error === null ? resolve(stdout) : reject(error),
    );
  });
}

export class Machines {
  readonly #numbers = new Set<number>();
  readonly #running = new Set<ChildProcess>();
  readonly #unplugged = new Set<number>();
  readonly #prefix = `parley-${process.pid}-n${++networks}`;
  #router: { readonly process: Asked; paths: Paths } | undefined;

  /**
   * One for each number, 1–250. With `paths` they are distant, which needs python3 and
   * /dev/net/tun. Each call makes a network of its own, with the same addresses.
   */
  static async make(numbers: readonly number[], paths?: Paths): Promise<Machines> {
    await sweep();
    const machines = new Machines();
    await ip("netns", "add", machines.#switch);
    try {
      if (paths === undefined)
        await machines.#inSwitch("link", "add", "br0", "up", "type", "bridge");
      else await machines.#startRouter(numbers, paths);
      for (const number of numbers) await machines.#add(number);
      await machines.#tellRouter();
    } catch (cause) {
      await machines.destroy();
      throw cause;
    }
    return machines;
  }

  get #switch(): string {
    return `${this.#prefix}sw`;
  }

  #name(number: number): string {
    return `${this.#prefix}m${number}`;
  }

  static address(number: number): string {
    return `${SUBNET}.${number}`;
  }

  async #add(number: number): Promise<void> {
    const name = this.#name(number);
    await ip("netns", "add", name);
    this.#numbers.add(number);
    const port = `port${number}`;
    if (this.#router === undefined) {
      await this.#inSwitch("link", "add", port, "type", "veth", "peer", "eth0", "netns", name);
      await this.#inSwitch("link", "set", port, "master", "br0", "up");
    } else {
      await this.#inSwitch("link", "set", port, "netns", name, "name", "eth0", "qlen", "10000");
    }
    await this.#in(number, "addr", "add", `${Machines.address(number)}/24`, "dev", "eth0");
    await this.#in(number, "link", "set", "lo", "up");
    await this.#in(number, "link", "set", "eth0", "up");
    if (this.#router === undefined) return;
    // Most servers use CUBIC, whatever this host does.
    await this.#in(number, "route", "replace", `${SUBNET}.0/24`, "dev", "eth0", "congctl", "cubic");
  }

  async #startRouter(numbers: readonly number[], paths: Paths): Promise<void> {
    const words = ["netns", "exec", this.#switch, "python3", ROUTER, ...numbers.map(String)];
    this.#router = { process: new Asked(this.#track(spawn("ip", words))), paths };
    // It answers once its devices exist.
    await this.#tellRouter();
  }

  async #tellRouter(): Promise<void> {
    const router = this.#router;
    const plugged = [...this.#numbers].filter((number) => !this.#unplugged.has(number));
    await router?.process.ask(
      plugged.flatMap((from) => plugged.map((to) => ({ ...router.paths(from, to), from, to }))),
    );
  }

  /** Changes the paths between distant machines. Connections stay open. */
  async setPaths(paths: Paths): Promise<void> {
    if (this.#router === undefined) throw new Error("these machines were made without paths");
    this.#router.paths = paths;
    await this.#tellRouter();
  }

  #in(number: number, ...args: readonly string[]): Promise<string> {
    return ip("-n", this.#name(number), ...args);
  }

  #inSwitch(...args: readonly string[]): Promise<string> {
    return ip("-n", this.#switch, ...args);
  }

  /** Pulls the cable, or puts it back. */
  async cable(number: number, state: "up" | "down"): Promise<void> {
    if (state === "down") this.#unplugged.add(number);
    else this.#unplugged.delete(number);
    if (this.#router === undefined) await this.#inSwitch("link", "set", `port${number}`, state);
    else await this.#tellRouter();
  }

  /** Drops traffic in this direction only. */
  async cut(from: number, to: number): Promise<void> {
    await this.#in(from, "route", "add", "blackhole", `${Machines.address(to)}/32`);
  }

  async mend(from: number, to: number): Promise<void> {
    await this.#in(from, "route", "del", "blackhole", `${Machines.address(to)}/32`);
  }

  /** Closes a TCP port of `to` for calls from `from`, or opens it again. Calls back still work. */
  async port(from: number, to: number, port: number, state: "open" | "closed"): Promise<void> {
    const calls = ["to", Machines.address(to), "ipproto", "tcp", "dport", `${port}`];
    await this.#in(from, "rule", state === "closed" ? "add" : "del", ...calls, "prohibit");
  }

  /** Keeps a machine's Ethernet address. Unplugged, it is then as silent as a distant one. */
  async remember(at: number, number: number): Promise<void> {
    const [{ address }] = JSON.parse(await this.#in(number, "-j", "link", "show", "eth0"));
    const entry = [Machines.address(number), "lladdr", address, "dev", "eth0", "nud", "permanent"];
    await this.#in(at, "neighbour", "replace", ...entry);
  }

  /** The words before a program, which run it on a machine. */
  on(number: number): string[] {
    return ["ip", "netns", "exec", this.#name(number)];
  }

  /** How a program is started on a machine. */
  command(number: number, args: readonly string[]): readonly [string, readonly string[]] {
    return ["ip", [...this.on(number).slice(1), process.execPath, ...args]];
  }

  spawn(
    number: number,
    args: readonly string[],
    env: Readonly<Record<string, string>> = {},
  ): ChildProcess {
    const [program, rest] = this.command(number, args);
    const child = spawn(program, rest, {
      stdio: ["pipe", "pipe", "pipe"],
      env: { ...process.env, ...env },
    });
    return this.#track(child);
  }

  #track(child: ChildProcess): ChildProcess {
    this.#running.add(child);
    child.once("close", () => this.#running.delete(child));
    return child;
  }

  async destroy(): Promise<void> {
    const gone = [...this.#running].map((child) => {
      const closed = new Promise((resolve) => child.once("close", resolve));
      child.kill("SIGKILL");
      return closed;
    });
    await Promise.all(gone);
    for (const number of this.#numbers) await ip("netns", "del", this.#name(number));
    await ip("netns", "del", this.#switch);
  }
}

/** Removes the machines of dead test processes. */
async function sweep(): Promise<void> {
  const names = (await ip("netns", "list")).split("\n").map((line) => line.split(" ")[0] ?? "");
  for (const name of names) {
    const pid = NAME.exec(name)?.[1];
    if (pid === undefined || existsSync(`/proc/${pid}`)) continue;
    // Another network's sweep may come first.
    await ip("netns", "del", name).catch(() => {});
  }
}

/** A child process that answers requests in JSON lines. */
export class Asked {
  readonly #child: ChildProcess;
  readonly #waiting: { resolve(value: unknown): void; reject(error: Error): void }[] = [];
  #errors = "";

  constructor(child: ChildProcess) {
    this.#child = child;
    if (child.stdout === null || child.stderr === null) throw new Error("it has no pipes");
    createInterface({ input: child.stdout }).on("line", (line) => {
      const { result, error } = JSON.parse(line) as { result?: unknown; error?: string };
      const waiting = this.#waiting.shift();
      if (error === undefined) waiting?.resolve(result);
      else waiting?.reject(new Error(error));
    });
    child.stderr.on("data", (text) => {
      this.#errors += text;
    });
    child.once("close", () => {
      for (const { reject } of this.#waiting) reject(new Error(`it has ended: ${this.#errors}`));
    });
  }

  /** It exits when its input ends. */
  end(): void {
    this.#child.stdin?.end();
  }

  ask<T>(command: object): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ resolve: (value) => resolve(value as T), reject });
      this.#child.stdin?.write(`${JSON.stringify(command)}\n`);
    });
  }
}
