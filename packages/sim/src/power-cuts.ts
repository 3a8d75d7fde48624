// Which voters may still withhold their vote after a power cut (P9). While the majority depends on
// one of them, the cluster owes no leader (P7). This follows from the disks and the network alone,
// so a node that waits for longer than it may has no excuse.
import type { LogPosition } from "@parley/cluster";
import { isBefore } from "@parley/cluster/positions";

/** The wait for absent voters. It doubles if the longest log that was seen can't be elected. */
const WAIT_US = 5_000_000;

export interface RunningVoter {
  /** Another one after each start. */
  readonly process: object;
  readonly raftId: number;
  /** Its disk says that it may have lost its last writes. */
  readonly isInDoubt: boolean;
  /** It waits for a snapshot of the chat. Its peers know its log, but it can't be elected. */
  readonly isRecovering: boolean;
  readonly end: LogPosition;
}

interface Wait {
  sinceUs: number;
  /** The voters that this process has reached, itself included. */
  readonly met: Set<number>;
  /** Of their logs, as each was when it was first reached. */
  longest: LogPosition;
}

export class PowerCuts {
  readonly #waits = new WeakMap<object, Wait>();

  /** To be called often. `size` counts all voters, also those that are down. */
  withholding<Voter extends RunningVoter>(
    running: readonly Voter[],
    size: number,
    reaches: (one: Voter, other: Voter) => boolean,
    nowUs: number,
  ): Voter[] {
    const unproven = running
      .filter(({ isInDoubt, isRecovering }) => isInDoubt && !isRecovering)
      .map((voter) => {
        const heard = running.filter((other) => reaches(voter, other));
        const reached = heard.filter(({ isRecovering }) => !isRecovering);
        return { voter, reached, ...this.#waitOf(voter, heard, size, nowUs) };
      })
      .filter(({ reached, met, longest }) => {
        const isVouchedFor = reached.filter((one) => !one.isInDoubt).length > (size - 1) / 2;
        const hasHeardAll = met.size >= size && reached.some((one) => !isBefore(one.end, longest));
        return !isVouchedFor && !hasHeardAll;
      });
    const mayCampaign = (one: Voter) =>
      !unproven.some(({ voter, sinceUs }) => voter === one && nowUs - sinceUs < WAIT_US);
    return unproven
      .filter(({ reached, sinceUs, longest }) => {
        const canLongestWin = reached.some(
          (one) => !isBefore(one.end, longest) && mayCampaign(one),
        );
        return nowUs - sinceUs < (canLongestWin ? 1 : 2) * WAIT_US;
      })
      .map(({ voter }) => voter);
  }

  /** A wait begins anew while no election is possible, and when a longer log turns up. */
  #waitOf(
    voter: RunningVoter,
    reached: readonly RunningVoter[],
    size: number,
    nowUs: number,
  ): Wait {
    const wait = this.#waits.get(voter.process) ?? {
      sinceUs: nowUs,
      met: new Set(),
      longest: voter.end,
    };
    this.#waits.set(voter.process, wait);
    if (reached.length <= size / 2) wait.sinceUs = nowUs;
    for (const { raftId, end } of reached) {
      if (!wait.met.has(raftId) && isBefore(wait.longest, end)) {
        wait.longest = end;
        wait.sinceUs = nowUs;
      }
      wait.met.add(raftId);
    }
    return wait;
  }
}
