// Election priority: an operator prefers some servers as leaders. Whoever wins an election leads; once a server that is preferred has
// been caught up for a while, leadership goes to it by a transfer (thesis 3.10), which clients see as a moment's delay at most.
// A server whose clock is off is preferred to none.
import type { ClusterClock } from "./cluster-clock.ts";
import type { LeadershipTransfer } from "./leadership-transfer.ts";
import type { Members } from "./membership/members.ts";
import { isVoter } from "./membership/membership.ts";
import type { PeerLiveness } from "./peers/peer-liveness.ts";
import type { Driver } from "./replication/driver.ts";

/** How long a preferred server must have been there, and close behind. */
const STEADY_MS = 3_000;
/** Entries that it, and a majority, may lack then; a transfer waits for them. */
const CLOSE_ENTRIES = 256;
/** A transfer that came to nothing is not tried again sooner; sends wait while one is under way. */
const AGAIN_MS = 15_000;

type Clocks = Pick<ClusterClock, "monotonicMs" | "differs">;

export class PreferredLeader {
  readonly #members: Members;
  readonly #driver: Driver;
  readonly #liveness: PeerLiveness;
  readonly #leadershipTransfer: LeadershipTransfer;
  readonly #clock: Clocks;
  /** Since when each preferred server has been fit to lead, by raft id, as seen in this term. */
  readonly #fitSinceMs = new Map<number, number>();
  #term = 0;
  #triedMs = Number.NEGATIVE_INFINITY;

  constructor(
    members: Members,
    driver: Driver,
    liveness: PeerLiveness,
    leadershipTransfer: LeadershipTransfer,
    clock: Clocks,
  ) {
    this.#members = members;
    this.#driver = driver;
    this.#liveness = liveness;
    this.#leadershipTransfer = leadershipTransfer;
    this.#clock = clock;
  }

  /** To be called now and then while this node leads, with its own priority. */
  tick(priority: number): void {
    const now = this.#clock.monotonicMs();
    const { term } = this.#driver.raft;
    // Who was fit when this node led before may have handed leadership over just now, because it stops.
    if (term !== this.#term) this.#fitSinceMs.clear();
    this.#term = term;
    const isClockOff = this.#clock.differs(this.#members.raftId);
    const fit = this.#fitter(isClockOff ? -1 : priority);
    for (const raftId of this.#fitSinceMs.keys()) {
      if (!fit.includes(raftId)) this.#fitSinceMs.delete(raftId);
    }
    for (const raftId of fit) {
      const since = this.#fitSinceMs.get(raftId) ?? now;
      this.#fitSinceMs.set(raftId, since);
      if (now - since < STEADY_MS || now - this.#triedMs < AGAIN_MS) continue;
      this.#triedMs = now;
      const why = isClockOff ? "this server's clock is off" : "another server is preferred";
      this.#leadershipTransfer.handOver(why, raftId);
      return;
    }
  }

  /** Voters that are preferred to this one and could lead now, the most preferred first. */
  #fitter(priority: number): readonly number[] {
    const { raft } = this.#driver;
    const { progress, commit, lastIndex } = raft.status();
    // While writes wait for a majority, a change would only make them wait longer.
    if (!raft.hasCommittedInTerm || lastIndex - commit > CLOSE_ENTRIES) return [];
    const { membership, raftId: own } = this.#members;
    const priorityOf = (raftId: number) => this.#liveness.reportOf(raftId)?.priority ?? 0;
    const fit = [...progress].filter(
      ([raftId, { match }]) =>
        raftId !== own &&
        isVoter(membership, raftId) &&
        !this.#members.isWitness(raftId) &&
        !this.#clock.differs(raftId) &&
        this.#hearsAll(raftId) &&
        this.#liveness.isLive(raftId) &&
        commit - match <= CLOSE_ENTRIES &&
        priorityOf(raftId) > priority,
    );
    return fit.map(([raftId]) => raftId).sort((a, b) => priorityOf(b) - priorityOf(a));
  }

  /** Whether a server hears every voter that this node hears: where a partition lies between them, its lead would cut some off. */
  #hearsAll(raftId: number): boolean {
    const heard = this.#liveness.reportOf(raftId)?.heardRaftIds ?? [];
    if (heard.length === 0) return true;
    const { voters } = this.#members.membership;
    return voters.every((voter) => heard.includes(voter) || !this.#liveness.isLive(voter));
  }
}
