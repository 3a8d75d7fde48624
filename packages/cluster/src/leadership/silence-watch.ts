// Tells a machine that is gone from a process that is busy. Both are silent, but the machine of a
// busy process still accepts connections. Only a busy leader gets the full election timeout (P7).

import type { RawNode } from "@parley/raft";
import type { ClusterTuning } from "../config.ts";
import { electionMsOf, lookMsOf } from "../config.ts";
import { voterIds } from "../membership/membership.ts";
import type { PeerLiveness } from "../peers/peer-liveness.ts";
import type { PeerMesh } from "../peers/peer-mesh.ts";
import type { Attempt } from "../ports.ts";
import type { Leadership } from "./leadership.ts";

/** Looks without a frame before a knock, and as many again without an answer to it. */
const LOOKS_MIN = 3;
/** A slow network has a long election timeout. There, each wait takes this share of it. */
const ELECTION_SHARE = 1 / 8;

interface Knock {
  readonly attempt: Attempt;
  isAnswered: boolean;
  looks: number;
}

interface Needs {
  readonly tuning: ClusterTuning;
  readonly raft: Pick<RawNode, "id" | "lead" | "status">;
  readonly mesh: Pick<PeerMesh, "knock">;
  readonly liveness: Pick<PeerLiveness, "quorumAgeMs" | "lastContactMs">;
  readonly leadership: Pick<Leadership, "cutOff">;
  readonly isLeader: boolean;
}

export class SilenceWatch {
  readonly #node: Needs;
  /** Counted, not timed: a process that was stalled reads its input before it looks again. */
  readonly #looksMax: number;
  readonly #knocks = new Map<number, Knock>();

  constructor(node: Needs) {
    this.#node = node;
    const looks = (electionMsOf(node.tuning) * ELECTION_SHARE) / lookMsOf(node.tuning);
    this.#looksMax = Math.max(LOOKS_MIN, Math.ceil(looks));
  }

  look(): void {
    const suspects = this.#suspects();
    for (const raftId of this.#knocks.keys()) if (!suspects.includes(raftId)) this.#forget(raftId);
    const gone = suspects.filter((raftId) => this.#isGone(raftId));
    if (gone.length > 0 && gone.length === suspects.length) this.#node.leadership.cutOff();
  }

  close(): void {
    for (const raftId of this.#knocks.keys()) this.#forget(raftId);
  }

  /** The silent peers without whom there is no quorum. */
  #suspects(): readonly number[] {
    const { raft, liveness, tuning, isLeader } = this.#node;
    const silentMs = this.#looksMax * lookMsOf(tuning);
    if (raft.lead === 0 || liveness.quorumAgeMs < silentMs) return [];
    if (!isLeader) return [raft.lead];
    const voters = voterIds(raft.status().config);
    return voters.filter((id) => id !== raft.id && liveness.lastContactMs(id) >= silentMs);
  }

  #isGone(raftId: number): boolean {
    const knock = this.#knocks.get(raftId) ?? this.#knock(raftId);
    knock.looks += 1;
    if (knock.looks <= this.#looksMax) return false;
    // The answer is old by now, so the next look knocks again.
    if (knock.isAnswered) this.#forget(raftId);
    return !knock.isAnswered;
  }

  #knock(raftId: number): Knock {
    const attempt = this.#node.mesh.knock(raftId, () => {
      knock.isAnswered = true;
    });
    const knock: Knock = { attempt, isAnswered: false, looks: 0 };
    this.#knocks.set(raftId, knock);
    return knock;
  }

  #forget(raftId: number): void {
    this.#knocks.get(raftId)?.attempt.close();
    this.#knocks.delete(raftId);
  }
}
