// Repairs damaged logs without a leader, since the damage may be what prevents an election (P9).
// Each server tells the others its "claim": the most that it may have acknowledged. If its log's
// end is lost, that is all up to `openTerm`. A claim rules out only entries of terms before its
// `storedTerm`, since the server may still accept later ones. Each fills its log toward the most
// up-to-date claim, from peers or from its "salvage", the entries still readable after the damage.
// Whole logs do so too: a server with a newer state may not need the lost entries, and can lead.
// That claim may be stale, so replaced entries are kept as "spares": a source, but never a target.
import { type LogClaim, type LogReach, PeerFrameFields, type RaftMessage } from "@parley/protocol";
import { type Entry, entrySize, makeMessage, type RawNode } from "@parley/raft";
import { type ClusterTuning, electionMsOf } from "../config.ts";
import type { Members } from "../membership/members.ts";
import { isChangeUnderWay, isVoter } from "../membership/membership.ts";
import type { PeerMesh } from "../peers/peer-mesh.ts";
import { encodeMessage, messageFromWire } from "../peers/raft-messages.ts";
import type { ClusterPorts, Doubt, Logger, LogPosition } from "../ports.ts";
import { compare, endOf, holds, newestOf } from "../positions.ts";
import type { Driver } from "../replication/driver.ts";
import type { LogCache } from "../replication/log-cache.ts";
import { type Missing, missingEntriesIn, TermStarts } from "../term-starts.ts";
import { type Claim, mayLackCommitted } from "./claims.ts";

const ANSWER_BYTES_MAX = 256 * 1024;
/** A claim lists at most this many terms, the newest ones (P11). */
const STARTS_MAX = 256;
/** How long a node helps after a damaged peer's claim. Such a peer repeats its claim more often. */
const TAKES_PART_MS = 1_000;

export interface RepairNeeds {
  readonly tuning: ClusterTuning;
  readonly logger: Logger;
  readonly ports: Pick<ClusterPorts, "logStore">;
  readonly cache: LogCache;
  readonly members: Pick<Members, "raftId" | "membership" | "asOf" | "isWitness">;
  readonly mesh: Pick<PeerMesh, "isUp" | "to">;
}

export class LogRepair {
  readonly #node: RepairNeeds;
  readonly #driver: Driver;
  /** This node's doubt, for as long as its log lacks something that it may have had. */
  readonly #damage: () => Doubt | undefined;
  readonly #salvage: readonly (readonly Entry[])[];
  /** What each peer last said with a claim. Claims are promises, so they never expire. */
  readonly #peerClaims = new Map<number, LogReach & { readonly claim: LogClaim }>();
  #sinceDamageHeardMs = Number.POSITIVE_INFINITY;
  #withoutLeaderMs = 0;
  /** The highest index that was replaced. The store lists a spare only once it is written. */
  #replacedIndex = 0;

  constructor(
    node: RepairNeeds,
    driver: Driver,
    damage: () => Doubt | undefined,
    salvage: readonly (readonly Entry[])[],
  ) {
    this.#node = node;
    this.#driver = driver;
    this.#damage = damage;
    this.#salvage = salvage;
  }

  get #raft(): RawNode {
    return this.#driver.raft;
  }

  /** A leader sends what is missing. A witness can't always, because it has no snapshot. */
  get isLeftToLeader(): boolean {
    const { lead } = this.#raft;
    return lead !== 0 && !this.#hasLostLeader && !this.#node.members.isWitness(lead);
  }

  /** Timed here, since the core of a member that may not campaign never forgets its leader. */
  get #hasLostLeader(): boolean {
    return this.#withoutLeaderMs >= electionMsOf(this.#node.tuning);
  }

  /** Whether this log is damaged, or a peer's is. */
  get isUnderWay(): boolean {
    return this.#damage() !== undefined || this.#sinceDamageHeardMs < TAKES_PART_MS;
  }

  tick(elapsedMs: number): void {
    this.#sinceDamageHeardMs += elapsedMs;
    this.#withoutLeaderMs += elapsedMs;
    if (this.#raft.state === "StateLeader") this.heardLeader();
  }

  heardLeader(): void {
    this.#withoutLeaderMs = 0;
  }

  // ---- Claims ----------------------------------------------------------------------------------

  /** Whether this node's claim forbids it to vote for a log that ends at `candidate`. */
  objectsTo(candidate: LogPosition): boolean {
    if (this.#damage() === undefined) return false;
    const ownId = this.#raft.id;
    const byServer = new Map([[ownId, this.#ownClaim]]);
    for (const [raftId, { claim }] of this.#peerClaims) byServer.set(raftId, claimFromWire(claim));
    const claims = { ownId, byServer, starts: this.#starts };
    return mayLackCommitted(candidate, this.#votersAfter(candidate), claims);
  }

  /** The term and the log are both as on the disk, so no crash can take this claim back. */
  get #ownClaim(): Claim {
    const { cache } = this.#node;
    const damage = this.#damage();
    const stored = { index: cache.lastIndex(), term: cache.lastTerm() };
    return {
      last: newestOf(stored, damage?.had ?? stored),
      openTerm: damage?.tail === "lost" ? damage.term : 0,
      storedTerm: cache.storedTerm,
    };
  }

  /** This node's claim as it is sent to the peers. */
  claim(): LogClaim {
    const { last, openTerm, storedTerm } = this.#ownClaim;
    const ends = this.#starts.endsOf(last).slice(0, STARTS_MAX);
    const missing = this.#missing;
    return {
      ends,
      openTerm,
      storedTerm,
      damaged: this.#damage() !== undefined,
      voters: [...this.#settledVoters],
      dataVoter: this.#isDataVoter,
      wanted: missing && { index: missing.after.index + 1, term: missing.ends[0]?.term ?? 0 },
    };
  }

  hasHeard(raftId: number): boolean {
    return this.#peerClaims.has(raftId);
  }

  heard(peerId: number, reach: LogReach): void {
    const { claim } = reach;
    if (claim === undefined || claim.ends.length === 0 || claim.ends.length > STARTS_MAX) return;
    this.#peerClaims.set(peerId, { ...reach, claim });
    if (claim.wanted !== undefined) this.#answer(peerId, claim.wanted);
    if (!claim.damaged) return;
    this.#sinceDamageHeardMs = 0;
    // This node's claim rules out an entry only from a later term. But a new term would depose a
    // leader, so the node enters one only after an election timeout without a leader.
    if (!this.#hasLostLeader) return;
    const { last, openTerm } = claimFromWire(claim);
    const claimed = Math.min(reach.term, Math.max(last.term, openTerm));
    this.#driver.run(() => this.#raft.enterTerm(claimed + 1));
  }

  /** The voters as of the log that ends at `end`. Empty unless a server with it has named them. */
  #votersAfter(end: LogPosition): readonly number[] {
    const own = compare(this.#raft.last, end) === 0 ? this.#settledVoters : [];
    const others = [...this.#peerClaims.values()].filter(
      (reach) => compare(endOf(reach), end) === 0,
    );
    const lists = [own, ...others.map(({ claim }) => claim.voters)];
    return lists.find(({ length }) => length > 0) ?? [];
  }

  /** This log's voters. Empty if a later entry may have been committed under other voters. */
  get #settledVoters(): readonly number[] {
    const { membership, asOf } = this.#node.members;
    const raft = this.#raft;
    // A witness's membership may be newer than its log.
    const isOfThisLog = asOf <= raft.lastIndex && !raft.hasUnappliedChange;
    return isOfThisLog && !isChangeUnderWay(membership) ? raft.status().config.voters : [];
  }

  /** False for a witness, and for a node that has lost its state and so has no membership. */
  get #isDataVoter(): boolean {
    const { id, config } = this.#raft.status();
    return isVoter(config, id) && !this.#node.members.isWitness(id);
  }

  /** A claim's `ends` come newest first, so each term starts after the next end in that list. */
  get #starts(): TermStarts {
    const told = [...this.#peerClaims.values()].flatMap(({ claim: { ends } }) =>
      ends.slice(1).map((after, at) => ({ term: ends[at]?.term ?? 0, after })),
    );
    return new TermStarts([...told, ...this.#node.ports.logStore.termStarts]);
  }

  // ---- Entries ---------------------------------------------------------------------------------

  /** `after` ends the newest log of a connected data voter. `index` is the first entry it lacks. */
  get firstMissing(): { readonly index: number; readonly after: LogPosition } {
    const { mesh } = this.#node;
    const others = [...this.#peerClaims].filter(
      ([id, { claim }]) => claim.dataVoter && mesh.isUp(id),
    );
    const ends = others.map(([, reach]) => endOf(reach));
    const [first = this.#raft.last] = this.#isDataVoter ? [] : ends;
    const after = newestOf(first, ...ends);
    const shared = this.#starts.missing(after, this.targets)?.after ?? after;
    return { index: shared.index + 1, after };
  }

  /** The ends of all logs that this node knows of, as they were before any damage. */
  get targets(): LogPosition[] {
    const told = [...this.#peerClaims.values()].map(({ claim }) => claimFromWire(claim).last);
    const salvaged = this.#salvage.flatMap((run) => run.slice(-1));
    return [this.#ownClaim.last, ...told, ...salvaged];
  }

  get #missing(): Missing | undefined {
    if (this.isLeftToLeader || !this.isUnderWay) return undefined;
    return this.#starts.missing(this.#raft.last, this.targets);
  }

  /** The entries that this disk has outside its log. */
  get #ownRuns(): readonly (readonly Entry[])[] {
    return [...this.#salvage, ...this.#node.ports.logStore.spares];
  }

  /** The highest index among the spares; 0 = there are none. */
  get spareIndex(): number {
    const { spares } = this.#node.ports.logStore;
    return Math.max(this.#replacedIndex, ...spares.map((run) => run.at(-1)?.index ?? 0));
  }

  /** Takes what this log lacks from its own disk, and from a peer's answer. True if it took any. */
  fill(answer?: RaftMessage): boolean {
    const missing = this.#missing;
    if (missing === undefined) return false;
    const sent = (answer && messageFromWire(answer)?.entries) ?? [];
    const entries = missingEntriesIn([sent, ...this.#ownRuns], missing);
    const replaced = this.#driver.run(() => this.#raft.restoreEntries(missing.after, entries));
    if (replaced === undefined) return false;
    this.#replacedIndex = Math.max(this.#replacedIndex, replaced.at(-1)?.index ?? 0);
    // The write that replaces them is issued only by the next pump.
    if (replaced.length > 0)
      this.#node.ports.logStore.keepSpares(replaced).catch(this.#driver.fail);
    const fields = { event: "repair", from: missing.after.index + 1, to: this.#raft.lastIndex };
    this.#node.logger.info(fields, "restored entries of the log");
    return true;
  }

  #answer(peerId: number, wanted: LogPosition): void {
    const entries = this.#runFrom(wanted) ?? this.#storedFrom(wanted);
    const term = entries?.at(-1)?.term;
    if (entries === undefined || term === undefined) return;
    const index = wanted.index - 1;
    const answer = makeMessage({ type: "MsgApp", from: 0, to: 0, term, index, entries });
    this.#node.mesh.to(peerId)?.queue(PeerFrameFields.gap, encodeMessage(answer));
  }

  #runFrom(wanted: LogPosition): readonly Entry[] | undefined {
    const run = this.#ownRuns.find((one) => holds(one, wanted));
    if (run === undefined) return undefined;
    const entries: Entry[] = [];
    let bytes = 0;
    for (const entry of run.values().drop(wanted.index - (run[0]?.index ?? 0))) {
      if (bytes >= ANSWER_BYTES_MAX) break;
      entries.push(entry);
      bytes += entrySize(entry);
    }
    return entries;
  }

  /** Entries that must first be read from the disk are there when the peer asks again. */
  #storedFrom(wanted: LogPosition): readonly Entry[] | undefined {
    const { cache } = this.#node;
    const entries = cache.entries(wanted.index, cache.lastIndex() + 1, ANSWER_BYTES_MAX);
    return typeof entries !== "string" && holds(entries, wanted) ? entries : undefined;
  }
}

function claimFromWire({ ends, openTerm, storedTerm }: LogClaim): Claim {
  return { last: ends[0] ?? { index: 0, term: 0 }, openTerm, storedTerm };
}
