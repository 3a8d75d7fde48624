// Who leads next: what the survivors do when the leader's process is gone (P7), and how a leader that
// should not go on hands over (thesis 3.10).
import type { NodeTuning } from "./config.ts";
import type { Members } from "./membership/members.ts";
import { isVoter } from "./membership/membership.ts";
import type { PeerLiveness } from "./peers/peer-liveness.ts";
import type { Clock, Logger, Random, Timer } from "./ports.ts";
import type { Driver } from "./replication/driver.ts";

/** After a death notice, an election that came to nothing is tried again this soon, so many times. */
const CAMPAIGN_AGAIN_MS = 120;
const CAMPAIGNS_MAX = 5;

export class LeadershipTransfer {
  readonly #tuning: NodeTuning;
  readonly #members: Members;
  readonly #driver: Driver;
  readonly #liveness: PeerLiveness;
  readonly #ports: { readonly clock: Clock; readonly random: Random; readonly logger: Logger };
  #campaign: Timer | undefined;

  constructor(
    tuning: NodeTuning,
    members: Members,
    driver: Driver,
    liveness: PeerLiveness,
    ports: { readonly clock: Clock; readonly random: Random; readonly logger: Logger },
  ) {
    this.#tuning = tuning;
    this.#members = members;
    this.#driver = driver;
    this.#liveness = liveness;
    this.#ports = ports;
  }

  /** The death notice (P7): nothing listens at the peer's address any more. */
  peerDead(peerId: number): void {
    if (this.#driver.raft.lead === peerId) this.#replaceLeader("the leader's process is gone");
  }

  /** The machines that a leader or its follower needs are out of reach. */
  cutOff(): void {
    const { raft } = this.#driver;
    if (raft.state !== "StateLeader") {
      this.#replaceLeader("the leader's machine does not answer");
      return;
    }
    this.#ports.logger.info({}, "leading no more: the machines of a majority do not answer");
    this.#driver.guard(() => raft.stepDown());
    this.#driver.schedulePump();
  }

  /** There is no point in waiting for the election timeout. Safe even when wrong: pre-vote and the term decide. */
  #replaceLeader(why: string): void {
    const { raft, isStopped } = this.#driver;
    if (isStopped) return;
    const { lead } = raft;
    this.#ports.logger.info({ leader: this.#members.nodeIdOf(lead) }, why);
    this.#driver.guard(() => raft.forgetLeader());
    this.#driver.schedulePump();
    this.#campaignInTurn(lead, 0);
  }

  /** Unless a leader is heard of in a moment, those who can be reached may be enough to elect one: that is tried once, without waiting. */
  peerUp(): void {
    if (this.#driver.raft.lead !== 0 || this.#campaign !== undefined) return;
    this.#campaignInTurn(0, CAMPAIGNS_MAX - 1);
  }

  /**
   * Voters without a leader campaign one after the other, by id, so that they do not split the vote; who was
   * refused (the others may not have noticed yet) tries again soon, because a pre-campaign disturbs nobody.
   */
  #campaignInTurn(deadId: number, attempt: number): void {
    const { clock, random } = this.#ports;
    const { membership, raftId } = this.#members;
    if (!isVoter(membership, raftId)) return;
    const { voters } = membership;
    // Witnesses last: they lead only when no data node can.
    const isSooner = (voter: number) => {
      const [its, own] = [this.#members.isWitness(voter), this.#members.isWitness(raftId)];
      return its === own ? voter < raftId : own;
    };
    const before = voters.filter(
      (voter) => isSooner(voter) && voter !== deadId && this.#liveness.isLive(voter),
    );
    const turnMs = this.#tuning.deathNoticeDelayMsMax / Math.max(1, voters.length - 2);
    const pauseMs = attempt === 0 ? 0 : CAMPAIGN_AGAIN_MS + random.int(Math.ceil(turnMs) + 1);
    const { term } = this.#driver.raft;
    this.#campaign?.cancel();
    this.#campaign = clock.after(before.length * turnMs + pauseMs, () => {
      this.#campaign = undefined;
      const { raft, isStopped } = this.#driver;
      if (isStopped || raft.lead !== 0 || attempt >= CAMPAIGNS_MAX) return;
      // Somebody else's election is under way: another one would only disturb it.
      if (raft.term === term || raft.state !== "StateFollower")
        this.#driver.guard(() => raft.campaign());
      this.#driver.schedulePump();
      this.#campaignInTurn(deadId, attempt + 1);
    });
  }

  /**
   * Begins to transfer leadership to `to`, by default the live voter that has the most, no witness if that can be. False: this node doesn't lead, or
   * there is nobody to lead in its place. Nothing happens while a transfer is under way.
   */
  handOver(why: string, to = this.#transferee()): boolean {
    const { raft } = this.#driver;
    if (raft.state !== "StateLeader") return false;
    if (raft.status().leadTransferee !== 0) return true;
    if (to === undefined) return false;
    this.#ports.logger.info({ to: this.#members.nodeIdOf(to) }, `handing leadership over: ${why}`);
    this.#driver.guard(() => raft.transferLeader(to));
    this.#driver.schedulePump();
    return true;
  }

  #transferee(): number | undefined {
    let best:
      | { readonly id: number; readonly match: number; readonly isWitness: boolean }
      | undefined;
    const { voters } = this.#members.membership;
    for (const [id, { match }] of this.#driver.raft.status().progress) {
      // Not one that a change under way takes the vote from.
      if (id === this.#members.raftId || !voters.includes(id) || !this.#liveness.isLive(id))
        continue;
      const isWitness = this.#members.isWitness(id);
      const isBetter =
        best === undefined || (best.isWitness === isWitness ? match > best.match : best.isWitness);
      if (isBetter) best = { id, match, isWitness };
    }
    return best?.id;
  }
}
