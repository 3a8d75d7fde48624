// The latest view of the cluster. It steers the client away from nodes without a quorum (P6), and
// to the leader if the client prefers it.
import type { ClusterView } from "@parley/protocol";
import { Part } from "../session/part.ts";
import { TIMING } from "../timing.ts";
import { Alarm } from "../waiting.ts";

/** Spreads out the clients' moves to a new leader. */
const FOLLOW_LEADER_MS_MAX = 1_000;

export class ClusterTracker extends Part {
  view: ClusterView | undefined;
  #viewAtMs = 0;
  #noQuorumSinceMs: number | undefined;
  readonly #quorumAlarm = new Alarm(this.clock);
  readonly #leaderAlarm = new Alarm(this.clock);

  /** Nodes report only changes, so the time since the report is added. */
  get staleMs(): number {
    if (this.view === undefined || this.view.hasQuorum) return 0;
    return this.view.staleMs + this.clock.monotonicMs() - this.#viewAtMs;
  }

  /** What is left of `quorumPatienceMs`. Undefined if it is not set, or there is a quorum. */
  get patienceMs(): number | undefined {
    const { quorumPatienceMs } = this.session.options;
    if (quorumPatienceMs === undefined || this.#noQuorumSinceMs === undefined) return undefined;
    return Math.max(0, quorumPatienceMs - (this.clock.monotonicMs() - this.#noQuorumSinceMs));
  }

  offline(): void {
    this.#quorumAlarm.cancel();
    this.#noQuorumSinceMs ??= this.clock.monotonicMs();
  }

  close(): void {
    this.#quorumAlarm.cancel();
    this.#leaderAlarm.cancel();
  }

  update(view: ClusterView): void {
    const { session } = this;
    this.view = view;
    this.#viewAtMs = this.clock.monotonicMs();
    session.useCluster(view.clusterId);
    session.changed();
    if (view.hasQuorum) {
      this.#noQuorumSinceMs = undefined;
      this.#quorumAlarm.cancel();
      session.hedging.unseek("quorum");
      session.calls.quorumBack();
      session.subscribing.quorumBack();
    } else {
      this.#noQuorumSinceMs ??= this.#viewAtMs;
      this.#quorumAlarm.setIfIdle(TIMING.quorumGraceMs, () => {
        session.hedging.seek("quorum", ({ cluster }) => cluster?.hasQuorum === true);
      });
    }
    if (session.options.preferLeader) this.#follow(view.leaderId);
  }

  #follow(leaderId: number): void {
    const { hedging, random, nodeId } = this.session;
    const seek = () => hedging.seek("leader", (welcome) => welcome.nodeId === leaderId);
    this.#leaderAlarm.cancel();
    if (leaderId === 0 || leaderId === nodeId) hedging.unseek("leader");
    else this.#leaderAlarm.set(random.int(FOLLOW_LEADER_MS_MAX), seek);
  }
}
