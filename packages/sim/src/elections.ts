// A small world that counts elections, with the default timers. Its faults come one at a time,
// because among the main world's overlapping ones nobody can say which election was needed.
import { DEFAULT_TUNING } from "@parley/chat/service";
import { encode, TransferLeadershipRequest } from "@parley/protocol";
import { Audience } from "./audience.ts";
import { NeedlessElections } from "./checkers/cluster/needless-elections.ts";
import { History } from "./history.ts";
import { PeerWatch } from "./peer-watch.ts";
import { Server } from "./server.ts";
import { failureEvents, foundersOf, uuidAt } from "./small-world.ts";
import { Visitor } from "./workload/visitor.ts";
import { EPOCH_MS } from "./world/clock.ts";
import { Network } from "./world/network.ts";
import { Prng } from "./world/prng.ts";
import { roundTripMs } from "./world/regions.ts";
import { Scheduler } from "./world/scheduler.ts";
import type { World } from "./world.ts";

const LEADER_IS_NEAR = "the leader is where writes are cheap";
const SECOND_US = 1_000_000;
const CALM_US = 120 * SECOND_US;
const PAUSE_US = 800_000;
const FAILOVERS = 10;

export class Elections {
  readonly #world: Pick<World, "options" | "trace" | "coverage" | "report" | "violation">;
  readonly #scheduler = new Scheduler();
  readonly #random: Prng;
  readonly #network: Network;
  readonly #checker: NeedlessElections;
  readonly #servers: Server[];
  readonly #visitor: Visitor;
  #requests = 0;

  constructor(world: World) {
    const { trace, coverage, report } = world;
    const scheduler = this.#scheduler;
    const random = new Prng(world.options.seed).branch("elections");
    const options = { ...world.options, tuning: DEFAULT_TUNING, upgradeAfterUs: undefined };
    const network = new Network(scheduler, random.branch("network"), options.network);
    this.#world = world;
    this.#random = random;
    this.#network = network;
    this.#checker = new NeedlessElections(report);
    const audience = new Audience();
    audience.add(this.#checker);
    const peers = new PeerWatch(audience, trace, coverage);
    network.onSent = (from, _to, service, bytes) => peers.onSent(from, service, bytes);
    const nodes = foundersOf(options);
    this.#servers = nodes.map(
      ({ id, isWitness }) =>
        new Server(id, nodes, isWitness, {
          scheduler,
          network,
          trace,
          coverage,
          options,
          priority: 0,
          random: random.branch(`server ${id}`),
          events: failureEvents(report),
          jobs: () => [],
        }),
    );
    this.#visitor = new Visitor("owner", {
      random,
      scheduler,
      network,
      nodes: this.#dataNodes.map(({ name }) => name),
      history: new History(audience, trace, () => scheduler.nowUs),
      uuid: () => uuidAt(EPOCH_MS + scheduler.nowUs / 1_000, this.#requests++),
    });
  }

  async run(): Promise<void> {
    await this.#startAll();
    void this.#keepWriting();
    await this.#transferTo(this.#random.pick(this.#dataNodes));
    await this.#pauseLeaders();
    this.#checkPlace();
    // With a voter down, one packet that is lost several times over is a second fault.
    this.#network.losesPackets = false;
    for (let done = 0; done < FAILOVERS; done += 1) await this.#failOver();
    this.#checker.checkFailovers();
    for (const server of this.#servers) {
      server.process?.kill();
      server.chatDisk.close();
    }
  }

  get #dataNodes(): Server[] {
    return this.#servers.filter(({ isWitness }) => !isWitness);
  }

  get #leader(): Server | undefined {
    return this.#dataNodes.find(({ raftId }) => raftId === this.#checker.leaderId);
  }

  /** So that logs differ in length when a leader goes. */
  async #keepWriting(): Promise<void> {
    const visitor = this.#visitor;
    const owner = await visitor.ask("register", { username: "owner", password: "long enough" }, "");
    while (owner !== undefined) {
      await visitor.ask("updateTeam", { name: `team-${this.#requests}` }, owner.token);
      await visitor.pause(this.#random.int(SECOND_US / 4));
    }
  }

  async #transferTo(server: Server): Promise<void> {
    const request = encode(TransferLeadershipRequest, { toId: server.id });
    server.operate("transferLeadership", request, 30_000, () => {});
    await this.#until("the transfer", () => this.#leader === server);
    await this.#pass(3 * SECOND_US);
  }

  async #pauseLeaders(): Promise<void> {
    this.#checker.startCounting();
    for (let passedUs = 0; passedUs < CALM_US; ) {
      const leader = this.#leader;
      const gapUs = this.#random.between(SECOND_US, 3 * SECOND_US);
      leader?.pause("pause");
      await this.#pass(PAUSE_US);
      leader?.resume();
      await this.#pass(gapUs);
      passedUs += PAUSE_US + gapUs;
    }
    this.#checker.checkCalm();
    this.#world.coverage.add("leaders-moved-nearer", this.#checker.transfers);
  }

  /** Judges by the network's true distances, with room for the servers' errors in measuring. */
  #checkPlace(): void {
    const { regions } = this.#world.options.network;
    const leader = this.#leader;
    if (regions === undefined || leader === undefined) return;
    const costMs = ({ name }: Server): number => {
      const tripMs = (other: Server) => roundTripMs(regions, name, other.name);
      const nearestFirst = this.#servers.map(tripMs).sort((a, b) => a - b);
      const forwardsMs = this.#dataNodes.reduce((sum, one) => sum + tripMs(one), 0);
      const commitMs = nearestFirst[Math.floor(nearestFirst.length / 2)] ?? 0;
      return Math.round(commitMs + forwardsMs / this.#dataNodes.length);
    };
    const leastMs = Math.min(...this.#dataNodes.map(costMs));
    if (costMs(leader) <= 1.5 * leastMs + 50) return;
    const detail = `a write takes ${costMs(leader)} ms with ${leader.name}, and could take ${leastMs}`;
    this.#world.report({ property: LEADER_IS_NEAR, detail });
  }

  async #failOver(): Promise<void> {
    const { coverage, violation } = this.#world;
    const leader = this.#leader;
    if (leader === undefined || violation !== undefined) return;
    this.#checker.startCounting();
    if (this.#random.chance(0.5)) leader.crash("kill");
    else {
      for (const { name } of this.#servers) {
        this.#network.setCut(name, leader.name, true);
        this.#network.setCut(leader.name, name, true);
      }
    }
    await this.#until("a new leader", () => this.#leader !== undefined && this.#leader !== leader);
    await this.#pass(SECOND_US);
    this.#network.healAll();
    await this.#startAll();
    coverage.add("failovers-in-one-term", this.#checker.countFailover() === 0 ? 1 : 0);
  }

  async #startAll(): Promise<void> {
    for (const server of this.#servers) server.start();
    const isReady = ({ state, node }: Server) => state === "up" && !node?.condition.waitingFor;
    await this.#until("all servers", () => this.#servers.every(isReady));
    await this.#pass(this.#random.between(3 * SECOND_US, 4 * SECOND_US));
  }

  async #until(what: string, isDone: () => boolean): Promise<void> {
    await this.#pass(30 * SECOND_US, isDone);
    if (!isDone()) this.#world.report({ property: "liveness", detail: `still awaiting ${what}` });
  }

  #pass(durationUs: number, isDone = (): boolean => false): Promise<void> {
    const isOver = () => isDone() || this.#world.violation !== undefined;
    return this.#scheduler.run(this.#scheduler.nowUs + durationUs, isOver);
  }
}
