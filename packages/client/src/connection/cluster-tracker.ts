// What the client knows of its cluster: its id, its time, the latest view and the highest revision
// seen. A view without a quorum starts the search for a better node (P6), and so does a new leader
// if the client prefers it.
import type { ClusterView, NodePosition, Welcome } from "@parley/protocol";
import type { Clock, Random } from "../ports.ts";
import { TIMING } from "../timing.ts";
import { Alarm, Listeners } from "../waiting.ts";
import type { Connection } from "./connection.ts";
import type { Hedging } from "./hedging.ts";

interface Needs {
  readonly clock: Clock;
  readonly random: Random;
  readonly connection: Pick<Connection, "distance">;
  readonly hedging: Pick<Hedging, "seek" | "unseek">;
  /** `id` has changed. */
  onNewCluster(): void;
  /** A view has come from a node that has a quorum. */
  onQuorum(): void;
  changed(): void;
}

/** As in `ClientOptions`. */
interface Options {
  readonly clusterId?: string | undefined;
  readonly seenRevision?: number | undefined;
  readonly preferLeader?: boolean | undefined;
  readonly quorumPatienceMs?: number | undefined;
}

/** Spreads out the clients' moves to a new leader. */
const FOLLOW_LEADER_MS_MAX = 1_000;
/** A device's clock that is further off than this is not used for request ids. */
const CLOCK_TRUSTED_MS = 60 * 60 * 1_000;

export class ClusterTracker {
  readonly onPositions = new Listeners<void>();
  /** "" = not known yet. */
  id: string;
  /** No read may show an older state as current (P4). */
  seenRevision: number;
  /** The highest that a node has reported. One that lags behind supports it too. */
  seenStateVersion = 0;
  /** The node in use, or the last one; 0 = none yet. */
  nodeId = 0;
  /** The servers' clock minus this device's. */
  clockOffsetMs = 0;
  view: ClusterView | undefined;
  /** The origin that leads to any node; "" = there is none. */
  publicUrl = "";
  /** How far each member's disk has come. */
  positions: readonly NodePosition[] = [];
  readonly #needs: Needs;
  readonly #options: Options;
  #viewAtMs = 0;
  #noQuorumSinceMs: number | undefined;
  readonly #quorumAlarm: Alarm;
  readonly #leaderAlarm: Alarm;

  constructor(needs: Needs, options: Options) {
    this.#needs = needs;
    this.#options = options;
    this.id = options.clusterId ?? "";
    this.seenRevision = options.seenRevision ?? 0;
    this.#quorumAlarm = new Alarm(needs.clock);
    this.#leaderAlarm = new Alarm(needs.clock);
  }

  /** Nodes report only changes, so the time since the report is added. */
  get staleMs(): number {
    if (this.view === undefined || this.view.hasQuorum) return 0;
    return this.view.staleMs + this.#needs.clock.monotonicMs() - this.#viewAtMs;
  }

  /** What is left of `quorumPatienceMs`. Undefined if it is not set, or there is a quorum. */
  get patienceMs(): number | undefined {
    const { quorumPatienceMs } = this.#options;
    if (quorumPatienceMs === undefined || this.#noQuorumSinceMs === undefined) return undefined;
    const waitedMs = this.#needs.clock.monotonicMs() - this.#noQuorumSinceMs;
    return Math.max(0, quorumPatienceMs - waitedMs);
  }

  /** Nodes refuse request ids that are a day off (P2). A small offset may be the node's fault. */
  requestTimeMs(): number {
    const isTrusted = Math.abs(this.clockOffsetMs) < CLOCK_TRUSTED_MS;
    return this.#needs.clock.wallMs() + (isTrusted ? 0 : this.clockOffsetMs);
  }

  observe(revision: number): void {
    if (revision > this.seenRevision) this.seenRevision = revision;
  }

  welcomed({ nodeId, serverTimeMs, cluster, publicUrl = "" }: Welcome): void {
    this.publicUrl = publicUrl;
    this.nodeId = nodeId;
    this.learnTime(serverTimeMs, cluster);
    if (cluster !== undefined) this.#useId(cluster.clusterId);
  }

  /** An isolated node can't tell that its clock is wrong, so it is ignored. */
  learnTime(serverTimeMs: number, view: ClusterView | undefined): void {
    if (view?.hasQuorum !== false) this.clockOffsetMs = serverTimeMs - this.#needs.clock.wallMs();
  }

  learnPositions(positions: readonly NodePosition[]): void {
    this.positions = positions;
    this.onPositions.emit();
  }

  update(view: ClusterView): void {
    const { clock, connection, hedging } = this.#needs;
    this.view = view;
    this.#viewAtMs = clock.monotonicMs();
    this.#useId(view.clusterId);
    this.seenStateVersion = Math.max(this.seenStateVersion, view.stateVersion ?? 0);
    this.#needs.changed();
    if (view.hasQuorum) {
      this.#noQuorumSinceMs = undefined;
      this.#quorumAlarm.cancel();
      hedging.unseek("quorum");
      this.#needs.onQuorum();
    } else {
      this.#noQuorumSinceMs ??= this.#viewAtMs;
      this.#quorumAlarm.setIfIdle(connection.distance.stretch(TIMING.quorumGraceMs), () => {
        hedging.seek("quorum", ({ cluster }) => cluster?.hasQuorum === true);
      });
    }
    if (this.#options.preferLeader) this.#follow(view.leaderId);
  }

  offline(): void {
    this.#quorumAlarm.cancel();
    this.#noQuorumSinceMs ??= this.#needs.clock.monotonicMs();
  }

  close(): void {
    this.#quorumAlarm.cancel();
    this.#leaderAlarm.cancel();
  }

  #useId(id: string): void {
    if (id === "" || id === this.id) return;
    // Revisions of another cluster mean nothing in this one.
    if (this.id !== "") {
      this.seenRevision = 0;
      this.seenStateVersion = 0;
      this.positions = [];
    }
    this.id = id;
    this.#needs.onNewCluster();
  }

  #follow(leaderId: number): void {
    const { hedging, random } = this.#needs;
    const seek = () => hedging.seek("leader", (welcome) => welcome.nodeId === leaderId);
    this.#leaderAlarm.cancel();
    if (leaderId === 0 || leaderId === this.nodeId) hedging.unseek("leader");
    else this.#leaderAlarm.set(random.int(FOLLOW_LEADER_MS_MAX), seek);
  }
}
