// Joins the two halves: the chat's services see a `Replica`, and the cluster sees a `Service`.

import type { AccessCache, AppliedEntry, ChatTime } from "@parley/chat";
import { ChatService } from "@parley/chat/service/chat-service";
import type { NodeConfig } from "@parley/chat/service/config";
import type { Logger, NodePorts } from "@parley/chat/service/ports";
import type { AppliedListener, Replica } from "@parley/chat/service/replica";
import { DIFFERS_MS, type ReplicatedLog, type Service, spanText } from "@parley/cluster";
import { type ClusterView, Command, encode } from "@parley/protocol";
import { ClusterService } from "./cluster-service.ts";
import { Operators } from "./operators.ts";
import { Signals } from "./signals.ts";

/** What a running node offers to the transports. */
export interface NodeServices {
  readonly chat: ChatService;
  readonly cluster: ClusterService;
}

export class ChatReplica implements Service<AppliedEntry> {
  readonly accessCache: AccessCache;
  readonly gossip: Signals;
  readonly replica: Replica;
  readonly services: NodeServices;
  readonly #log: ReplicatedLog;
  readonly #logger: Logger;
  readonly #listeners: AppliedListener[] = [];
  readonly #viewListeners: ((view: ClusterView) => void)[] = [];
  #timeBeforeBatch: ChatTime;

  constructor(log: ReplicatedLog, accessCache: AccessCache, config: NodeConfig, ports: NodePorts) {
    this.#log = log;
    this.#logger = ports.logger;
    this.#timeBeforeBatch = accessCache.time;
    this.accessCache = accessCache;
    this.gossip = new Signals(log);
    this.replica = this.#replicaOf(log, this.gossip);
    this.services = servicesOf(this.replica, log, config, ports);
  }

  #replicaOf(log: ReplicatedLog, signals: Signals): Replica {
    return {
      accessCache: this.accessCache,
      get appliedRevision() {
        return log.applied;
      },
      get pendingWrites() {
        return log.proposals.pending;
      },
      propose: (command, proposer) => log.proposals.propose(encode(Command, command), proposer),
      readIndex: ({ deadlineMs }) => log.reads.readIndex(deadlineMs),
      waitApplied: (revision, { deadlineMs }) => log.reads.waitApplied(revision, deadlineMs),
      onApplied: (listener) => this.#listeners.push(listener),
      view: () => ({ ...log.view.now(), stateVersion: this.accessCache.stateVersion }),
      onViewChanged: (listener) => this.#viewListeners.push(listener),
      status: () => log.status.now(),
      replicasAt: (revision) => log.status.replicasAt(revision),
      positions: () => log.status.positions(),
      staleMs: () => log.liveness.staleMs(),
      isOnline: (accountId) => signals.presence.isOnline(accountId),
      setLocalPresence: (accountId, online) => signals.presence.setLocal(accountId, online),
      onPresence: (listener) => signals.presence.onChanged(listener),
      tellTyping: (roomId, accountId) => signals.tellTyping(roomId, accountId),
      onTyping: (listener) => signals.typingListeners.push(listener),
    };
  }

  get awaitedSetupHash(): Uint8Array | undefined {
    const { setupTokenHash } = this.#log.members.record;
    // Nobody registers on a witness.
    if (this.#log.isWitness || this.accessCache.hasOwner) return undefined;
    return setupTokenHash.length > 0 ? setupTokenHash : undefined;
  }

  onEntry(entry: AppliedEntry): void {
    this.accessCache.advance(entry.index, entry.changes);
    for (const listener of this.#listeners) {
      listener.onEntry?.(entry);
      for (const change of entry.changes) listener.onChange?.(change);
    }
  }

  onBatchEnd(): void {
    for (const listener of this.#listeners) listener.onBatchEnd();
    const leap = timeLeap(this.#timeBeforeBatch, this.accessCache.time);
    if (leap !== undefined) this.#logger.warn({ event: "clock" }, leap);
    this.#timeBeforeBatch = this.accessCache.time;
  }

  onJump(): void {
    this.#timeBeforeBatch = this.accessCache.time;
    for (const listener of this.#listeners) listener.onJump();
  }

  onViewChanged(view: ClusterView): void {
    for (const listener of this.#viewListeners) listener(view);
  }

  close(graceMs: number): Promise<void> {
    return this.services.chat.close(graceMs);
  }
}

function servicesOf(
  replica: Replica,
  log: ReplicatedLog,
  config: NodeConfig,
  ports: NodePorts,
): NodeServices {
  // The services see the cluster's time, never this machine's alone.
  const shared = { ...ports, replica, clock: log.time, isWitness: log.isWitness };
  const { setupTokenHash } = log.members.record;
  const chat = new ChatService({
    ...shared,
    tuning: config.tuning,
    nodeId: config.nodeId,
    setupTokenHash,
    // The record describes the instance as founded. It may have been recovered or moved since.
    inviteOnlyByDefault: setupTokenHash.length > 0 || config.inviteOnlyByDefault,
  });
  const { authentication } = chat;
  const cluster = new ClusterService({
    ...shared,
    snapshots: log.snapshotCache,
    changes: log.requests,
    operators: new Operators({ ...shared, authentication, tokenHash: config.operatorTokenHash }),
    requiresLogin: config.statusRequiresLogin,
  });
  return { chat, cluster };
}

/** A warning if the chat's date moved by much more or less than the time that passed. */
export function timeLeap(before: ChatTime, after: ChatTime): string | undefined {
  const byMs = after.dateMs - before.dateMs - (after.ageMs - before.ageMs);
  if (before.dateMs === 0 || Math.abs(byMs) < DIFFERS_MS) return undefined;
  return byMs > 0
    ? `cluster time jumped ${spanText(byMs)} forward: the cluster was down, or a clock was changed`
    : `cluster time jumped ${spanText(byMs)} back: a clock was changed`;
}
