// Finds the pairs of members that both run, but have no working link (P16). A closed port or a
// changed address looks like that: the member still calls the others, so it is never silent.
import type { Members } from "../membership/members.ts";
import type { PeerLiveness } from "../peers/peer-liveness.ts";
import type { MonotonicClock } from "../ports.ts";

/** Longer than peers take to dial a member that has restarted. */
const REDIAL_MS = 1_500;

interface Needs {
  readonly clock: MonotonicClock;
  readonly members: Pick<Members, "raftId" | "servers">;
  readonly liveness: Pick<PeerLiveness, "freshMs" | "isLive" | "reportOf">;
  reaches(raftId: number): boolean;
}

const keyOf = (one: number, other: number) => `${Math.min(one, other)} ${Math.max(one, other)}`;

export class BrokenLinks {
  readonly #node: Needs;
  #sinceMs = new Map<string, number>();
  #lookedMs = 0;

  constructor(node: Needs) {
    this.#node = node;
  }

  look(): void {
    const { members, liveness, clock } = this.#node;
    const all = members.servers().map(({ raftId }) => raftId);
    const live = all.filter((raftId) => liveness.isLive(raftId));
    const reachedBy = new Map([[members.raftId, all.filter((one) => this.#node.reaches(one))]]);
    for (const raftId of live) {
      const report = liveness.reportOf(raftId);
      // A member that is catching up may not know all the others yet.
      if (report?.ready) reachedBy.set(raftId, report.heardRaftIds);
    }
    const running = [...new Set([live, ...reachedBy.values()].flat())];
    const broken = [...reachedBy].flatMap(([raftId, reached]) =>
      running.filter((other) => !reached.includes(other)).map((other) => keyOf(raftId, other)),
    );
    this.#lookedMs = clock.monotonicMs();
    this.#sinceMs = new Map(broken.map((key) => [key, this.#sinceMs.get(key) ?? this.#lookedMs]));
  }

  /** For how long the link between two members has been broken; 0 = it is not. */
  brokenMs(raftId: number, otherRaftId: number): number {
    const sinceMs = this.#sinceMs.get(keyOf(raftId, otherRaftId)) ?? this.#lookedMs;
    const lastedMs = Math.round(this.#lookedMs - sinceMs);
    // A killed member still counts as running for `freshMs`.
    return lastedMs > this.#node.liveness.freshMs + REDIAL_MS ? lastedMs : 0;
  }

  nodeIdsFor(raftId: number): number[] {
    const servers = this.#node.members.servers();
    return servers.flatMap((other) =>
      this.brokenMs(raftId, other.raftId) > 0 ? other.nodeId : [],
    );
  }
}
