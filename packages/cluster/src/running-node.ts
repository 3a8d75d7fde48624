// A node that belongs to a cluster: the replicated log at work, and what the chat service sees of it.
import {
  type AccessCache,
  type AppliedBatch,
  type AppliedEntry,
  raiseStateVersionCommand,
  STATE_VERSION,
} from "@parley/chat";
import {
  type BootstrapRecord,
  type ClusterView,
  Command,
  encode,
  type LogReach,
  type ParleyError,
  type PeerFrame,
  type Positions,
  type StatusResponse,
} from "@parley/protocol";
import type { Snapshot, Unavailable } from "@parley/raft";
import { ChatService } from "../../chat/src/server/chat-service.ts";
import { ClusterService } from "../../chat/src/server/cluster-service.ts";
import { Operators } from "../../chat/src/server/operators.ts";
import { Backpressure } from "./backpressure.ts";
import { ClusterClock, timeLeap } from "./cluster-clock.ts";
import { ClusterObserver } from "./cluster-view.ts";
import type { NodeConfig } from "./config.ts";
import { DiskWatch } from "./disk-watch.ts";
import { LeaderRequests } from "./leader-requests.ts";
import { LeadershipTransfer } from "./leadership-transfer.ts";
import { ConfigChanges } from "./membership/config-changes.ts";
import { JoinRequests } from "./membership/join-requests.ts";
import type { Members } from "./membership/members.ts";
import { memberIds, standingOf } from "./membership/membership.ts";
import { MembershipChanges } from "./membership/membership-changes.ts";
import { outOfTheCluster, removedError } from "./membership/removal.ts";
import { settingsOf } from "./membership/settings.ts";
import { StateVersions } from "./membership/state-versions.ts";
import type { NodeMetrics } from "./metrics.ts";
import { Gossip } from "./peers/gossip.ts";
import { PeerFrames } from "./peers/peer-frames.ts";
import { PeerLiveness } from "./peers/peer-liveness.ts";
import type { PeerMesh } from "./peers/peer-mesh.ts";
import { Presence } from "./peers/presence.ts";
import type { ChatStoreState, NodePorts, Timer } from "./ports.ts";
import { PreferredLeader } from "./preferred-leader.ts";
import { ProgressWatch } from "./progress-watch.ts";
import type {
  AppliedListener,
  PresenceListener,
  ProposeOptions,
  Proposer,
  Replica,
  TypingListener,
} from "./replica.ts";
import { AppliedWaiters } from "./replication/applied-waiters.ts";
import { Driver, lookMsOf } from "./replication/driver.ts";
import type { LogCache } from "./replication/log-cache.ts";
import { LogCompaction } from "./replication/log-compaction.ts";
import { Proposals } from "./replication/proposals.ts";
import { ReadRounds } from "./replication/read-rounds.ts";
import { SilenceWatch } from "./silence-watch.ts";
import { SnapshotExchange } from "./snapshots/snapshot-exchange.ts";
import type { ChatFileDamaged } from "./snapshots/snapshot-ports.ts";
import { StorageWatch } from "./storage-watch.ts";

/** What a running node offers to the transports. */
export interface NodeServices {
  readonly chat: ChatService;
  readonly cluster: ClusterService;
}

/** While nothing happens, chores wait so long: with the usual heartbeats, for each fourth look. */
const CHORES_MS = 180;
/** A disk that has not synced for this long makes a leader hand leadership over. */
const DISK_STALL_MS = 1_000;
/** All disks may be nearly full, and then leadership must not go round and round. */
const LOW_DISK_HAND_OVER_MS = 10_000;

/** Without a majority a command would wait for ever. */
const SWEEP_MS_MAX = 5_000;

/** How long a node whose chat file is damaged may take to hand over and to answer its clients. */
const DAMAGED_GRACE_MS = 3_000;

/** How long a removed server's clients may take to get their answers. */
const REMOVED_GRACE_MS = 2_000;
/** By then every voter in contact with the leader has heard that the change is complete. */
const PARTING_MS = 5_000;

export interface RunningNodeParts {
  readonly config: NodeConfig;
  readonly machine: NodePorts;
  readonly record: BootstrapRecord;
  readonly members: Members;
  readonly mesh: PeerMesh;
  readonly cache: LogCache;
  readonly accessCache: AccessCache;
  readonly applied: number;
  readonly fatal: (error: unknown) => void;
}

export class RunningNode implements Replica {
  readonly accessCache: AccessCache;
  readonly services: NodeServices;
  readonly #record: BootstrapRecord;
  readonly #ports: NodePorts;
  readonly #clock: ClusterClock;
  readonly #mesh: PeerMesh;
  readonly #members: Members;
  /** This node has no chat state. */
  readonly #isWitness: boolean;
  readonly #driver: Driver;
  readonly #cache: LogCache;
  readonly #liveness: PeerLiveness;
  readonly #presence = new Presence();
  readonly #proposals: Proposals;
  readonly #reads: ReadRounds;
  readonly #waiters: AppliedWaiters;
  readonly #observer: ClusterObserver;
  readonly #gossip: Gossip;
  readonly #leadershipTransfer: LeadershipTransfer;
  readonly #silence: SilenceWatch;
  readonly #disk: DiskWatch;
  /** Copies of the chat file, to and from peers. */
  readonly snapshots: SnapshotExchange;
  readonly #compaction: LogCompaction;
  readonly #storage: StorageWatch;
  readonly #progress: ProgressWatch;
  readonly #versions: StateVersions;
  readonly #configChanges: ConfigChanges;
  readonly #preferred: PreferredLeader;
  readonly #configuredPriority: number;
  readonly #requests: LeaderRequests;
  readonly #backpressure: Backpressure;
  readonly #frames: PeerFrames;
  readonly #joinRequests: JoinRequests;
  readonly #listeners: AppliedListener[] = [];
  readonly #viewListeners: ((view: ClusterView) => void)[] = [];
  readonly #choresMs: number;
  #choresDueMs = 0;
  #applied: number;
  #timer: Timer | undefined;
  #lastView: ClusterView | undefined;
  #leadersSeen = 0;
  #lastLeadership = "";
  #isClockOff = false;
  #lowDiskHandOverMs = Number.NEGATIVE_INFINITY;
  #stopping = false;
  #halted = false;
  #removed = false;

  constructor(parts: RunningNodeParts) {
    const { config, machine, record, members, mesh, cache, accessCache, applied, fatal } = parts;
    const { tuning, nodeId } = config;
    const electionMs = tuning.electionTicks * tuning.tickMs;
    const freshMs = 2 * electionMs;
    // Gossip is a chore, and all that followers hear of each other.
    this.#choresMs = Math.min(CHORES_MS, freshMs / 3);
    this.#liveness = new PeerLiveness(machine.clock, freshMs);
    // From here on nobody sees the time of this machine alone.
    const clock = new ClusterClock(machine.clock, members, this.#liveness, accessCache);
    const ports: NodePorts = { ...machine, clock };
    const { random, chatStore } = ports;
    this.#clock = clock;
    this.#ports = ports;
    this.#mesh = mesh;
    this.#cache = cache;
    this.#record = record;
    this.#members = members;
    this.#isWitness = members.isWitness(members.raftId);
    this.accessCache = accessCache;
    this.#applied = applied;
    this.#driver = new Driver({
      raftId: members.raftId,
      applied,
      cache,
      tuning,
      ports,
      events: {
        send: (message) => this.#frames.send(message),
        flush: () => this.#frames.flush(),
        propose: () => this.#proposals.flush(),
        isAwaited: (index) => this.#proposals.awaits(index) || this.#waiters.awaits(index),
        look: () => this.#look(),
        onApplied: (batch) => this.#onApplied(batch),
        onInstalled: (chat) => this.#onInstalled(chat),
        onReadState: (state) => this.#reads.confirmed(state.context, state.index),
        onConfChange: (index, change, confState) => members.apply(index, change, confState),
        onLeadershipChanged: () => this.#onLeadershipChanged(),
        onFatal: fatal,
      },
      membership: members,
    });
    this.#disk = new DiskWatch(ports, tuning.diskReserveBytes, (error) => {
      if (!this.#halted) fatal(error);
    });
    this.#proposals = new Proposals({
      driver: this.#driver,
      mesh,
      clock,
      accessCache,
      refusal: () => this.#backpressure.forPeers(),
    });
    this.#reads = new ReadRounds(
      (context) => this.#askReadIndex(context),
      clock,
      random,
      tuning.pendingReadsMax,
    );
    this.#waiters = new AppliedWaiters(clock, tuning.pendingReadsMax, applied);
    this.#versions = new StateVersions(
      config.stateVersion ?? STATE_VERSION,
      accessCache,
      members,
      this.#liveness,
      this.#driver,
      ports,
    );
    this.#observer = new ClusterObserver({
      clusterId: record.clusterId,
      members,
      raft: this.#driver.raft,
      liveness: this.#liveness,
      clock,
      applied: () => this.#applied,
      isConnected: (peerId) => mesh.isUp(peerId),
      storage: () => this.#storage.now,
      versions: { known: this.#versions.known, state: () => accessCache.stateVersion },
      priority: () => this.#priority,
      snapshotInFlight: (peerId) => this.snapshots.sender.underWay(peerId),
    });
    this.#gossip = new Gossip(
      mesh,
      this.#observer,
      this.#liveness,
      this.#presence,
      clock,
      freshMs / 3,
    );
    this.#leadershipTransfer = new LeadershipTransfer(
      tuning,
      members,
      this.#driver,
      this.#liveness,
      ports,
    );
    this.#silence = new SilenceWatch(
      this.#driver,
      this.#liveness,
      mesh,
      { lookMs: lookMsOf(tuning), electionMs },
      () => this.#leadershipTransfer.cutOff(),
    );
    const toldRecord = { ...record, settings: settingsOf(tuning) };
    this.#configChanges = new ConfigChanges({
      record: toldRecord,
      members,
      driver: this.#driver,
      liveness: this.#liveness,
      leadershipTransfer: this.#leadershipTransfer,
      versions: this.#versions,
      settings: {
        deadMs: tuning.autopilotDeadMs,
        votersMin: tuning.autopilotVotersMin,
        caughtUpEntries: tuning.caughtUpEntries,
      },
      isConnected: (peerId) => mesh.isUp(peerId),
      ports,
    });
    this.#configuredPriority = config.priority ?? 0;
    this.#preferred = new PreferredLeader(
      members,
      this.#driver,
      this.#liveness,
      this.#leadershipTransfer,
      clock,
    );
    this.#requests = new LeaderRequests(this.#driver, mesh, clock, random, this.#configChanges);
    this.#joinRequests = new JoinRequests(
      toldRecord,
      members,
      mesh,
      this.#configChanges,
      this.#requests,
      ports,
    );
    this.#progress = new ProgressWatch(clock);
    this.#storage = new StorageWatch(ports, () => ({
      compactedIndex: cache.compactedIndex,
      logBytes: this.#compaction.sizeBytes,
      dataFloor: Number.isFinite(this.#driver.dataFloor) ? this.#driver.dataFloor : 0,
      diskLow: this.#disk.isLow,
      copies: this.snapshots.cache.usage,
    }));
    this.snapshots = new SnapshotExchange({
      driver: this.#driver,
      mesh,
      members,
      logCache: cache,
      tuning,
      ports,
      onDamaged: (error) => this.#chatDamaged(error, cache.compactedIndex, fatal),
    });
    this.#compaction = new LogCompaction(
      cache,
      tuning,
      { ...ports, sweep: () => this.#sweep() },
      () => ({
        neededFrom: Math.min(this.snapshots.neededFrom, this.#neededByFollowers()),
        copyBytes: this.snapshots.cache.largestBytes,
        dataFloor: this.#driver.dataFloor,
      }),
      (error) => {
        if (!this.#halted) fatal(error);
      },
    );
    this.#backpressure = new Backpressure(
      members,
      this.#driver,
      this.#disk,
      this.#progress,
      this.#compaction,
      () => this.#stopping,
    );
    this.#frames = new PeerFrames({
      members,
      mesh,
      driver: this.#driver,
      cache,
      liveness: this.#liveness,
      clock,
      proposals: this.#proposals,
      snapshots: this.snapshots,
      requests: this.#requests,
      gossip: this.#gossip,
      logger: ports.logger,
    });
    const chat = new ChatService({
      replica: this,
      chatStore,
      clock,
      random,
      hasher: ports.hasher,
      sha256: ports.sha256,
      logger: ports.logger,
      tuning,
      nodeId,
      isWitness: this.#isWitness,
      setupTokenHash: record.setupTokenHash,
      // The record speaks for the instance as it was made; a node of one that was recovered, or moved, for itself.
      inviteOnlyByDefault: record.setupTokenHash.length > 0 || config.inviteOnlyByDefault,
    });
    const cluster = new ClusterService({
      replica: this,
      chatStore,
      clock,
      snapshots: this.snapshots,
      changes: new MembershipChanges(this.#requests, members, () => this.#driver.raft.lead),
      operators: new Operators({
        replica: this,
        authentication: chat.authentication,
        logger: ports.logger,
        tokenHash: config.operatorTokenHash,
        isWitness: this.#isWitness,
      }),
      requiresLogin: config.statusRequiresLogin,
      isWitness: this.#isWitness,
    });
    this.services = { chat, cluster };
    members.onChanged(() => this.#onMembersChanged());
  }

  /** Undefined unless the first account is still to come and needs the token with this hash. */
  get awaitedSetupHash(): Uint8Array | undefined {
    // Whoever registers does so elsewhere.
    if (this.#isWitness) return undefined;
    const { setupTokenHash } = this.#record;
    return setupTokenHash.length === 0 || this.accessCache.hasOwner ? undefined : setupTokenHash;
  }

  // ---- Replica ---------------------------------------------------------------------------------

  get appliedRevision(): number {
    return this.#applied;
  }

  get pendingWrites(): number {
    return this.#proposals.pending;
  }

  propose(command: Command, proposer: Proposer): void {
    const refusal = this.#backpressure.forClients();
    if (refusal !== undefined) proposer.onFailed(refusal);
    else this.#proposals.propose(encode(Command, command), proposer);
  }

  readIndex(options: ProposeOptions): Promise<number> {
    return this.#reads.read(options.deadlineMs);
  }

  waitApplied(revision: number, options: ProposeOptions): Promise<void> {
    if (revision > this.#applied) this.#driver.schedulePump();
    return this.#waiters.wait(revision, options.deadlineMs);
  }

  onApplied(listener: AppliedListener): void {
    this.#listeners.push(listener);
  }

  view(): ClusterView {
    return this.#observer.view();
  }

  onViewChanged(listener: (view: ClusterView) => void): void {
    this.#viewListeners.push(listener);
  }

  status(): StatusResponse {
    return this.#observer.status();
  }

  replicasAt(revision: number): number {
    return this.#observer.replicasAt(revision);
  }

  positions(): Positions {
    return this.#observer.positions();
  }

  staleMs(): number {
    return this.#liveness.staleMs();
  }

  isOnline(accountId: number): boolean {
    return this.#presence.isOnline(accountId);
  }

  setLocalPresence(accountId: number, online: boolean): void {
    this.#presence.setLocal(accountId, online);
  }

  onPresence(listener: PresenceListener): void {
    this.#presence.onChanged(listener);
  }

  tellTyping(roomId: number, accountId: number): void {
    this.#gossip.tellTyping(roomId, accountId);
    this.#driver.schedulePump();
  }

  onTyping(listener: TypingListener): void {
    this.#gossip.onTyping(listener);
  }

  metrics(): NodeMetrics {
    const { leaderId, term, hasQuorum, staleMs, members } = this.status();
    return {
      ...this.services.chat.load,
      isLeader: leaderId === this.#members.self.nodeId,
      leaderId,
      term,
      commitIndex: this.#driver.raft.commit,
      appliedIndex: this.#applied,
      hasQuorum,
      staleMs,
      members: members.map(({ id, term, lag, lastContactMs, healthy }) => ({
        id,
        lag: term === 0 ? undefined : lag,
        lastContactMs,
        healthy,
      })),
      leadersSeen: this.#leadersSeen,
      stalls: this.#driver.stalls,
      proposals: this.#proposals.pending,
      ...this.#proposals.counts,
      copiesMade: this.snapshots.cache.made,
      copiesSent: this.snapshots.sender.sent,
      copiesInstalled: this.snapshots.installed,
      compactions: this.#compaction.truncations,
      diskStallMs: this.#driver.diskStallMs(),
      sentFileBytes: this.accessCache.fileUse.bytes,
      sentFileBytesMax: this.accessCache.fileUse.quotaBytes,
      clockAheadMs: this.#clock.aheadMs(this.#members.raftId),
    };
  }

  // ---- Life ------------------------------------------------------------------------------------

  start(): void {
    this.#driver.start();
    const { voters } = this.#members.membership;
    if (voters.length === 1 && voters[0] === this.#members.raftId) {
      this.#driver.guard(() => this.#driver.raft.campaign());
    }
    this.#connect();
  }

  /** Hands leadership over, lets clients go, finishes what is under way; `graceMs` at the most. */
  async stop(graceMs: number): Promise<void> {
    this.#stopping = true;
    const { clock } = this.#ports;
    const deadline = clock.monotonicMs() + graceMs;
    // Half of the time is for the clients' answers, whoever leads.
    await this.#until(
      clock.monotonicMs() + graceMs / 2,
      () => !this.#leadershipTransfer.handOver("the node is stopping"),
    );
    await this.services.chat.close(Math.max(0, deadline - clock.monotonicMs()));
    await this.#until(deadline, () => this.#driver.isQuiet);
    this.halt();
  }

  /**
   * The chat file is damaged, and nobody can get a copy of it from here: this node stops as it does when it reads what is damaged, but hands
   * leadership over before. Started again it puts the file aside and gets a copy from the others. So it goes on
   * as long as no other node could give it one.
   */
  #chatDamaged(
    error: ChatFileDamaged,
    compactedIndex: number,
    fatal: (error: unknown) => void,
  ): void {
    if (this.#stopping || this.#removed || !this.#isReplaceable(compactedIndex)) return;
    this.#ports.logger.error({ event: "damaged" }, `this node stops: ${error.message}`);
    this.stop(DAMAGED_GRACE_MS).then(() => fatal(error), fatal);
  }

  /** Another node with the chat leads, or can: one that the log still catches up. */
  #isReplaceable(compactedIndex: number): boolean {
    const { raft } = this.#driver;
    if (raft.state !== "StateLeader") {
      return raft.lead !== 0 && !this.#members.isWitness(raft.lead);
    }
    const { voters } = this.#members.membership;
    return [...raft.status().progress].some(
      ([id, { match }]) =>
        id !== raft.id &&
        voters.includes(id) &&
        !this.#members.isWitness(id) &&
        this.#liveness.isLive(id) &&
        this.#mesh.isUp(id) &&
        match > compactedIndex,
    );
  }

  /** Stops at once; what waits is told. */
  halt(): void {
    if (this.#halted) return;
    this.#halted = true;
    this.#stopping = true;
    this.#timer?.cancel();
    this.#driver.stop();
    this.#silence.close();
    this.snapshots.close();
    this.#proposals.close();
    this.#reads.close();
    this.#waiters.close();
    this.#requests.close();
  }

  /** For the core: what the follower `to` gets that the log can't catch up; no further than `indexMax`. */
  snapshotFor(to: number, indexMax: number): Snapshot | Unavailable {
    return this.#frames.snapshotFor(to, indexMax);
  }

  /** Entries that a follower far behind needs have come from disk. */
  entriesLoaded(): void {
    this.#driver.entriesLoaded();
  }

  // ---- Peers -----------------------------------------------------------------------------------

  peerUp(peerId: number): void {
    this.#choresDueMs = 0;
    this.#gossip.greet(peerId);
    this.#leadershipTransfer.peerUp();
    if (this.#driver.raft.lead === peerId) this.#proposals.retry();
    this.#driver.schedulePump();
  }

  peerDown(peerId: number): void {
    this.#driver.guard(() => this.#driver.raft.reportUnreachable(peerId));
    this.#proposals.onLinkLost(peerId);
    this.#driver.schedulePump();
  }

  peerDead(peerId: number): void {
    this.#leadershipTransfer.peerDead(peerId);
  }

  /** The link from a peer ended, and with it perhaps answers that were on their way. */
  peerSilent(peerId: number): void {
    this.#proposals.onLinkLost(peerId);
    this.#proposals.retry();
  }

  /** What this node says of its log in its hello to a peer. */
  reachFor(raftId: number): LogReach {
    return this.#driver.reachFor(raftId);
  }

  introduced(raftId: number, reach: LogReach): void {
    this.#driver.introduced(raftId, reach);
  }

  /** A peer refused this node's hello. */
  rejected(peerId: number, error: ParleyError): void {
    const peer = this.#members.nodeIdOf(peerId);
    // A raft id that was removed never comes back, so one member's word is enough.
    if (error.reason === "REMOVED") this.#leave(`n${peer} says so`);
    else if (error.reason !== "NOT_READY") {
      this.#ports.logger.warn(
        { peer, reason: error.reason },
        `refused by n${peer}: ${error.message}`,
      );
    }
  }

  /** There is room on the link to a peer again. */
  peerDrained(peerId: number): void {
    // What was dropped may have said who came and went.
    this.#gossip.greet(peerId);
    if (this.#driver.raft.lead === peerId) this.#proposals.retry();
    this.#driver.schedulePump();
  }

  receive(peerId: number, frame: PeerFrame): void {
    if (!this.#halted) this.#frames.receive(peerId, frame);
  }

  // ---- Applied entries, reads, leadership -------------------------------------------------------

  #onApplied(batch: AppliedBatch): void {
    this.#choresDueMs = 0;
    this.#observer.invalidate();
    const { time } = this.accessCache;
    for (const entry of batch.entries) {
      this.accessCache.applyEntry(entry);
      this.#applied = entry.index;
      for (const listener of this.#listeners) listener.onEntry(entry);
      this.#proposals.onApplied(entry);
    }
    this.#applied = batch.appliedIndex;
    this.#waiters.applied(batch.appliedIndex);
    for (const listener of this.#listeners) listener.onBatchEnd(batch);
    const leap = timeLeap(time, this.accessCache.time);
    if (leap !== undefined) this.#ports.logger.warn({ event: "clock" }, leap);
  }

  /** The state jumped: whoever waited for something below it gets it from there. */
  #onInstalled({ accessCache, confState, confStateIndex = 0 }: ChatStoreState): void {
    this.#observer.invalidate();
    const asOf = Math.max(accessCache.appliedIndex, confStateIndex);
    if (confState !== undefined) this.#members.replace(confState, asOf);
    this.accessCache.load(accessCache);
    if (confState !== undefined) this.#members.replace(confState, asOf);
    for (const listener of this.#listeners) listener.onJump();
    this.#applied = accessCache.appliedIndex;
    this.#proposals.onJump(accessCache.appliedIndex);
    this.#waiters.applied(accessCache.appliedIndex);
  }

  /** The state has this version already, so the command does nothing but what every command does. */
  #sweep(): Promise<AppliedEntry> {
    const deadlineMs = this.#ports.clock.monotonicMs() + SWEEP_MS_MAX;
    const command = raiseStateVersionCommand(this.accessCache.stateVersion);
    return new Promise((onApplied, onFailed) => {
      this.propose(command, { deadlineMs, onApplied, onFailed });
    });
  }

  /** The first entry that some follower in contact still needs; infinity where this node doesn't lead. */
  #neededByFollowers(): number {
    let lowest = Number.POSITIVE_INFINITY;
    for (const [id, { match }] of this.#driver.raft.status().progress) {
      if (this.#liveness.isLive(id)) lowest = Math.min(lowest, match + 1);
    }
    return lowest;
  }

  // ---- Membership ------------------------------------------------------------------------------

  #onMembersChanged(): void {
    this.#observer.invalidate();
    this.#liveness.keep(
      new Set([
        ...memberIds(this.#members.membership),
        ...this.#members.peers().map((p) => p.raftId),
      ]),
    );
    if (this.#halted || this.#removed) return;
    if (this.#members.standing === "removed") {
      // Not in the middle of a batch: what it holds has happened, and whoever waits for it is told so.
      this.#ports.clock.after(0, () => this.#leave("it was removed by an operator"));
    }
    this.#connect();
    this.#admit(true);
    this.#tellView();
  }

  /** Answers the servers that ask this node for admission. */
  #admit(hurry: boolean): void {
    const { state, lead } = this.#driver.raft;
    this.#joinRequests.tick(state === "StateLeader", lead, hurry);
  }

  /**
   * Removed for good: serves no more, sends its clients to the others, and says so. But voters that have yet to hear that the change is complete need
   * this one's vote if the leader dies now (P6), so it gives that for a while.
   */
  #leave(why: string): void {
    if (this.#halted || this.#removed) return;
    this.#removed = true;
    this.#members.removed();
    this.#ports.logger.warn(
      { event: "removed" },
      `this server has been removed from the cluster and serves no more: ${why}`,
    );
    this.#timer = this.#ports.clock.after(PARTING_MS, () => this.#part());
    this.#proposals.close();
    this.#reads.close();
    this.#waiters.close();
    this.#requests.close();
    // That it is removed is news, whoever is said to lead.
    this.#lastView = undefined;
    this.#tellView();
    this.services.chat.close(REMOVED_GRACE_MS).catch((error: unknown) => {
      this.#ports.logger.error({ error: String(error) }, "sending the clients away failed");
    });
  }

  #part(): void {
    this.#driver.stop();
    const farewell = outOfTheCluster();
    this.#mesh.connect([], () => farewell);
  }

  #connect(): void {
    this.#mesh.connect(this.#members.peers(), (raftId) =>
      standingOf(this.#members.membership, raftId) === "removed" ? removedError() : undefined,
    );
  }

  #askReadIndex(context: Uint8Array): boolean {
    let asked = false;
    this.#driver.guard(() => {
      asked = this.#driver.raft.readIndex(context).ok;
    });
    this.#driver.schedulePump();
    return asked;
  }

  #onLeadershipChanged(): void {
    this.#choresDueMs = 0;
    const { state, lead, term } = this.#driver.raft;
    if (state === "StateLeader") this.#liveness.heardLeader();
    if (lead !== 0) {
      const leadership = `${term} ${lead}`;
      if (leadership !== this.#lastLeadership) this.#leadersSeen += 1;
      this.#lastLeadership = leadership;
      this.#proposals.retry();
      this.#reads.poke(true);
    }
    this.#tellView();
  }

  #tellView(): void {
    this.#observer.lookAtMembers(this.#ports.clock.monotonicMs());
    const view = this.#observer.view();
    const last = this.#lastView;
    if (last !== undefined && isSameView(view, last)) return;
    this.#lastView = view;
    for (const listener of this.#viewListeners) listener(view);
  }

  // ---- Housekeeping ----------------------------------------------------------------------------

  #look(): void {
    if (this.#removed) return;
    const { raft } = this.#driver;
    if (raft.state === "StateLeader") this.#liveness.leading(raft.id, this.#members.membership);
    this.#silence.look();
    this.#proposals.tick();
    this.#reads.poke(false);
    this.#lookForProgress();
    const now = this.#clock.monotonicMs();
    if (now < this.#choresDueMs) return;
    this.#choresDueMs = now + this.#choresMs;
    this.#doChores();
  }

  #doChores(): void {
    if (this.#driver.raft.state === "StateLeader") {
      this.#configChanges.tick();
      this.#spareDisk();
      this.#preferred.tick(this.#priority);
    }
    this.#admit(false);
    this.#gossip.tell();
    this.#tellView();
    this.#disk.check();
    this.#compaction.check(this.#applied);
    this.#cache.release(Math.min(this.#driver.raft.applied, this.#neededByFollowers()));
    this.snapshots.tidy();
    this.#storage.check();
    this.#versions.noteInLog();
    this.#lookAtClock();
  }

  /** Clients' writes would wait for as long as this node is stuck: they are better off elsewhere. */
  #lookForProgress(): void {
    const { raft } = this.#driver;
    const committed = this.#liveness.reportOf(raft.lead)?.commitIndex ?? 0;
    if (this.#progress.look(this.#applied, committed)) this.#proposals.giveUp();
  }

  /** The chat goes by what most clocks say. But somebody has to set this one. */
  #lookAtClock(): void {
    const difference = this.#clock.differenceOf(this.#members.raftId);
    const isOff = difference !== "";
    if (isOff === this.#isClockOff) return;
    this.#isClockOff = isOff;
    const text = isOff
      ? `this server's clock is ${difference} the chat's time; set whichever is wrong`
      : "this server's clock is right again";
    this.#ports.logger.warn({ event: "clock" }, text);
  }

  /** What it was told, unless it would hand leadership over again at once. */
  get #priority(): number {
    const isUnfit =
      this.#stopping || this.#disk.isLow || this.#driver.diskStallMs() > DISK_STALL_MS / 2;
    return isUnfit ? 0 : this.#configuredPriority;
  }

  /** A leader whose disk is slow or nearly full lets another one lead. */
  #spareDisk(): void {
    if (this.#driver.diskStallMs() > DISK_STALL_MS) {
      this.#leadershipTransfer.handOver("the disk stalls");
      return;
    }
    const now = this.#ports.clock.monotonicMs();
    if (!this.#disk.isLow || now - this.#lowDiskHandOverMs < LOW_DISK_HAND_OVER_MS) return;
    this.#lowDiskHandOverMs = now;
    this.#leadershipTransfer.handOver("the disk is nearly full");
  }

  #until(deadlineMs: number, done: () => boolean): Promise<void> {
    const { clock } = this.#ports;
    return new Promise((resolve) => {
      const look = () => {
        if (this.#halted || done() || clock.monotonicMs() >= deadlineMs) resolve();
        else clock.after(5, look);
      };
      look();
    });
  }
}

/** As far as listeners are concerned; the age of the data grows by itself. */
function isSameView(a: ClusterView, b: ClusterView): boolean {
  if (a.leaderId !== b.leaderId || a.term !== b.term || a.hasQuorum !== b.hasQuorum) return false;
  if (a.members !== b.members) return false;
  if (a.nodes === b.nodes) return true;
  const names = ({ nodes }: ClusterView) => nodes.map(({ id, address }) => `${id} ${address}`);
  return names(a).join(" ") === names(b).join(" ");
}
