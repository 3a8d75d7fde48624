// A small world in which a cluster is lost and restored again and again, also from the same backup.
// Its nodes crash while they found the new cluster. The main world can't have this, because its
// checkers demand that history never goes back.
import { DatabaseSync } from "node:sqlite";
import { beginEpochCommand } from "@parley/chat";
import { EPOCHS_FROM_MS } from "@parley/chat/cluster";
import { ChatMachine } from "@parley/chat/machine";
import type { LogPosition } from "@parley/cluster";
import type { JobFactory } from "@parley/node/jobs";
import { Consistency, type OperationName, type RequestOf, RoomVisibility } from "@parley/protocol";
import { Audience } from "./audience.ts";
import { Epochs, type Expected } from "./checkers/cluster/epochs.ts";
import type { Win } from "./checkers/cluster/records.ts";
import { History } from "./history.ts";
import { Server, type ServerEvents } from "./server.ts";
import { failureEvents, foundersOf, uuidAt } from "./small-world.ts";
import { Claimers } from "./workload/claimers.ts";
import { Visitor } from "./workload/visitor.ts";
import { EPOCH_MS } from "./world/clock.ts";
import { Network } from "./world/network.ts";
import { Prng } from "./world/prng.ts";
import { Scheduler } from "./world/scheduler.ts";
import type { World } from "./world.ts";

const RESTORES = 3;
const SECOND_US = 1_000_000;
const STEP_US_MAX = 60 * SECOND_US;
/** Epochs follow from the time, and virtual logs keep every index. So little time has passed. */
const START_MS = EPOCHS_FROM_MS + 1_000;
const LINEARIZABLE = { consistency: Consistency.CONSISTENCY_LINEARIZABLE };

interface Backup extends LogPosition, Expected {
  readonly bytes: Uint8Array;
  readonly wins: readonly Win[];
}

export class Restores {
  readonly #world: Pick<World, "options" | "trace" | "coverage" | "report" | "violation">;
  readonly #scheduler = new Scheduler();
  readonly #random: Prng;
  readonly #checker: Epochs;
  readonly #servers: Server[];
  readonly #visitor: Visitor;
  readonly #claimers: Claimers | undefined;
  readonly #backups: Backup[] = [];
  #content: Expected = { bodies: [], restores: 0 };
  #owner = { token: "", roomId: 0 };
  #names = 0;

  constructor(world: World) {
    const { trace, coverage, report } = world;
    const scheduler = this.#scheduler;
    const random = new Prng(world.options.seed).branch("restores");
    const clock = { driftPpmMax: 500, wallSkewMsMax: 50 };
    const options = { ...world.options, clock, upgradeAfterUs: undefined };
    const network = new Network(scheduler, random.branch("network"), options.network);
    const nodes = foundersOf(options);
    this.#world = world;
    this.#random = random;
    this.#checker = new Epochs(report);
    this.#servers = nodes.map(
      ({ id, isWitness }) =>
        new Server(id, nodes, isWitness, {
          ...{ scheduler, network, trace, coverage, options },
          random: random.branch(`server ${id}`),
          events: this.#events(),
          jobs: () => [this.#sendingJob(`n${id}`), ...(this.#claimers?.on(`n${id}`) ?? [])],
        }),
    );
    this.#claimers = options.hasRecords ? new Claimers(world, scheduler, this.#servers) : undefined;
    for (const server of this.#servers) server.clock.jumpWall(START_MS - EPOCH_MS);
    this.#visitor = new Visitor("owner", {
      ...{ random, scheduler, network },
      nodes: this.#servers.filter(({ isWitness }) => !isWitness).map(({ name }) => name),
      history: new History(new Audience(), trace, () => scheduler.nowUs),
      uuid: () => this.#uuid(),
    });
  }

  async run(): Promise<void> {
    for (const server of this.#servers) server.start();
    await this.#step("the first cluster", () => this.#setUp());
    const used = new Set<Backup>();
    for (let round = 0; round < RESTORES && this.#world.violation === undefined; round += 1) {
      await this.#step("writing", () => this.#write());
      await this.#step("a backup", () => this.#backUp());
      await this.#step("writing", () => this.#write());
      if (this.#world.violation !== undefined) break;
      const backup = this.#random.pick(this.#backups);
      if (used.has(backup)) this.#world.coverage.add("restores-repeated");
      used.add(backup);
      await this.#restore(backup);
      await this.#step("reading", () => this.#read());
    }
    await this.#step("writing", () => this.#write());
    for (const server of this.#servers) {
      server.process?.kill();
      server.chatDisk.close();
    }
  }

  /** Runs the world until the work is done. */
  async #step(what: string, work: () => Promise<void>): Promise<void> {
    const world = this.#world;
    if (world.violation !== undefined) return;
    let isDone = false;
    void work().then(
      () => (isDone = true),
      (error: unknown) => world.report({ property: "liveness", detail: `${what}: ${error}` }),
    );
    const isOver = () => isDone || world.violation !== undefined;
    await this.#scheduler.run(this.#scheduler.nowUs + STEP_US_MAX, isOver);
    if (!isOver()) world.report({ property: "liveness", detail: `${what} did not end` });
  }

  async #setUp(): Promise<void> {
    await this.#untilServing();
    const { token } = await this.#ask("register", { username: "owner", password: "long enough" });
    this.#owner.token = token;
    this.#owner.roomId = await this.#createRoom();
  }

  async #createRoom(): Promise<number> {
    const name = `room-${this.#names++}`;
    const visibility = RoomVisibility.ROOM_VISIBILITY_PUBLIC;
    const id = (await this.#ask("createRoom", { name, visibility })).room?.id ?? 0;
    this.#checker.seen("room", id, name);
    return id;
  }

  async #write(): Promise<void> {
    for (let left = this.#random.between(2, 6); left > 0; left -= 1) {
      const body = `message-${this.#names++}`;
      const send = { roomId: this.#owner.roomId, body, clientMessageId: this.#uuid() };
      this.#checker.seen("message", (await this.#ask("send", send)).message?.id ?? 0, body);
      this.#content = { ...this.#content, bodies: [...this.#content.bodies, body] };
      if (this.#random.chance(0.5)) await this.#createRoom();
      await this.#ask("updateTeam", { name: `team-${this.#names++}` });
    }
    await this.#claimers?.raceForEach();
    await this.#read();
  }

  async #read(): Promise<void> {
    const { roomId } = this.#owner;
    const { messages } = await this.#ask("history", { roomId, limit: 100, ...LINEARIZABLE });
    const { entries } = await this.#ask("listAudit", { pageSize: 100, ...LINEARIZABLE });
    for (const { id, action, atMs } of entries)
      this.#checker.seen("audit", id, `${action} ${atMs}`);
    const restores = entries.filter(({ action }) => action === "cluster.restore").length;
    this.#checker.shown(
      messages.map(({ body }) => body),
      restores,
      this.#content,
    );
  }

  async #backUp(): Promise<void> {
    const { revision } = await this.#ask("listAudit", LINEARIZABLE);
    const current = this.#servers.flatMap(({ chatDisk }) => chatDisk.opened ?? []);
    const source = current.find(({ machine }) => machine.appliedIndex >= revision);
    if (source === undefined) throw new Error("no node has what it has answered");
    source.machine.commit();
    const db = new DatabaseSync(":memory:");
    db.deserialize(source.db.serialize());
    const machine = ChatMachine.open(db);
    machine.forgetConfiguration();
    const position = { index: machine.appliedIndex, term: machine.appliedTerm };
    const wins = this.#claimers?.checker.wins ?? [];
    this.#backups.push({ ...position, ...this.#content, wins, bytes: db.serialize() });
    db.close();
  }

  async #restore(backup: Backup): Promise<void> {
    const { coverage, trace } = this.#world;
    const trial = this.#random.chance(0.4);
    const { index, term } = backup;
    const command = beginEpochCommand({ afterRevision: index, trial });
    for (const server of this.#servers) server.crash("kill");
    trace.add("operator", `restores revision ${index}${trial ? " as a trial" : ""}`);
    coverage.add("restores");
    if (trial) coverage.add("trial-restores");
    this.#checker.restored(trial);
    this.#claimers?.checker.restored(backup.wins);
    this.#content = { bodies: backup.bodies, restores: backup.restores + 1 };
    for (const server of this.#servers) {
      server.wipe();
      if (!server.isWitness) server.chatDisk.prepare(index, backup.bytes);
      server.logDisk.restore({ index, term }, command);
      this.#scheduler.after(this.#random.int(SECOND_US), () => server.start());
    }
    await this.#step("the restored cluster", () => this.#untilServing());
  }

  /** The node has stored its cluster's record, and is about to skip to the epoch. */
  #adopted(raftId: number): void {
    const server = this.#servers.find((one) => one.raftId === raftId);
    if (server === undefined || this.#backups.length === 0 || this.#random.chance(0.4)) return;
    const { process } = server;
    this.#scheduler.after(this.#random.exponential(2_000), () => {
      if (server.process !== process || server.state !== "starting") return;
      this.#world.coverage.add("crashes-while-founding");
      server.crash(this.#random.pick(["kill", "power-cut"] as const));
      this.#scheduler.after(this.#random.int(SECOND_US), () => {
        server.powerOn();
        server.start();
      });
    });
  }

  async #untilServing(): Promise<void> {
    const isReady = ({ state, node }: Server) => state === "up" && !node?.condition.waitingFor;
    while (!this.#servers.every(isReady)) await this.#visitor.pause(SECOND_US / 10);
    // Time for the leader's jobs to begin.
    await this.#visitor.pause(2 * SECOND_US);
  }

  async #ask<N extends OperationName>(name: N, fields: Partial<RequestOf<N>>) {
    const response = await this.#visitor.ask(name, fields, this.#owner.token);
    if (response === undefined) throw new Error(`${name} was refused, or got no answer`);
    return response;
  }

  #uuid(): string {
    return uuidAt(START_MS + this.#scheduler.nowUs / 1_000, this.#names++);
  }

  /** Stands for any job that somebody adds without a thought for trials. */
  #sendingJob(node: string): JobFactory {
    const step = async () => this.#checker.sent(node);
    const names = { name: "sender", plural: "requests" };
    return () => ({ kind: "leader", ...names, hasWork: () => true, begin: () => ({ step }) });
  }

  #events(): ServerEvents {
    return {
      ...failureEvents(this.#world.report),
      onApplied: (_node, { appliedIndex }, _entries, hash) =>
        this.#checker.applied(appliedIndex, hash),
      onAdopted: (raftId) => this.#adopted(raftId),
    };
  }
}
