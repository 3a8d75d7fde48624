// Three nodes of Parley or etcd with default settings, each on a distant machine with a client.
import type { ChildProcess } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { parley } from "../../tests/harness/command.ts";
import { Asked, Machines, type Paths } from "../../tests/harness/machines.ts";
import { within } from "../load.ts";
import { Servers, WAIT_MS_MAX } from "../servers.ts";
import type { Operations } from "./client.ts";
import { ETCD_PORT, type NodeStatus, PARLEY_PORT, type Place } from "./driver.ts";

export const IDS: readonly number[] = [1, 2, 3];
const CLIENT = fileURLToPath(new URL("client.ts", import.meta.url));
const ETCD_PEER_PORT = 2380;
/** Each status costs a TLS handshake. */
const POLL_MS = 300;

export interface Leadership {
  readonly leader: number;
  readonly term: number;
}

export class DistantCluster implements AsyncDisposable {
  readonly machines: Machines;
  readonly #servers = new Servers();
  readonly #program: string | undefined;
  readonly #clients = new Map<number, Asked>();
  readonly #nodes = new Map<number, { words: readonly string[]; child: ChildProcess }>();

  private constructor(machines: Machines, program: string | undefined) {
    this.machines = machines;
    this.#program = program;
    for (const id of IDS) {
      const place: Place = { host: Machines.address(id), dataDir: this.#dataDir(id), program };
      this.#clients.set(id, new Asked(machines.spawn(id, [CLIENT, JSON.stringify(place)])));
    }
  }

  /** Without a `parley` command it is etcd. Resolves once all clients are sending. */
  static async start(program: string | undefined, paths: Paths): Promise<DistantCluster> {
    const cluster = new DistantCluster(await Machines.make(IDS, paths), program);
    try {
      await (cluster.isParley ? cluster.#setUpParley() : cluster.#setUpEtcd());
      await Promise.all(IDS.map((id) => cluster.ask(id, "startSending")));
      return cluster;
    } catch (cause) {
      await cluster[Symbol.asyncDispose]();
      throw cause;
    }
  }

  get isParley(): boolean {
    return this.#program !== undefined;
  }

  async #setUpParley(): Promise<void> {
    const servers = this.#servers;
    for (const id of IDS) {
      const command = id === 1 ? ["init"] : ["join", (await this.operate(1, "token")).trim()];
      const address = `${Machines.address(id)}:${PARLEY_PORT}`;
      const flags = ["--advertise", address, "--data", this.#dataDir(id), "--foreground"];
      this.#launch(id, [process.execPath, this.#program ?? "", "cluster", ...command, ...flags]);
      await servers.until("the first server", () => servers.output.includes("#setup="));
    }
    await this.agreement();
    const signIn = await this.ask(1, "register", /#setup=([\w-]+)/.exec(servers.output)?.[1] ?? "");
    await Promise.all(IDS.map((id) => this.ask(id, "signIn", signIn)));
  }

  async #setUpEtcd(): Promise<void> {
    const url = (id: number, port: number): string => `http://${Machines.address(id)}:${port}`;
    for (const id of IDS) {
      this.#launch(id, [
        "etcd",
        `--name=n${id}`,
        `--data-dir=${this.#dataDir(id)}`,
        `--listen-client-urls=${url(id, ETCD_PORT)}`,
        `--advertise-client-urls=${url(id, ETCD_PORT)}`,
        `--listen-peer-urls=${url(id, ETCD_PEER_PORT)}`,
        `--initial-advertise-peer-urls=${url(id, ETCD_PEER_PORT)}`,
        `--initial-cluster=${IDS.map((one) => `n${one}=${url(one, ETCD_PEER_PORT)}`).join(",")}`,
      ]);
    }
    await this.agreement();
  }

  #dataDir(id: number): string {
    return join(this.#servers.dir, `n${id}`);
  }

  #launch(id: number, words: readonly string[]): void {
    const [command = "", ...prefix] = this.machines.on(id);
    const args = [...prefix, ...words];
    const child = this.#servers.start(command, args, { HOME: this.#servers.dir, NO_PROXY: "*" });
    this.#nodes.set(id, { words, child });
  }

  /** Runs `parley cluster <words…>` on a node's machine, and returns what it prints. */
  async operate(id: number, ...words: string[]): Promise<string> {
    const ran = await parley(["cluster", ...words, "--data", this.#dataDir(id)], {
      program: this.#program,
      node: [...this.machines.on(id), process.execPath],
      env: { HOME: this.#servers.dir },
    });
    if (ran.code !== 0) throw new Error(ran.output);
    return ran.stdout;
  }

  /** Calls the client beside a node. */
  ask<Name extends keyof Operations>(
    id: number,
    name: Name,
    ...args: Parameters<Operations[Name]>
  ): Promise<Awaited<ReturnType<Operations[Name]>>> {
    const client = this.#clients.get(id);
    if (client === undefined) throw new Error(`there is no node ${id}`);
    return within(WAIT_MS_MAX, `${name} at node ${id}`, client.ask({ name, args }));
  }

  signal(id: number, signal: NodeJS.Signals): void {
    this.#nodes.get(id)?.child.kill(signal);
  }

  /** Starts a killed node, and waits until it answers. */
  async restart(id: number): Promise<void> {
    this.#launch(id, this.#nodes.get(id)?.words ?? []);
    await this.#poll([id], () => true);
  }

  /** Waits until these nodes are ready in one term, and one of them leads. */
  async agreement(ids = IDS): Promise<Leadership> {
    const statuses = await this.#poll(
      ids,
      (all) =>
        all.some(({ isLeader }) => isLeader) &&
        all.every(({ isReady, term }) => isReady && term === all[0]?.term),
    );
    const at = statuses.findIndex(({ isLeader }) => isLeader);
    return { leader: ids[at] ?? 0, term: statuses[at]?.term ?? 0 };
  }

  async #poll(
    ids: readonly number[],
    isDone: (statuses: readonly NodeStatus[]) => boolean,
  ): Promise<NodeStatus[]> {
    const deadlineMs = performance.now() + WAIT_MS_MAX;
    for (;;) {
      const answer = await Promise.all(ids.map((id) => this.ask(id, "status"))).catch(String);
      if (typeof answer !== "string" && isDone(answer)) return answer;
      const hasCrashed = ids.some((id) => this.#nodes.get(id)?.child.exitCode !== null);
      if (hasCrashed || performance.now() > deadlineMs)
        throw new Error(
          `stuck at ${JSON.stringify(answer)}\n${this.#servers.output.slice(-3_000)}`,
        );
      await sleep(POLL_MS);
    }
  }

  async makeLeader(id: number): Promise<void> {
    const { leader } = await this.agreement();
    if (leader === id) return;
    await this.ask(leader, "transferLeadership", (await this.ask(id, "status")).id);
    await this.agreement([id]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#servers[Symbol.asyncDispose]();
    await this.machines.destroy();
  }
}
