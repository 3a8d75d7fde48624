// A small team on a cluster from `parley cluster init` and `join`, with default settings.
import { randomBytes, randomInt } from "node:crypto";
import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { ParleyClient } from "@parley/client";
import { grpcTransport } from "@parley/client/grpc";
import { attempt } from "@parley/platform/errors";
import { LIMITS, RoomVisibility } from "@parley/protocol";
import { ParleyProcess, parley, type SpawnOptions } from "../../tests/harness/command.ts";
import { inTurn, TEXTS } from "../load.ts";
import { NODES, Servers } from "../servers.ts";
import { createMemoryLimit, type MemoryLimit } from "./limit.ts";
import { peakMib } from "./usage.ts";

const MESSAGES = 5_000;
const SAMPLE_MS = 20;
/** The last words of `init` and `join`. */
const SET_UP = /(may fail|can write)\.$|needs a token of its own/m;

interface Machine {
  readonly address: string;
  readonly data: string;
  readonly limit: MemoryLimit | undefined;
}

export class Team implements AsyncDisposable {
  readonly #servers = new Servers();
  readonly #network = `127.${randomInt(1, 255)}.${randomInt(256)}`;
  readonly #machines: Machine[] = [];
  readonly #people: ParleyClient[] = [];
  readonly #program: string;
  readonly #limitBytes: number | undefined;

  /** `limitBytes` holds for each machine. */
  constructor(program: string, limitBytes?: number) {
    this.#program = program;
    this.#limitBytes = limitBytes;
  }

  /** Throws if a node has ended. */
  get pids(): readonly number[] {
    const { pids, output } = this.#servers;
    if (pids.length === this.#machines.length) return pids;
    throw new Error(`a node has ended:\n${output.slice(-3_000)}`);
  }

  get isLimited(): boolean {
    return this.#machines.every(({ limit }) => limit !== undefined);
  }

  /** Starts the nodes. Everybody signs up at once, writes, reads, searches, and stays connected. */
  async start(people: number): Promise<void> {
    await this.#setUp("init");
    while (this.#machines.length < NODES) await this.join();
    const owner = await this.#signUp(0);
    const visibility = RoomVisibility.ROOM_VISIBILITY_PUBLIC;
    const roomId = (await owner.call("createRoom", { name: "team", visibility })).room?.id ?? 0;
    await Promise.all(Array.from({ length: people - 1 }, (_, at) => this.#signUp(at + 1)));
    const chat = async (person: ParleyClient) => {
      await person.call("joinRoom", { roomId });
      for (let at = 0; at < MESSAGES / people; at += 1)
        await person.send(roomId, inTurn(TEXTS, at));
    };
    await Promise.all(this.#people.map(chat));
    for (const person of this.#people) await person.search({ query: "the" });
  }

  async join(): Promise<void> {
    const token = await this.#run(["cluster", "token", "--data", this.#first.data]);
    await this.#setUp("join", token.trim());
  }

  async uploadLargestFile(): Promise<void> {
    const path = join(this.#servers.dir, "recording");
    await writeFile(path, randomBytes(LIMITS.clusterFileBytesMax));
    await this.#run(["send", "team", "--file", path], {
      PARLEY_SERVER: this.#first.address,
      PARLEY_CA: this.#caFile,
      PARLEY_TOKEN: inTurn(this.#people, 0).token,
    });
  }

  /** On the first machine, and within its limit. Resolves with the command's peak in MiB. */
  async backUp(): Promise<number> {
    const { data, limit } = this.#first;
    const args = ["backup", join(this.#servers.dir, "chat.backup"), "--data", data];
    const command = new ParleyProcess(args, { ...this.#options(), node: nodeUnder(limit) });
    let peak = 0;
    const sampling = setInterval(() => {
      peak = attempt(() => peakMib(command.child.pid ?? 0)) ?? peak;
    }, SAMPLE_MS);
    const code = await command.ended.finally(() => clearInterval(sampling));
    if (code !== 0) throw new Error(`the backup has failed: ${command.output}`);
    return peak;
  }

  /** Throws unless all nodes run, and have the same chat. */
  async verify(): Promise<void> {
    await this.#run(["cluster", "verify", "--data", this.#first.data]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#people.map((person) => person.close()));
    await this.#servers[Symbol.asyncDispose]();
    for (const { limit } of this.#machines) limit?.remove();
  }

  get #first(): Machine {
    return inTurn(this.#machines, 0);
  }

  get #caFile(): string {
    return join(this.#first.data, "certs/ca.crt");
  }

  async #setUp(...words: string[]): Promise<void> {
    const id = this.#machines.length + 1;
    const address = `${this.#network}.${id}:7400`;
    const data = join(this.#servers.dir, `n${id}`);
    const limit = this.#limitBytes === undefined ? undefined : createMemoryLimit(this.#limitBytes);
    this.#machines.push({ address, data, limit });
    const [command = "", ...wrapped] = nodeUnder(limit);
    const args = ["cluster", ...words, "--listen", address, "--data", data, "--foreground"];

    this.#servers.start(command, [...wrapped, this.#program, ...args], this.#options().env);
    const printed = this.#servers.output.length;
    await this.#servers.until(
      `node ${id}`,
      () => this.pids.length === id && SET_UP.test(this.#servers.output.slice(printed)),
    );
  }

  async #signUp(number: number): Promise<ParleyClient> {
    const person = new ParleyClient({
      servers: inTurn(this.#machines, number).address,
      transport: grpcTransport({ tls: { ca: readFileSync(this.#caFile, "utf8") } }),
    });
    this.#people.push(person);
    await person.start();
    await person.register({ username: `person-${number}`, password: "benchmark-password" });
    return person;
  }

  async #run(args: readonly string[], env?: NodeJS.ProcessEnv): Promise<string> {
    const { code, stdout, output } = await parley(args, this.#options(env));
    if (code !== 0) throw new Error(`${output}\n${this.#servers.output.slice(-3_000)}`);
    return stdout;
  }

  #options(env?: NodeJS.ProcessEnv): SpawnOptions {
    return { program: this.#program, env: { ...env, HOME: this.#servers.dir } };
  }
}

function nodeUnder(limit: MemoryLimit | undefined): string[] {
  return [...(limit?.wrapper ?? []), process.execPath];
}
