// What a node last said of the cluster, and where a client goes for it: away from nodes that reach no majority (P6), and to the leader's, if it prefers that.
import type { ClusterView } from "@parley/protocol";
import type { Goal } from "./hedging.ts";
import type { Clock, Random, Timer } from "./ports.ts";
import { TIMING } from "./timing.ts";

/** A client that wants the leader moves there after up to this, so that not all move at once. */
const FOLLOW_LEADER_MS_MAX = 1_000;

export interface ClusterTrackerOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly preferLeader: boolean;
  readonly seek: (goal: Goal) => void;
  readonly unseek: (kind: Goal["kind"]) => void;
  /** The node in use reaches a majority. */
  readonly onQuorum: () => void;
}

export class ClusterTracker {
  readonly #options: ClusterTrackerOptions;
  #view: ClusterView | undefined;
  /** When it came; the age in it has grown since. */
  #viewAtMs = 0;
  /** Since when no node with a majority serves this client (monotonic); undefined = one does. */
  #noQuorumSinceMs: number | undefined;
  #quorumTimer: Timer | undefined;
  #leaderTimer: Timer | undefined;

  constructor(options: ClusterTrackerOptions) {
    this.#options = options;
  }

  /** Undefined = no node has said anything yet. */
  get view(): ClusterView | undefined {
    return this.#view;
  }

  /** Age of the node's data when it reaches no majority. It tells of a change only, so its last word grows old with its data. */
  get staleMs(): number {
    if (this.#view === undefined || this.#view.hasQuorum) return 0;
    return this.#view.staleMs + this.#options.clock.monotonicMs() - this.#viewAtMs;
  }

  /** How long no node with a majority has served this client; undefined = one does. */
  get noQuorumMs(): number | undefined {
    if (this.#noQuorumSinceMs === undefined) return undefined;
    return this.#options.clock.monotonicMs() - this.#noQuorumSinceMs;
  }

  /** Nothing is heard of a cluster from now on, or not yet. */
  offline(): void {
    this.#quorumTimer?.cancel();
    this.#quorumTimer = undefined;
    this.#noQuorumSinceMs ??= this.#options.clock.monotonicMs();
  }

  stop(): void {
    this.#quorumTimer?.cancel();
    this.#leaderTimer?.cancel();
  }

  hear(view: ClusterView): void {
    this.#view = view;
    this.#viewAtMs = this.#options.clock.monotonicMs();
  }

  /** Goes where the last view leads. `nodeId`: the node in use. */
  follow(nodeId: number): void {
    const view = this.#view;
    if (view === undefined) return;
    if (view.hasQuorum) {
      this.#noQuorumSinceMs = undefined;
      this.#quorumTimer?.cancel();
      this.#quorumTimer = undefined;
      this.#options.unseek("quorum");
      this.#options.onQuorum();
    } else this.#seekQuorum();
    if (this.#options.preferLeader) this.#seekLeader(view.leaderId, nodeId);
  }

  #seekQuorum(): void {
    const { clock, seek } = this.#options;
    this.#noQuorumSinceMs ??= clock.monotonicMs();
    this.#quorumTimer ??= clock.after(TIMING.quorumGraceMs, () => {
      this.#quorumTimer = undefined;
      seek({ kind: "quorum", accepts: (welcome) => welcome.cluster?.hasQuorum === true });
    });
  }

  #seekLeader(leaderId: number, nodeId: number): void {
    const { clock, random, seek, unseek } = this.#options;
    this.#leaderTimer?.cancel();
    this.#leaderTimer = undefined;
    if (leaderId === 0 || leaderId === nodeId) {
      unseek("leader");
      return;
    }
    this.#leaderTimer = clock.after(random.int(FOLLOW_LEADER_MS_MAX), () => {
      this.#leaderTimer = undefined;
      seek({ kind: "leader", accepts: (welcome) => welcome.nodeId === leaderId });
    });
  }
}
