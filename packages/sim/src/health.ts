// Which users could have been served, and since when: the premise of P6 and P7. A cluster owes an
// answer only while a majority of its nodes runs, reaches one another, and is reached by the user.
import type { Membership } from "@parley/cluster";
import type { ClientHost } from "./client-host.ts";
import { PowerCuts } from "./power-cuts.ts";
import type { Server } from "./server.ts";
import { endOf } from "./world/durable-log.ts";
import type { Network } from "./world/network.ts";

export class Health {
  readonly #servers: readonly Server[];
  readonly #clients: readonly ClientHost[];
  readonly #network: Network;
  readonly #now: () => number;
  readonly #membership: () => Membership | undefined;
  readonly #notServedUs = new Map<string, number>();
  readonly #snapshotBytes = new Map<Server, number>();
  /** When there last was no majority without this server, and where its log ended then. */
  readonly #lastNeeded = new Map<Server, { atUs: number; lastIndex: number }>();
  #awaitedSnapshotUs = 0;
  readonly #powerCuts = new PowerCuts();

  constructor(
    servers: readonly Server[],
    clients: readonly ClientHost[],
    network: Network,
    now: () => number,
    membership: () => Membership | undefined,
  ) {
    this.#servers = servers;
    this.#clients = clients;
    this.#network = network;
    this.#now = now;
    this.#membership = membership;
  }

  /** To be called often. */
  sample(): void {
    const membership = this.#membership();
    const voters = membership?.voters ?? [];
    const isStable = membership !== undefined && membership.votersOutgoing.length === 0;
    const fetching = this.#servers.filter((server) => this.#isFetchingSnapshot(server));
    const healthy = this.#servers.filter(
      (server) =>
        !fetching.includes(server) &&
        voters.includes(server.raftId) &&
        server.state === "up" &&
        server.suspendedBy === undefined &&
        !server.isSlow &&
        !server.damaged &&
        server.logDisk.isHealthy,
    );
    const majority = Math.floor(voters.length / 2) + 1;
    this.#noteAwaitedSnapshots(fetching, healthy.length === majority ? healthy : []);
    const cores = healthy.filter(
      (core) =>
        healthy.filter((other) => this.#connected(core.name, other.name)).length >= majority,
    );
    const withholding = this.#withholding(voters);
    const canVote = healthy.filter((server) => !withholding.includes(server)).length >= majority;
    for (const client of this.#clients) {
      // Whichever node the client has found may be the one that is cut off: all of them must do.
      const served =
        isStable &&
        canVote &&
        // Witnesses alone serve nobody, and have nothing for who lost the chat.
        cores.some((core) => !core.isWitness && !core.chatFileLost) &&
        this.#servers.every(
          (server) => !server.isUp || this.#connected(client.name, server.name),
        ) &&
        healthy.every((server) => cores.includes(server));
      if (!served) this.#notServedUs.set(client.name, this.#now());
    }
  }

  /** Whether a server reaches enough running voters for an election. */
  canElect({ name }: Server): boolean {
    const voters = this.#membership()?.voters ?? [];
    const reached = this.#servers.filter(
      (one) => voters.includes(one.raftId) && one.isUp && this.#connected(name, one.name),
    );
    return reached.length > voters.length / 2;
  }

  /** Since when this client could have been served, without a break. */
  servedSinceUs(client: string): number {
    return Math.max(this.#notServedUs.get(client) ?? 0, this.#awaitedSnapshotUs);
  }

  /**
   * A voter that needs a snapshot acknowledges nothing until it has it, and that takes as long as
   * the chat is large. Only a transfer that has advanced since the last sample is an excuse.
   */
  #isFetchingSnapshot(server: Server): boolean {
    const before = this.#snapshotBytes.get(server) ?? 0;
    const bytes = server.chatDisk.snapshotDisk.incoming?.received ?? 0;
    this.#snapshotBytes.set(server, bytes);
    return bytes > before;
  }

  /**
   * That a voter needs a snapshot shows only once the transfer runs. If it has stored nothing since
   * a majority last depended on it, that majority could not have served either.
   */
  #noteAwaitedSnapshots(fetching: readonly Server[], needed: readonly Server[]): void {
    const lastIndexOf = ({ logDisk }: Server): number => endOf(logDisk.durable.entries).index;
    for (const server of fetching) {
      const last = this.#lastNeeded.get(server);
      if (last?.lastIndex === lastIndexOf(server))
        this.#awaitedSnapshotUs = Math.max(this.#awaitedSnapshotUs, last.atUs);
    }
    for (const server of needed)
      this.#lastNeeded.set(server, { atUs: this.#now(), lastIndex: lastIndexOf(server) });
  }

  #withholding(voters: readonly number[]): Server[] {
    const running = this.#servers.flatMap((server) => {
      const { process, raftId, state, logDisk } = server;
      const isRecovering = state === "starting" && server.chatFileLost;
      const isRunning = state === "up" || isRecovering;
      if (process === undefined || !isRunning || !voters.includes(raftId)) return [];
      const isInDoubt = logDisk.doubt !== undefined;
      const end = endOf(logDisk.durable.entries);
      return [{ server, process, raftId, isInDoubt, isRecovering, end }];
    });
    return this.#powerCuts
      .withholding(
        running,
        voters.length,
        (one, other) => this.#canTalk(one.server, other.server),
        this.#now(),
      )
      .map(({ server }) => server);
  }

  /** A suspended process is as silent as one that is cut off. */
  #canTalk(one: Server, other: Server): boolean {
    const areAwake = one.suspendedBy === undefined && other.suspendedBy === undefined;
    return one === other || (areAwake && this.#connected(one.name, other.name));
  }

  #connected(a: string, b: string): boolean {
    return a === b || (!this.#network.isCut(a, b) && !this.#network.isCut(b, a));
  }
}
