// Tells a machine that is gone from a process that is busy: both say nothing. But a machine takes connections for a busy process, too.
// So a busy leader has its whole election timeout, and one that is cut off, or has lost its power, is replaced long before that (P7).
import type { PeerLiveness } from "./peers/peer-liveness.ts";
import type { PeerMesh } from "./peers/peer-mesh.ts";
import type { Attempt } from "./ports.ts";
import type { Driver } from "./replication/driver.ts";

/** Looks without a word, and as many without an answer, at the least. */
const LOOKS_MIN = 3;
/** On a slow network, where the election timeout is long, it takes as long as this part of it. */
const ELECTION_SHARE = 1 / 8;

interface Knock {
  readonly attempt: Attempt;
  isAnswered: boolean;
  looks: number;
}

export class SilenceWatch {
  readonly #driver: Driver;
  readonly #liveness: PeerLiveness;
  readonly #mesh: PeerMesh;
  readonly #onGone: () => void;
  /** Counted, not timed: whatever holds this process up, it has read what came before it looks again. */
  readonly #looksMax: number;
  readonly #silentMs: number;
  readonly #knocks = new Map<number, Knock>();

  /** `onGone`: the leader's machine is out of reach, or for a leader those of a majority. */
  constructor(
    driver: Driver,
    liveness: PeerLiveness,
    mesh: PeerMesh,
    times: { readonly lookMs: number; readonly electionMs: number },
    onGone: () => void,
  ) {
    this.#driver = driver;
    this.#liveness = liveness;
    this.#mesh = mesh;
    this.#onGone = onGone;
    const { lookMs, electionMs } = times;
    this.#looksMax = Math.max(LOOKS_MIN, Math.ceil((electionMs * ELECTION_SHARE) / lookMs));
    this.#silentMs = this.#looksMax * lookMs;
  }

  /** To be called every `lookMs`. */
  look(): void {
    const suspects = this.#suspects();
    for (const raftId of this.#knocks.keys()) if (!suspects.includes(raftId)) this.#forget(raftId);
    const gone = suspects.filter((raftId) => this.#isGone(raftId));
    if (gone.length > 0 && gone.length === suspects.length) this.#onGone();
  }

  close(): void {
    for (const raftId of this.#knocks.keys()) this.#forget(raftId);
  }

  /** The silent ones without whom there is no quorum. */
  #suspects(): readonly number[] {
    const { raft } = this.#driver;
    if (raft.lead === 0 || this.#liveness.quorumAgeMs < this.#silentMs) return [];
    if (raft.state !== "StateLeader") return [raft.lead];
    const { voters, votersOutgoing } = raft.status().config;
    return [...new Set([...voters, ...votersOutgoing])].filter(
      (raftId) => raftId !== raft.id && this.#liveness.lastContactMs(raftId) >= this.#silentMs,
    );
  }

  #isGone(raftId: number): boolean {
    const knock = this.#knocks.get(raftId) ?? this.#knock(raftId);
    knock.looks += 1;
    if (knock.looks <= this.#looksMax) return false;
    // That was a while ago: it is asked again.
    if (knock.isAnswered) this.#forget(raftId);
    return !knock.isAnswered;
  }

  #knock(raftId: number): Knock {
    const attempt = this.#mesh.knock(raftId, () => {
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
