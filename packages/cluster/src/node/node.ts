// One node, from its disk to its first served request. `start` tells that story from the top.
import { ParleyError, type PeerHello } from "@parley/protocol";
import { type ConfState, EMPTY_CONF_STATE } from "@parley/raft";
import type { ClusterConfig } from "../config.ts";
import { outOfTheCluster, StartupError, wipedDisk } from "../errors.ts";
import { uuidV4 } from "../ids.ts";
import { type Adoption, Bootstrap } from "../membership/bootstrap.ts";
import { admissionOf } from "../membership/join-requests.ts";
import { Members } from "../membership/members.ts";
import { genesisMembership } from "../membership/membership.ts";
import {
  checkAddressee,
  isFresh,
  type OwnHello,
  type Reception,
  receiveAsMember,
} from "../peers/handshake.ts";
import { PeerMesh } from "../peers/peer-mesh.ts";
import type { ClusterPorts, LogPosition, LogState, Membership, NodeIdentity } from "../ports.ts";
import type { Driver } from "../replication/driver.ts";
import { LogCache } from "../replication/log-cache.ts";
import { SnapshotReceiver } from "../snapshots/snapshot-receiver.ts";
import type { Disk, Service } from "../state-machine.ts";
import { type ClusterMetrics, metricsOf } from "../status/metrics.ts";
import { halt, start, stop } from "./lifecycle.ts";
import { RecoveringNode } from "./recovering-node.ts";
import { type NodeParts, NodeState, type ReplicatedLog } from "./state.ts";

/** `Result` is what applying one entry gives. */
export class ClusterNode<Result extends LogPosition> {
  #config: ClusterConfig;
  readonly #ports: ClusterPorts;
  readonly #serve: (log: ReplicatedLog) => Service;
  readonly #mesh: PeerMesh;
  readonly #receiver: SnapshotReceiver;
  #bootstrap: Bootstrap | undefined;
  #members: Members | undefined;
  #recovering: RecoveringNode | undefined;
  #running: NodeState | undefined;
  #abortStart: ((error: unknown) => void) | undefined;
  #isStopped = false;
  #stopping = Promise.resolve();

  /** `serve` is called once, when the node is a member and has its state. */
  constructor(
    config: ClusterConfig,
    ports: ClusterPorts<Result>,
    serve: (log: ReplicatedLog) => Service<Result>,
  ) {
    this.#config = config;
    this.#ports = ports;
    this.#serve = serve;
    this.#mesh = new PeerMesh(ports, {
      hello: (toRaftId) => this.#hello(toRaftId),
      receive: (hello) => this.#receive(hello),
    });
    this.#receiver = new SnapshotReceiver(ports.store.copies, this.#mesh, ports);
    ports.transport.listenForCopies((link) => this.#receiver.accept(link));
  }

  /**
   * Resolves when the node serves, perhaps still without a leader. A first start waits for all
   * founding members, or for admission. Rejects with a StartupError or a storage error.
   */
  async start(): Promise<void> {
    const { logStore, random, logger } = this.#ports;
    const log = await logStore.open();
    if (log.spared !== undefined) {
      const text = `${log.spared}: they were already applied, and followers will get a snapshot`;
      logger.error({ logBeginsAfter: log.compactedIndex }, text);
    }
    // A disk gets its identity before it says anything (P9).
    const identity = log.identity ?? { serverUuid: uuidV4(random), bootstrap: undefined };
    if (log.identity === undefined) await logStore.setIdentity(identity);
    if (this.#isStopped) throw stoppedEarly();
    // The rest may wait for other nodes for ever, so `stop` can cut it short.
    await new Promise<void>((resolve, reject) => {
      this.#abortStart = reject;
      this.#joinAndServe(identity, log).then(resolve, reject);
    });
  }

  async #joinAndServe(identity: NodeIdentity, log: LogState): Promise<void> {
    const adoption = await this.#findCluster(identity, log);
    const { record, self } = adoption;
    const genesis = genesisMembership(record);
    // The other founding members are waiting for the record.
    for (const { serverUuid } of this.#mesh.joiners()) {
      const admission = admissionOf(record, genesis, serverUuid);
      if (admission !== undefined) this.#mesh.tellJoiner(serverUuid, admission);
    }
    if (this.#config.takesSettings === true) {
      this.#config = { ...this.#config, tuning: { ...this.#config.tuning, ...record.settings } };
    }

    // The log must continue the state. If it begins too late, the state comes from a peer.
    const state = await this.#ports.machine.open(genesis, log.compactedIndex);
    if (state.appliedIndex > log.lastIndex) {
      throw wipedDisk(
        `The state is at revision ${state.appliedIndex} but the log ends at ${log.lastIndex}: the log lost acknowledged entries`,
      );
    }
    const isLost = state.appliedIndex < log.compactedIndex;
    const disk = isLost ? await this.#recover(adoption, genesis, log) : { log, state };
    if (this.#isStopped) return;

    // A state without a table of servers belongs to a cluster that never changed.
    const { appliedIndex, membership: stored, membershipIndex } = disk.state;
    const membership = stored === undefined || stored.nextRaftId === 0 ? genesis : stored;
    const cache = await this.#loadCache(disk.log, membership, appliedIndex);
    if (this.#isStopped) return;
    disk.state.restore();
    this.#members = new Members(adoption, this.#config.nodes, membership, membershipIndex);
    if (this.#members.standing === "removed") {
      throw new StartupError(
        `Server ${self.nodeId} was removed from cluster ${record.clusterId}, and this is its data. To reuse the machine, move the data ` +
          "away, start it with --join and add it with `parley add-server`.",
      );
    }

    this.#running = new NodeState(this.#parts(this.#members, cache, appliedIndex), this.#serve);
    this.#receiver.consumer = this.#running.snapshots;
    start(this.#running);
  }

  /** Reads the cluster from the disk, or founds one, or waits for admission to one. */
  #findCluster(identity: NodeIdentity, log: LogState): Promise<Adoption> {
    const base = { index: log.compactedIndex, term: log.compactedTerm };
    return new Promise((onMember, reject) => {
      const onFatal = (error: unknown) => {
        reject(error);
        this.#fatal(error);
      };
      const events = { onMember, onFatal };
      this.#bootstrap = new Bootstrap(this.#config, identity, base, this.#ports, events);
      this.#bootstrap.begin().catch(reject);
    });
  }

  async #recover(adoption: Adoption, genesis: Membership, log: LogState): Promise<Disk> {
    if (genesis.servers.length === 1) {
      throw new StartupError(
        `The state file is missing or damaged, the log starts after index ${log.compactedIndex}, and there is no other node to ` +
          "get a snapshot from. Restore the latest backup into an empty data folder (`parley restore`).",
      );
    }
    const commit = Math.max(log.compactedIndex, Math.min(log.hardState.commit, log.lastIndex));
    const cache = await this.#loadCache(log, EMPTY_CONF_STATE, commit);
    // The table of servers was lost too. The founding members and whoever calls have to do.
    this.#members = new Members(adoption, this.#config.nodes, genesis, 0);
    this.#recovering = new RecoveringNode(this.#parts(this.#members, cache, commit));
    this.#receiver.consumer = this.#recovering;
    const disk = await this.#recovering.run();
    this.#recovering = undefined;
    this.#receiver.consumer = undefined;
    return disk;
  }

  #loadCache(log: LogState, confState: ConfState, applied: number): Promise<LogCache> {
    const { logStore, logger } = this.#ports;
    return LogCache.load(logStore, log, confState, applied, this.#config.tuning.logCacheBytesMax, {
      onLoaded: () => this.#running?.driver.retryAppends(),
      onFailed: this.#fatal,
      onDamaged: ({ damagedIndex, found }) => {
        logger.error(
          { index: damagedIndex, found },
          "a log entry is damaged; it was already applied, and followers that need it will get a snapshot",
        );
      },
      snapshot: (to, indexMax) => this.#running?.snapshots.for(to, indexMax) ?? "unavailable",
    });
  }

  #parts(members: Members, cache: LogCache, applied: number): NodeParts {
    const ports = { ...this.#ports, onFatal: this.#fatal };
    return { config: this.#config, ports, mesh: this.#mesh, members, cache, applied };
  }

  /** Undefined until the node serves. */
  metrics(): ClusterMetrics | undefined {
    return this.#running && metricsOf(this.#running);
  }

  // ---- Greetings, at every stage of the start --------------------------------------------------

  get #driver(): Driver | undefined {
    return (this.#running ?? this.#recovering)?.driver;
  }

  #hello(toRaftId: number): OwnHello {
    if (this.#bootstrap === undefined) throw new Error("a link was opened before the node started");
    return { ...this.#bootstrap.hello(), log: this.#driver?.reachFor(toRaftId) };
  }

  #receive(hello: PeerHello): Reception {
    const bootstrap = this.#bootstrap;
    if (bootstrap === undefined) return starting();
    const self = bootstrap.hello();
    if (hello.raftId > 0 && hello.toNodeId === self.nodeId) bootstrap.calledByMember(hello);
    const problem = checkAddressee(hello, self);
    if (problem !== undefined) return problem;
    if (isFresh(self)) return bootstrap.receive(hello);
    if (this.#members === undefined) return isFresh(hello) ? "joiner" : starting();
    if (this.#members.standing === "removed") return outOfTheCluster();
    const reception = receiveAsMember(hello, self.clusterId, this.#members.membership);
    if (reception === "peer" && hello.log) this.#driver?.introduced(hello.raftId, hello.log);
    return reception;
  }

  // ---- Stopping --------------------------------------------------------------------------------

  /** Hands leadership over, sends clients elsewhere, flushes and closes, within `graceMs`. */
  stop(options: { readonly graceMs: number }): Promise<void> {
    if (!this.#isStopped) this.#stopping = this.#shutDown(options.graceMs);
    return this.#stopping;
  }

  async #shutDown(graceMs: number): Promise<void> {
    this.#isStopped = true;
    this.#abortStart?.(stoppedEarly());
    if (this.#running !== undefined) await stop(this.#running, graceMs);
    this.#halt();
    try {
      await this.#ports.store.close();
    } finally {
      await this.#ports.logStore.close();
    }
  }

  readonly #fatal = (error: unknown): void => {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#halt();
    this.#ports.onFatal(error);
  };

  #halt(): void {
    this.#recovering?.halt();
    if (this.#running !== undefined) halt(this.#running);
    this.#receiver.close();
    this.#bootstrap?.close();
    this.#mesh.close();
  }
}

function stoppedEarly(): StartupError {
  return new StartupError("stopped before the node joined a cluster");
}

function starting(): ParleyError {
  return new ParleyError("NOT_READY", "the node is still starting", { retryAfterMs: 50 });
}
