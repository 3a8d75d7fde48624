// Three `parley server` processes on loopback, each with a small disk of its own that can run full.
import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { claimFreePorts, type PortClaim } from "../../apps/parley/src/dev/ports.ts";
import { ServerProcess } from "./server-process.ts";

export const PARLEY = fileURLToPath(new URL("../../apps/parley/bin/parley.mjs", import.meta.url));
export const IDS = [1, 2, 3] as const;
export type Id = (typeof IDS)[number];
export const DISK_BYTES = 2 * 1024 ** 3;
export const canMount = spawnSync("unshare", ["--mount", "true"]).status === 0;

export class ThreeServers {
  readonly dir = mkdtempSync(join(tmpdir(), "parley-three-"));
  readonly servers = { 1: new ServerProcess(), 2: new ServerProcess(), 3: new ServerProcess() };
  readonly #children = new Map<Id, ChildProcess>();
  readonly #ports: PortClaim;

  private constructor(ports: PortClaim) {
    this.#ports = ports;
  }

  /** Starts nothing. `settings` are further sections of the configuration. */
  static async prepare(settings: object = {}): Promise<ThreeServers> {
    const ports = await claimFreePorts(13_400, IDS.length);
    if (ports === undefined) throw new Error("no free ports");
    const three = new ThreeServers(ports);
    three.configure(settings);
    for (const id of IDS) {
      mkdirSync(three.#disk(id));
      execFileSync("mount", ["-t", "tmpfs", "-o", `size=${DISK_BYTES}`, "tmpfs", three.#disk(id)]);
    }
    return three;
  }

  /** Takes effect at the next start. */
  configure(settings: object): void {
    const nodes = IDS.map((id) => ({ id, host: this.grpc(id), db_path: `n${id}/parley.db` }));
    writeFileSync(join(this.dir, "cluster.yaml"), JSON.stringify({ nodes, ...settings }));
  }

  grpc(id: Id): string {
    return `127.0.0.1:${this.#ports.base + id}`;
  }

  http(id: Id): string {
    return `127.0.0.1:${this.#ports.base + id + 1_000}`;
  }

  /** Stops the server first if it runs. */
  async start(id: Id, env: NodeJS.ProcessEnv = {}): Promise<void> {
    await this.servers[id].stop();
    const args = [PARLEY, "server", "--id", `${id}`, "--config", join(this.dir, "cluster.yaml")];
    const child = spawn(process.execPath, args, { env: { ...process.env, ...env } });
    this.#children.set(id, child);
    this.servers[id].follow(child);
  }

  signal(id: Id, signal: NodeJS.Signals): void {
    this.#children.get(id)?.kill(signal);
  }

  leaveFree(id: Id, bytes: number): void {
    const { blocks, bfree, bsize } = statfsSync(this.#disk(id));
    const size = (blocks - bfree) * bsize + bytes;
    execFileSync("mount", ["-o", `remount,size=${size}`, this.#disk(id)]);
  }

  async close(): Promise<void> {
    for (const id of IDS) {
      await this.servers[id].kill();
      execFileSync("umount", ["--lazy", this.#disk(id)]);
    }
    this.#ports.release();
    rmSync(this.dir, { recursive: true, force: true });
  }

  #disk(id: Id): string {
    return join(this.dir, `n${id}`);
  }
}
