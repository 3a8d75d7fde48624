// Election priority. Whoever wins an election leads, and transfers leadership once a preferred
// server has been caught up for a while. A server whose clock is off ranks below all others.

import type { RawNode } from "@parley/raft";
import type { Members } from "../membership/members.ts";
import { isVoter } from "../membership/membership.ts";
import type { PeerLiveness } from "../peers/peer-liveness.ts";
import type { ClusterClock } from "../time/cluster-clock.ts";
import { Interval, Streaks } from "../time/timers.ts";
import type { Leadership } from "./leadership.ts";

const STEADY_MS = 3_000;
/** What the preferred server, and a majority, may lack. A transfer waits for these entries. */
const CLOSE_ENTRIES = 256;

interface Needs {
  readonly time: ClusterClock;
  readonly raft: Pick<RawNode, "id" | "term" | "status" | "hasCommittedInTerm">;
  readonly members: Pick<Members, "membership" | "isWitness">;
  readonly liveness: Pick<PeerLiveness, "isLive" | "reportOf">;
  readonly leadership: Pick<Leadership, "handOver">;
}

export class PreferredLeader {
  readonly #node: Needs;
  /** Writes wait during a transfer, so a failed one is not repeated soon. */
  readonly #attempts = new Interval(15_000);
  #fit = new Streaks();
  #term = 0;

  constructor(node: Needs) {
    this.#node = node;
  }

  /** On the leader, with its own priority. */
  tick(priority: number): void {
    const { raft, time, leadership } = this.#node;
    // A server that was fit in an earlier term may just have handed over because it is stopping.
    if (raft.term !== this.#term) this.#fit = new Streaks();
    this.#term = raft.term;
    const isClockOff = time.differs(raft.id);
    const [best] = this.#fit.lasting(this.#fitter(isClockOff ? -1 : priority), STEADY_MS, time);
    if (best === undefined || !this.#attempts.isDue(time)) return;
    const why = isClockOff ? "this server's clock is off" : "another server is preferred";
    leadership.handOver(why, best);
  }

  /** Voters above this priority that could lead now, the most preferred first. */
  #fitter(priority: number): readonly number[] {
    const { raft, members, liveness, time } = this.#node;
    const { progress, commit, lastIndex } = raft.status();
    // While writes wait for a majority, a transfer would only make them wait longer.
    if (!raft.hasCommittedInTerm || lastIndex - commit > CLOSE_ENTRIES) return [];
    const priorityOf = (raftId: number) => liveness.reportOf(raftId)?.priority ?? 0;
    return [...progress]
      .filter(([id, { match }]) => priorityOf(id) > priority && commit - match <= CLOSE_ENTRIES)
      .map(([id]) => id)
      .filter((id) => id !== raft.id && isVoter(members.membership, id) && !members.isWitness(id))
      .filter((id) => liveness.isLive(id) && !time.differs(id) && this.#hearsAll(id))
      .sort((a, b) => priorityOf(b) - priorityOf(a));
  }

  /** A leader that does not hear every voter that this node hears would cut some of them off. */
  #hearsAll(raftId: number): boolean {
    const { members, liveness } = this.#node;
    const heard = liveness.reportOf(raftId)?.heardRaftIds ?? [];
    if (heard.length === 0) return true;
    return members.membership.voters.every((id) => heard.includes(id) || !liveness.isLive(id));
  }
}
