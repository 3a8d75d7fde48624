// Raft assumes that a disk keeps what it has synced. This class stands between the core and the
// peers for the disks that don't (P9). Its invariant is that a node which may have lost a write
// helps to elect nobody who lacks that write too. A node for which that is too late gets a verdict,
// and never takes part again. DESIGN.md has the whole picture, and the rules are in these files:
//
//   claims.ts      A node with a damaged log votes as if that log were whole.
//   log-repair.ts  Any server fills its log from any copy.
//   power-cut.ts   A node that lost power delays its vote, in case its disk has lied.
//   sightings.ts   A disk that holds less than its peers have seen on it counts as wiped.
//   history.ts     A node with committed entries that the leader lacks has diverged.
//   forks.ts       Nodes whose histories differ refuse each other's links.
//
// A node is "in doubt" while its log may lack writes that it acknowledged. The doubt's `had` is how
// far a damaged log had reached. Its `tail` is what may have followed: nothing ("known"), a write
// that a power cut dropped ("unchecked", "torn"), or any write ("lost"). A "reach" is a node's
// report on its log. A "sighting" is the most that a peer has seen on this node's disk. This file
// is long because it shows in one place in which order those rules meet a message.
import {
  encode,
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
import { standingOf, voterIds } from "../membership/membership.ts";
import type { Notebook } from "../notebook.ts";
import type { PeerMesh } from "../peers/peer-mesh.ts";
import { LEAP_MAX } from "../peers/raft-messages.ts";
import type { ClusterPorts, Doubt, LogPosition, LogState, MonotonicClock } from "../ports.ts";
import { NO_REPAIR, positionsIn } from "../releases/0.2.0.ts";
import type { Driver } from "../replication/driver.ts";
import { Interval } from "../time/timers.ts";
import { forkBetween, HELLO_SPANS_MAX, type Log, Standoffs } from "./forks.ts";
import { completed, extended, forkOf, type History, historyOf, SPANS_MAX } from "./history.ts";
import { LogRepair, type RepairNeeds } from "./log-repair.ts";
import { PowerCutDelay } from "./power-cut.ts";
import type { Repairs } from "./repairs.ts";
import { forgotten, Sightings } from "./sightings.ts";

/** How often a node tells its peers of its log, while one is in doubt and no leader helps. */
const REACH_MS = 250;

interface Needs extends RepairNeeds {
  readonly clock: MonotonicClock;
  readonly ports: Pick<ClusterPorts, "logStore" | "random" | "onFatal">;
  readonly members: RepairNeeds["members"] & Pick<Members, "nodeIdOf">;
  readonly mesh: Pick<PeerMesh, "peerIds" | "isUp" | "to">;
}

/** One per process. It is attached to a recovering node's driver, if any, then a running one's. */
export class Integrity {
  readonly repairs: Repairs;
  readonly #notebook: Notebook;
  readonly #onVerdict: (verdict: Verdict) => void;
  readonly #salvage: NonNullable<LogState["salvage"]>;
  readonly #sightings: Sightings;
  /** What each peer has last said of its log, while this node was in doubt. */
  readonly #reaches = new Map<number, LogReach>();
  /** Each peer's first report. A later one may come from a new process with a damaged log. */
  readonly #firstReaches = new Map<number, LogReach>();
  /** Forks in which both sides have a leader or neither has, so that neither gives way. */
  readonly #standoffs = new Standoffs();
  readonly #telling = new Interval(REACH_MS);
  /** Set by `attach`, before anything else is called. */
  #node!: Needs;
  #driver!: Driver;
  #repair!: LogRepair;
  #doubt: Doubt | undefined;
  #powerCut: PowerCutDelay | undefined;
  /** The history of this node's committed entries. */
  #history: History;
  /** The history of the newest leader's log. That leader may be this node. */
  #leaderHistory: TermHistory = { term: 0, spans: [] };

  constructor(
    log: LogState,
    notebook: Notebook,
    repairs: Repairs,
    onVerdict: (verdict: Verdict) => void,
  ) {
    const { notes } = notebook;
    this.#notebook = notebook;
    this.repairs = repairs;
    this.#onVerdict = onVerdict;
    this.#salvage = log.salvage ?? [];
    this.#doubt = log.doubt;
    this.#sightings = new Sightings(notes.sightings);
    this.#history = notes.spans;
  }

  /** Must be called before the driver starts. */
  attach(node: Needs, driver: Driver): void {
    const isFirst = this.#node === undefined;
    this.#node = node;
    this.#driver = driver;
    this.#repair = new LogRepair(node, driver, () => this.#damage, this.#salvage);
    this.#repair.fill();
    const doubt = this.#doubt;
    if (!isFirst || doubt === undefined || doubt.tail === "known") return;
    this.#powerCut = new PowerCutDelay(node.logger);
    if (this.#otherVoters?.length === 0) return;
    const why = this.#damage === undefined ? "power was lost" : "its log is damaged";
    const text = `${why}: this server won't vote until its peers show that nothing acknowledged is missing`;
    node.logger[doubt.tail === "unchecked" ? "info" : "warn"]({ event: "torn" }, text);
  }

  get isInDoubt(): boolean {
    return this.#doubt !== undefined;
  }

  /** What keeps a damaged log from being repaired, or a fork from being decided. */
  get problem(): string | undefined {
    if (this.#damage === undefined) return this.#standoffs.problem(this.#node);
    const damage = `its log is damaged after entry ${this.#raft.lastIndex}`;
    if (this.#repair.isLeftToLeader) {
      // A leader that has sent no history runs a release that can't repair a follower.
      return this.#leaderHistory.term === this.#raft.term
        ? `${damage}; the leader is repairing it`
        : `${damage}, and ${NO_REPAIR}`;
    }
    const { index } = this.#repair.firstMissing;
    const awaited = this.#awaitedPeers;
    if (this.#awaitsLeader) return `${damage}; it is waiting for a leader to repair it`;
    const wayOut = "restore a backup or see `parley cluster recover --help`";
    return awaited === undefined
      ? `${damage}, and no server has all entries up to ${index}. That entry may have been acknowledged. If this lasts, ${wayOut}`
      : `${damage}. It won't vote until it hears from ${awaited}, which may hold the only copy of entry ${index}. If those disks are lost, ${wayOut}`;
  }

  /** Set while `problem` says that no server has all entries up to this one. */
  get missingIndex(): number | undefined {
    if (this.#damage === undefined || this.#repair.isLeftToLeader) return undefined;
    return this.#awaitsLeader || this.#awaitedPeers ? undefined : this.#repair.firstMissing.index;
  }

  /** There is no leader, but this node would vote for the best log, so one can be elected. */
  get #awaitsLeader(): boolean {
    return this.#raft.lead === 0 && !this.#repair.objectsTo(this.#repair.firstMissing.after);
  }

  /** The servers whose claims are missing, in words. */
  get #awaitedPeers(): string | undefined {
    const { members, mesh } = this.#node;
    const isHeard = (raftId: number) => mesh.isUp(raftId) && this.#repair.hasHeard(raftId);
    const absent = this.#otherVoters?.filter((raftId) => !isHeard(raftId)) ?? [];
    if (absent.length > 0) return absent.map((id) => `n${members.nodeIdOf(id)}`).join(", ");
    // The damage may have taken the very entries that added the other servers.
    const knowsOfMore =
      this.#otherVoters === undefined ||
      this.#sightings.highestId(members.raftId) >= members.membership.nextRaftId;
    return knowsOfMore && ![...mesh.peerIds].some(isHeard) ? "its peers" : undefined;
  }

  get #raft(): RawNode {
    return this.#driver.raft;
  }

  /** Undefined while the node has no membership. */
  get #otherVoters(): readonly number[] | undefined {
    const { id, config } = this.#raft.status();
    return config.voters.length === 0 ? undefined : voterIds(config).filter((one) => one !== id);
  }

  /** The doubt, if the stored log lacks an entry that it had, or doesn't know where it ended. */
  get #damage(): Doubt | undefined {
    const doubt = this.#doubt;
    if (doubt === undefined || doubt.tail === "lost") return doubt;
    const { index, term } = doubt.had;
    return index <= this.#raft.applied || this.#node.cache.term(index) === term ? undefined : doubt;
  }

  /** The doubt is due to a damaged or torn log, which explains lost entries without a wipe. */
  get #hasFoundDamage(): boolean {
    const doubt = this.#doubt;
    return doubt !== undefined && (doubt.tail !== "unchecked" || doubt.had.index > 0);
  }

  // ---- The core's messages ---------------------------------------------------------------------

  /** What the core may see of a peer's message. */
  screen(message: Message): Message | undefined {
    const { type, term, index, commit } = message;
    if (!this.mayPass(message)) return undefined;
    if (term < this.#raft.term) return message;
    if (type === "MsgHeartbeat" || type === "MsgApp") this.#repair.heardLeader();
    if (type === "MsgHeartbeat") {
      // The leader may still count on entries that are gone.
      if (this.#hasFoundDamage) return { ...message, commit: 0 };
      if (commit > this.#raft.lastIndex) this.#checkSighting({ term, index: commit, commit });
    } else if (type === "MsgApp" && index < this.#raft.commit) {
      this.#checkForFork(term, historyOf(positionsIn(message)));
    }
    return this.#driver.isStopped ? undefined : message;
  }

  /** False for a campaign that this node must not support. Its own sends it a pre-vote. */
  mayPass({ type, from, to, index, logTerm }: Message): boolean {
    if (this.#doubt === undefined) return true;
    if (type === "MsgPreVoteResp" && from === to) return this.mayElect();
    return (type !== "MsgVote" && type !== "MsgPreVote") || this.mayElect({ index, term: logTerm });
  }

  mayElect(candidate: LogPosition = this.#raft.last): boolean {
    const repair = this.#repair;
    const isDue = this.#powerCut?.allows(
      candidate,
      this.#otherVoters,
      this.#reaches,
      repair.targets,
    );
    return isDue !== false && !repair.objectsTo(candidate);
  }

  /** The leader's history goes ahead of its first message on each link. */
  beforeSending({ type, to, term }: Message): void {
    const link = this.#node.mesh.to(to);
    if (link === undefined || link.toldTerm === term) return;
    if (type !== "MsgApp" && type !== "MsgHeartbeat" && type !== "MsgSnap") return;
    if (
      this.#buildLeaderHistory(term) &&
      link.queue(PeerFrameFields.history, encode(TermHistory, this.#leaderHistory))
    ) {
      link.toldTerm = term;
    }
  }

  /** Works out this node's history once in each term that it leads. False if it no longer does. */
  #buildLeaderHistory(term: number): boolean {
    const raft = this.#raft;
    if (this.#leaderHistory.term === term) return true;
    if (raft.state !== "StateLeader" || raft.term !== term) return false;
    const nonce = 1 + this.#node.ports.random.int(2 ** 31);
    const spans = extended(this.#history, raft.lastIndex, (index) => raft.termAt(index));
    this.#leaderHistory = {
      term,
      spans: spans.map((one) => (one.term === term ? { ...one, nonce } : one)),
    };
    return true;
  }

  // ---- Hellos and frames -----------------------------------------------------------------------

  /** `isLed`: this node is in touch with a leader and a majority. */
  helloFor(raftId: number, isLed: boolean): LogReach {
    const log = this.#describeLog(isLed);
    return { ...this.#reachFor(raftId), ...log, spans: [...log.spans] };
  }

  /** After a crash or damage, the log may contradict the last known commit, and is left out. */
  #describeLog(isLed: boolean): Log {
    this.#learnCommitted();
    const raft = this.#raft;
    const history = this.#history;
    const { last: commit = 0, term = 0 } = history.at(-1) ?? {};
    const isContinued = [0, term].includes(raft.termAt(commit));
    const spans = isContinued
      ? extended(history, raft.lastIndex, (index) => raft.termAt(index))
      : history;
    return { term: Math.max(raft.term, term), commit, isLed, spans: spans.slice(-HELLO_SPANS_MAX) };
  }

  /** If true, the link must be refused. If only the peer has a leader, this condemns this node. */
  isForkedFrom(nodeId: number, other: LogReach, isLed: boolean): boolean {
    const spans = other.spans.slice(-HELLO_SPANS_MAX);
    const firstIndex = forkBetween(this.#describeLog(isLed), { ...other, spans });
    if (firstIndex === undefined) return false;
    if (isLed === other.isLed) this.#standoffs.add(this.#node, nodeId, firstIndex);
    else if (other.isLed) this.#diverge(other.term, firstIndex);
    return true;
  }

  #reachFor(raftId: number): LogReach {
    const end = this.#raft.last;
    const { term, progress, config } = this.#raft.status();
    return {
      spans: [],
      commit: 0,
      isLed: false,
      claim: undefined,
      term,
      lastIndex: end.index,
      lastTerm: end.term,
      acknowledged: progress.get(raftId)?.match ?? 0,
      seen: this.#sightings.of(raftId),
      voters: config.votersOutgoing.length === 0 ? [...config.voters] : [],
      doubt: this.#doubt && {
        damaged: this.#hasFoundDamage,
        needed: this.#damage?.had.index ?? 0,
        wantedIndex: 0,
        wantedTerm: 0,
      },
    };
  }

  introduced(raftId: number, reach: LogReach): void {
    const { term, acknowledged, seen, doubt } = reach;
    if (doubt?.damaged) this.#driver.run(() => this.#raft.forgetMatch(raftId));
    if (acknowledged > 0) this.#checkSighting({ term, index: acknowledged, commit: 0 });
    if (seen !== undefined) this.#checkSighting(seen);
    this.#recordReach(raftId, reach);
  }

  /** Comes before the frame's messages. */
  receive(peerId: number, { reach, gap, history }: PeerFrame): void {
    if (history !== undefined && history.spans.length <= SPANS_MAX) {
      this.#checkForFork(history.term, history.spans);
      if (history.term >= this.#leaderHistory.term) this.#leaderHistory = history;
    }
    if (reach !== undefined && reach.term - this.#raft.term <= LEAP_MAX) {
      this.#recordReach(peerId, reach);
      this.#repair.heard(peerId, reach);
      this.#driver.schedulePump();
    }
    // The next entries are asked for at once.
    if (gap !== undefined && this.#repair.fill(gap)) this.#tellReach();
  }

  #tellReach(): void {
    const { mesh } = this.#node;
    const claim = this.#repair.claim();
    for (const peerId of mesh.peerIds) {
      const reach = encode(LogReach, { ...this.#reachFor(peerId), claim });
      mesh.to(peerId)?.queue(PeerFrameFields.reach, reach);
    }
  }

  #recordReach(raftId: number, reach: LogReach): void {
    if (this.#doubt === undefined) return;
    this.#reaches.set(raftId, reach);
    if (!this.#firstReaches.has(raftId)) this.#firstReaches.set(raftId, reach);
    if (this.#powerCut === undefined) return;
    this.#powerCut.meet(raftId);
    // A lying disk may have forgotten that this node led the peer's term. Once in that term, the
    // node can't be elected for it again.
    this.#driver.run(() => this.#raft.enterTerm(reach.term));
  }

  sighted(report: NodeReport): void {
    if (report.matches.length === 0) return;
    const { membership } = this.#node.members;
    if (this.#sightings.learn(report, (raftId) => standingOf(membership, raftId)))
      this.#writeNotes();
  }

  // ---- Verdicts --------------------------------------------------------------------------------

  /**
   * Compares the log with what a peer has seen on this disk, since no local file reveals a
   * rollback. A lost term condemns the disk. So do lost entries, unless known damage explains them.
   */
  #checkSighting(seen: Omit<Sighting, "raftId">): void {
    const { term } = this.#raft;
    const end = this.#raft.last;
    const index = forgotten(seen, term, end, this.#repair.spareIndex);
    const hasLostTerm = term < seen.term;
    if (index === 0 && !hasLostTerm) return;
    const found =
      index > 0
        ? `The log ends at index ${end.index}, but this node had acknowledged ${index}`
        : `The log is in term ${term}, but this node had reached term ${seen.term}`;
    const doubt = this.#doubt;
    if (doubt === undefined || !this.#hasFoundDamage || hasLostTerm) {
      this.condemn({ found, firstIndex: 0, lastIndex: 0, byHash: false });
    } else if (index > doubt.had.index && doubt.tail !== "lost") {
      this.repairs.add({ file: "log", found });
      this.#doubt = { ...doubt, tail: "lost" };
      this.#node.ports.logStore.noteDoubt(this.#doubt).catch(this.#driver.fail);
    }
  }

  /** `spans` describe the log of the leader of `term`. */
  #checkForFork(term: number, spans: History): void {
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

  /** While any log is in doubt and no leader repairs it, fills this log and reports it to peers. */
  tick(elapsedMs: number): void {
    this.#learnCommitted();
    const repair = this.#repair;
    repair.tick(elapsedMs);
    if (this.#doubt === undefined && !repair.isUnderWay) return;
    const { mesh, clock } = this.#node;
    for (const raftId of mesh.peerIds) if (mesh.isUp(raftId)) this.#powerCut?.meet(raftId);
    if (this.#raft.lead === 0) this.#powerCut?.tick(elapsedMs, this.#damage === undefined);
    const hasEnded = this.#endDoubtIfOver();
    if (!hasEnded && (repair.isLeftToLeader || !this.#telling.startIfDue(clock))) return;
    repair.fill();
    this.#tellReach();
  }

  #endDoubtIfOver(): boolean {
    const doubt = this.#doubt;
    if (doubt === undefined) return false;
    const { cache, ports, logger } = this.#node;
    const { id, lead, term } = this.#raft;
    // The doubt ends with an entry of a later term, or once this log has all that the leader had at
    // their first hello. That covers whatever the leader sent before this node restarted.
    const told = this.#firstReaches.get(lead);
    const isUpdated =
      told !== undefined && (told.term < term || cache.lastIndex() >= told.lastIndex);
    const followsLeader = cache.lastTerm() === term && (lead === id || isUpdated);
    if (!followsLeader && cache.lastTerm() <= doubt.term) return false;
    if (this.repairs.counts.log > 0) logger.info({ event: "repaired" }, "the log is whole again");
    this.#doubt = undefined;
    this.#powerCut = undefined;
    ports.logStore.noteDoubt(undefined).catch(ports.onFatal);
    return true;
  }

  /** Notes a term's first commit at once, so that a crash before the next tick loses no nonce. */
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
    if (isNewTerm) this.#history = completed(this.#history, this.#leaderHistory.spans);
    // Unlike the terms, the leader's nonce can't be read from the log after a crash.
    this.#writeNotes(isNewTerm);
  }

  #writeNotes(isUrgent = false): void {
    this.#notebook.write({ sightings: this.#sightings.all, spans: [...this.#history] }, isUrgent);
  }
}
