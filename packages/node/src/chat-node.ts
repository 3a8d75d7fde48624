// A Parley server: a node of the cluster whose state machine is the chat.

import {
  AccessCache,
  type AppliedEntry,
  checkCommand,
  DATES_SINCE,
  raiseStateVersionCommand,
  STATE_VERSION,
  stampCommand,
  versionNeeded,
} from "@parley/chat";
import type { ServiceLoad } from "@parley/chat/service/chat-service";
import type { NodeConfig } from "@parley/chat/service/config";
import type { ChatStore, ChatStoreState, NodePorts } from "@parley/chat/service/ports";
import type { Replica } from "@parley/chat/service/replica";
import {
  type ClusterMetrics,
  ClusterNode,
  type StateMachine,
  type StoredState,
} from "@parley/cluster";
import { Command, encode } from "@parley/protocol";
import { type BackupSource, backupSourceOf } from "./backup.ts";
import { ChatReplica, type NodeServices } from "./chat-replica.ts";

/** Nothing in it names an account, a room or a caller. */
export interface NodeMetrics extends ClusterMetrics, ServiceLoad {
  /** What uploaded files take, and their quota. */
  readonly sentFileBytes: number;
  readonly sentFileBytesMax: number;
}

/** All that it offers is undefined until `start` resolves. */
export class ChatNode {
  readonly #node: ClusterNode<AppliedEntry>;
  #chat: ChatReplica | undefined;
  #backupSource: BackupSource | undefined;

  constructor(config: NodeConfig, ports: NodePorts) {
    const { stateVersion = STATE_VERSION, setupTokenHash = new Uint8Array() } = config;
    const accessCache = new AccessCache();
    this.#node = new ClusterNode(
      { ...config, stateVersion, recordFields: { setupTokenHash } },
      { ...ports, store: ports.chatStore, machine: stateMachine(ports.chatStore, accessCache) },
      (log) => {
        this.#chat = new ChatReplica(log, accessCache, config, ports);
        this.#backupSource = backupSourceOf(log);
        return this.#chat;
      },
    );
  }

  start(): Promise<void> {
    return this.#node.start();
  }

  stop(options: { readonly graceMs: number }): Promise<void> {
    return this.#node.stop(options);
  }

  /** Known at every stage of the start, unlike the rest. */
  get condition(): Pick<ClusterNode<AppliedEntry>, "waitingFor" | "diverged" | "repairs"> {
    return this.#node;
  }

  get replica(): Replica | undefined {
    return this.#chat?.replica;
  }

  get backupSource(): BackupSource | undefined {
    return this.#backupSource;
  }

  get services(): NodeServices | undefined {
    return this.#chat?.services;
  }

  /** SHA-256 of the set-up token, while the first account is still to come and needs it. */
  get awaitedSetupHash(): Uint8Array | undefined {
    return this.#chat?.awaitedSetupHash;
  }

  metrics(): NodeMetrics | undefined {
    const cluster = this.#node.metrics();
    if (cluster === undefined || this.#chat === undefined) return undefined;
    const { load } = this.#chat.services.chat;
    const { bytes, quotaBytes } = this.#chat.accessCache.fileUse;
    return { ...load, ...cluster, sentFileBytes: bytes, sentFileBytesMax: quotaBytes };
  }
}

function stateMachine(store: ChatStore, accessCache: AccessCache): StateMachine {
  const stateOf = (chat: ChatStoreState): StoredState => ({
    appliedIndex: chat.accessCache.appliedIndex,
    appliedTerm: chat.accessCache.appliedTerm,
    repairs: chat.repairs ?? [],
    membership: chat.confState,
    membershipIndex: Math.max(chat.accessCache.appliedIndex, chat.confStateIndex ?? 0),
    restore: () => accessCache.load(chat.accessCache),
  });
  return {
    get version() {
      return accessCache.stateVersion;
    },
    get dateMs() {
      return accessCache.time.dateMs;
    },
    get keepsTime() {
      return accessCache.stateVersion >= DATES_SINCE;
    },
    check: checkCommand,
    stamp: stampCommand,
    versionNeeded,
    versionCommand: (version) => encode(Command, raiseStateVersionCommand(version)),
    open: (initial, logBeginsAfter) => store.open(initial, logBeginsAfter).then(stateOf),
    async install(head, hardState) {
      const { log, chat } = await store.install(head, hardState);
      return { log, state: stateOf(chat) };
    },
  };
}
