// Raft assumes that a disk keeps what it has synced. This class stands between the core and the
// peers for the disks that don't (P9). Its invariant is that a node which may have lost a write
// helps to elect nobody who lacks that write too. A node for which that is too late gets a verdict,
// and never takes part again. DESIGN.md has the whole picture, and the rules are in these files:
//
//   doubt.ts      A log that may have lost writes withholds its vote until it is shown to be whole.
//   gaps.ts       Any peer can supply the entries that a damaged log lacks in its middle.
//   sightings.ts  A disk that holds less than its peers have seen on it counts as wiped.
//   history.ts    A node with committed entries that the leader lacks has diverged.
//   forks.ts      Nodes whose histories differ refuse each other's links.
//
// This file is long because it shows in one place in which order those rules meet a message.
import {
  encode,
  LogNotes,
  LogReach,
  type NodeReport,
  type PeerFrame,
  PeerFrameFields,
  type Sighting,
  TermHistory,
  type Verdict,
} from "@parley/protocol";
import type { Message, RawNode } from "@parley/raft";
import type { Members } from "../membership/members.ts";
import { standingOf } from "../membership/membership.ts";
import type { PeerMesh } from "../peers/peer-mesh.ts";
import type { ClusterPorts, Logger, LogPosition, LogState, MonotonicClock } from "../ports.ts";
import { isBefore } from "../positions.ts";
import { NO_REPAIR, positionsIn } from "../releases/0.2.0.ts";
import type { Driver } from "../replication/driver.ts";
import type { LogCache } from "../replication/log-cache.ts";
import { Interval } from "../time/timers.ts";
import { Doubter, type Electorate, hasHeardAll, newerVoters } from "./doubt.ts";
import { forkBetween, HELLO_SPANS_MAX, type Log, Standoffs } from "./forks.ts";
import { fillGap, gapFor, salvageFor, wantedOf } from "./gaps.ts";
import { completed, extended, forkOf, type History, historyOf, SPANS_MAX } from "./history.ts";
import { endOf } from "./mend.ts";
import type { Repairs } from "./repairs.ts";
import { forgotten, Sightings } from "./sightings.ts";

/** How often a node in doubt tells its peers where its log ends, while nobody leads. */
const REACH_MS = 250;

interface Needs {
  readonly clock: MonotonicClock;
  readonly logger: Logger;
  readonly ports: Pick<ClusterPorts, "logStore" | "random" | "onFatal">;
  readonly cache: LogCache;
  readonly members: Pick<Members, "raftId" | "membership" | "nodeIdOf" | "isWitness">;
  readonly mesh: Pick<PeerMesh, "peerIds" | "isUp" | "to">;
}

/** A process has one. A node that first fetches its state attaches it to two drivers in turn. */
export class Integrity {
  readonly repairs: Repairs;
  readonly #onVerdict: (verdict: Verdict) => void;
  readonly #opened: LogState;
  readonly #sightings: Sightings;
  readonly #reaches = new Map<number, LogReach>();
  readonly #standoffs = new Standoffs();
  readonly #telling = new Interval(REACH_MS);
  /** Set by `attach`, before anything else is called. */
  #node!: Needs;
  #driver!: Driver;
  #doubter: Doubter | undefined;
  /** Of this node's committed entries. */
  #history: History;
  /** As the newest leader told it, which may be this node. */
  #leader: TermHistory = { term: 0, spans: [] };

  constructor(log: LogState, repairs: Repairs, onVerdict: (verdict: Verdict) => void) {
    const notes = LogNotes.decode(log.notes ?? new Uint8Array());
    this.repairs = repairs;
    this.#onVerdict = onVerdict;
    this.#opened = log;
    this.#sightings = new Sightings(notes.sightings);
    this.#history = notes.spans;
  }

  /** Must be called before the driver starts. */
  attach(node: Needs, driver: Driver): void {
    const { doubt } = this.#opened;
    const isFirst = this.#node === undefined;
    this.#node = node;
    this.#driver = driver;
    if (!isFirst || doubt === undefined) return;
    this.#doubter = new Doubter(doubt, node.logger);
    this.#endDoubtIfOver();
    if (this.#doubter === undefined || this.#isOnlyVoter) return;
    const why = this.#doubter.lacks(this.#end) ? "its log is damaged" : "power was lost";
    const text = `${why}: this server won't vote until its peers show that nothing acknowledged is missing`;
    node.logger[doubt.tail === "unchecked" ? "info" : "warn"]({ event: "torn" }, text);
  }

  get isInDoubt(): boolean {
    return this.#doubter !== undefined;
  }

  /** What keeps a damaged log from being repaired, or a fork from being decided. */
  get problem(): string | undefined {
    const end = this.#end;
    if (!this.#doubter?.lacks(end)) return this.#standoffs.problem(this.#node);
    const damage = `its log is damaged after entry ${end.index}`;
    const { lead } = this.#raft;
    if (lead !== 0) {
      // Only programs that can repair a follower tell their history.
      return this.#leader.term === this.#raft.term
        ? `${damage}; the leader is repairing it`
        : `${damage}, and ${NO_REPAIR}`;
    }
    const electorate = this.#electorate;
    if (hasHeardAll(electorate)) {
      return `${damage}, and no server has all entries up to ${this.#doubter.needed(electorate)}. If that lasts, restore a backup or see \`parley cluster recover --help\``;
    }
    const absent = new Set(electorate.halves.flat().filter((id) => !this.#reaches.has(id)));
    const names = [...absent].map((id) => `n${this.#node.members.nodeIdOf(id)}`).join(", ");
    return `${damage}. It won't vote until it hears from ${names || "a leader"}, which may hold the only copy`;
  }

  get #raft(): RawNode {
    return this.#driver.raft;
  }

  get #end(): LogPosition {
    const { lastIndex } = this.#raft;
    return { index: lastIndex, term: this.#raft.termAt(lastIndex) };
  }

  /** The log may lack what it acknowledged, and that alone does not condemn the disk. */
  get #isDamaged(): boolean {
    const doubter = this.#doubter;
    return doubter !== undefined && (doubter.doubt.tail === "torn" || doubter.lacks(this.#end));
  }

  get #knowsOfLaterMembers(): boolean {
    const { raftId, membership } = this.#node.members;
    return this.#sightings.highestId(raftId) >= membership.nextRaftId;
  }

  /** Whether the log is damaged, and there is no other voter that could repair it. */
  get isBeyondRepair(): boolean {
    return this.#isOnlyVoter && !this.mayElect();
  }

  get #isOnlyVoter(): boolean {
    const { halves } = this.#electorate;
    return halves.length > 0 && halves.flat().length === 0;
  }

  get #electorate(): Electorate {
    const { id, config } = this.#raft.status();
    const { mesh } = this.#node;
    const peersUp = [...mesh.peerIds].filter((raftId) => mesh.isUp(raftId)).length;
    // The damage may have taken the very entries that added the other servers.
    const isUnknown = this.#doubter?.lacks(this.#end) && this.#knowsOfLaterMembers;
    if (isUnknown) return { halves: [], reaches: this.#reaches, peersUp };
    const halves = [config.voters, config.votersOutgoing].filter(({ length }) => length > 0);
    const others = halves.map((half) => half.filter((raftId) => raftId !== id));
    return { halves: others, reaches: this.#reaches, peersUp };
  }

  // ---- The core's messages ---------------------------------------------------------------------

  /** What the core may see of a peer's message. */
  screen(message: Message): Message | undefined {
    const { type, term, index, commit } = message;
    if (!this.mayPass(message)) return undefined;
    if (term < this.#raft.term) return message;
    if (type === "MsgPreVoteResp" && this.#doubter !== undefined) {
      // It may have led a term that its disk has forgotten. Leading it again would write other
      // entries under the same numbers, so it first learns the term that its peers are in.
      const known = Math.max(0, ...[...this.#reaches.values()].map((reach) => reach.term));
      if (known > this.#raft.term) return { ...message, term: known, reject: true };
    }
    if (type === "MsgHeartbeat") {
      // The leader may still count on entries that are gone.
      if (this.#isDamaged) return { ...message, commit: 0 };
      if (commit > this.#raft.lastIndex) this.#check({ term, index: commit, commit });
    } else if (type === "MsgApp" && index < this.#raft.commit) {
      this.#compare(term, historyOf(positionsIn(message)));
    }
    return this.#driver.isStopped ? undefined : message;
  }

  /** False for a campaign that this node must not support: another's, or its own. */
  mayPass({ type, from, to, index, logTerm }: Message): boolean {
    if (this.#doubter === undefined) return true;
    if (type === "MsgPreVoteResp" && from === to) return this.mayElect();
    return (type !== "MsgVote" && type !== "MsgPreVote") || this.mayElect({ index, term: logTerm });
  }

  mayElect(candidate: LogPosition = this.#end): boolean {
    return this.#doubter?.allows(candidate, this.#electorate) ?? true;
  }

  /** The leader's history goes ahead of its first message on each link. */
  beforeSending({ type, to, term }: Message): void {
    const link = this.#node.mesh.to(to);
    if (link === undefined || link.toldTerm === term) return;
    if (type !== "MsgApp" && type !== "MsgHeartbeat" && type !== "MsgSnap") return;
    if (
      this.#lead(term) &&
      link.queue(PeerFrameFields.history, encode(TermHistory, this.#leader))
    ) {
      link.toldTerm = term;
    }
  }

  /** Works out this node's history once in each term that it leads. False if it no longer does. */
  #lead(term: number): boolean {
    const raft = this.#raft;
    if (this.#leader.term === term) return true;
    if (raft.state !== "StateLeader" || raft.term !== term) return false;
    const nonce = 1 + this.#node.ports.random.int(2 ** 31);
    const spans = extended(this.#history, raft.lastIndex, (index) => raft.termAt(index));
    this.#leader = {
      term,
      spans: spans.map((one) => (one.term === term ? { ...one, nonce } : one)),
    };
    return true;
  }

  // ---- Hellos and frames -----------------------------------------------------------------------

  helloFor(raftId: number, isLed: boolean): LogReach {
    const log = this.#log(isLed);
    return { ...this.#reachFor(raftId), ...log, spans: [...log.spans] };
  }

  #log(isLed: boolean): Log {
    this.#learnCommitted();
    const raft = this.#raft;
    const spans = extended(this.#history, raft.lastIndex, (index) => raft.termAt(index));
    const commit = this.#history.at(-1)?.last ?? 0;
    return { term: raft.term, commit, isLed, spans: spans.slice(-HELLO_SPANS_MAX) };
  }

  /** If true, the link must be refused. If only the other node has a leader, this one diverged. */
  isForkedFrom(nodeId: number, other: LogReach, isLed: boolean): boolean {
    const spans = other.spans.slice(-HELLO_SPANS_MAX);
    const firstIndex = forkBetween(this.#log(isLed), { ...other, spans });
    if (firstIndex === undefined) return false;
    if (isLed === other.isLed) this.#standoffs.add(this.#node, nodeId, firstIndex);
    else if (other.isLed) this.#diverge(other.term, firstIndex);
    return true;
  }

  #reachFor(raftId: number): LogReach {
    const end = this.#end;
    const { term, progress, config } = this.#raft.status();
    const wanted = wantedOf(this.#opened.salvage, end);
    return {
      ...{ spans: [], commit: 0, isLed: false },
      term,
      lastIndex: end.index,
      lastTerm: end.term,
      acknowledged: progress.get(raftId)?.match ?? 0,
      seen: this.#sightings.of(raftId),
      voters: config.votersOutgoing.length === 0 ? [...config.voters] : [],
      doubt: this.#doubter && {
        damaged: this.#isDamaged,
        needed: this.#doubter.doubt.needed,
        wantedIndex: wanted.index,
        wantedTerm: wanted.term,
      },
    };
  }

  introduced(raftId: number, reach: LogReach): void {
    const { term, acknowledged, seen, doubt } = reach;
    this.#heard(raftId, reach);
    if (doubt?.damaged) this.#driver.run(() => this.#raft.forgetMatch(raftId));
    if (acknowledged > 0) this.#check({ term, index: acknowledged, commit: 0 });
    if (seen !== undefined) this.#check(seen);
  }

  /** Comes before the frame's messages. */
  receive(peerId: number, { reach, gap, history }: PeerFrame): void {
    if (history !== undefined && history.spans.length <= SPANS_MAX) {
      this.#compare(history.term, history.spans);
      if (history.term >= this.#leader.term) this.#leader = history;
    }
    if (reach !== undefined) {
      this.#heard(peerId, reach);
      this.#answer(peerId, reach);
      this.#driver.schedulePump();
    }
    if (gap !== undefined) {
      const from = this.#raft.lastIndex + 1;
      this.#driver.run(() => fillGap(this.#raft, gap, this.#opened.salvage));
      const to = this.#raft.lastIndex;
      if (to >= from)
        this.#node.logger.info({ event: "repair", from, to }, "took entries from a peer");
    }
  }

  #answer(peerId: number, reach: LogReach): void {
    // A witness could lead with the salvage, but has no snapshot to repair this node with.
    const offers = this.isInDoubt && !this.#node.members.isWitness(peerId);
    const salvage = offers ? this.#opened.salvage : [];
    const entries = gapFor(this.#node.cache, reach) ?? salvageFor(salvage, reach);
    if (entries !== undefined) this.#node.mesh.to(peerId)?.queue(PeerFrameFields.gap, entries);
    // The peer's salvage may continue this log. A node in doubt tells its end anyway.
    else if (reach.doubt?.wantedIndex && this.#doubter === undefined) this.#tellReach(peerId);
  }

  #tellReach(peerId: number): void {
    const link = this.#node.mesh.to(peerId);
    link?.queue(PeerFrameFields.reach, encode(LogReach, this.#reachFor(peerId)));
  }

  #heard(raftId: number, reach: LogReach): void {
    if (this.#doubter === undefined) return;
    const ends = [this.#end, ...[...this.#reaches.values()].map(endOf)];
    if (ends.every((end) => isBefore(end, endOf(reach)))) this.#doubter.waitAgain();
    this.#reaches.set(raftId, reach);
  }

  sighted(report: NodeReport): void {
    if (report.matches.length === 0) return;
    const { membership } = this.#node.members;
    if (this.#sightings.learn(report, (raftId) => standingOf(membership, raftId))) this.#note();
  }

  // ---- Verdicts --------------------------------------------------------------------------------

  /** A peer has seen this much on this disk. No file on a restored disk could reveal that. */
  #check(seen: Omit<Sighting, "raftId">): void {
    const { term } = this.#raft;
    const end = this.#end;
    const index = forgotten(seen, term, end);
    const hasLostTerm = term < seen.term;
    if (index === 0 && !hasLostTerm) return;
    const found =
      index > 0
        ? `The log ends at index ${end.index}, but this node had acknowledged ${index}`
        : `The log is in term ${term}, but this node had reached term ${seen.term}`;
    const doubter = this.#doubter;
    if (doubter === undefined || !this.#isDamaged || hasLostTerm) {
      this.condemn({ found, firstIndex: 0, lastIndex: 0, byHash: false });
    } else if (index > doubter.doubt.had.index && doubter.doubt.tail !== "lost") {
      this.repairs.add({ file: "log", found });
      const needed = Math.max(doubter.doubt.needed, seen.commit);
      doubter.doubt = { ...doubter.doubt, needed, tail: "lost" };
      this.#node.ports.logStore.noteDoubt(doubter.doubt).catch(this.#driver.fail);
    }
  }

  /** `spans` describe the log of the leader of `term`. */
  #compare(term: number, spans: History): void {
    this.#learnCommitted();
    const newest = this.#history.at(-1);
    if (newest === undefined || term < Math.max(this.#raft.term, newest.term)) return;
    const firstIndex = forkOf(this.#history, spans);
    if (firstIndex !== undefined) this.#diverge(term, firstIndex);
  }

  #diverge(term: number, firstIndex: number): void {
    const found = `the leader of term ${term} lacks entries that this node has`;
    const lastIndex = Math.max(this.#raft.lastIndex, this.#history.at(-1)?.last ?? 0);
    this.condemn({ found, firstIndex, lastIndex, byHash: false });
  }

  condemn(verdict: Verdict): void {
    this.#driver.stop();
    this.#onVerdict(verdict);
  }

  // ---- As time passes --------------------------------------------------------------------------

  tick(elapsedMs: number): void {
    this.#learnCommitted();
    if (this.#doubter === undefined) return;
    const { mesh, clock } = this.#node;
    const { halves, peersUp } = this.#electorate;
    const isUp = (raftId: number) => mesh.isUp(raftId);
    const hasMajority = (others: readonly number[]) =>
      2 * others.filter(isUp).length >= others.length;
    const newer = newerVoters(this.#raft.id, this.#end, this.#reaches);
    const canElect = (peersUp > 0 && halves.every(hasMajority)) || newer.some(hasMajority);
    this.#doubter.wait(elapsedMs, canElect, peersUp);
    const isOver = this.#endDoubtIfOver();
    if (!isOver && (this.#raft.lead !== 0 || !this.#telling.isDue(clock))) return;
    for (const peerId of mesh.peerIds) this.#tellReach(peerId);
  }

  #endDoubtIfOver(): boolean {
    const { cache, ports, logger } = this.#node;
    const { id, lead, term } = this.#raft;
    const stored = { index: cache.lastIndex(), term: cache.lastTerm() };
    // A leader has every committed entry. What it sent before its hello was in its log then.
    const told = this.#reaches.get(lead);
    const isUpdated = told !== undefined && (told.term < term || stored.index >= told.lastIndex);
    const followsLeader = stored.term === term && (lead === id || isUpdated);
    if (!followsLeader && !this.#doubter?.isCoveredBy(stored)) return false;
    if (this.repairs.counts.log > 0) logger.info({ event: "repaired" }, "the log is whole again");
    this.#doubter = undefined;
    ports.logStore.noteDoubt(undefined).catch(ports.onFatal);
    return true;
  }

  /** The first commit of a term doesn't wait for a tick. */
  committed(): void {
    if (this.#history.at(-1)?.term !== this.#raft.term) this.#learnCommitted();
  }

  #learnCommitted(): void {
    const raft = this.#raft;
    const before = this.#history;
    this.#history = extended(before, raft.commit, (index) => raft.termAt(index));
    if (this.#history === before) return;
    // A snapshot or a new term leaves something to learn from the leader.
    const isNewTerm = this.#history.at(-1)?.term !== before.at(-1)?.term;
    if (isNewTerm) this.#history = completed(this.#history, this.#leader.spans);
    // Unlike the terms, the leader's nonce can't be read from the log after a crash.
    this.#note(isNewTerm);
  }

  #note(isUrgent = false): void {
    this.#node.ports.logStore.note(this.#notes, isUrgent);
  }

  readonly #notes = (): Uint8Array =>
    LogNotes.encode({ sightings: this.#sightings.all, spans: [...this.#history] }).finish();
}
