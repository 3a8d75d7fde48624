// A node of the cluster whose state machine is the chat. It builds the parts and hands them out.
// No request passes through it.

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
  type ReplicatedLog,
  type StateMachine,
  type StoredState,
} from "@parley/cluster";
import { Command, encode } from "@parley/protocol";
import { type ChatJobHost, jobHostOf } from "./job-host.ts";
import { replicaOf } from "./replica.ts";
import { type NodeServices, servicesOf } from "./services.ts";

/** Nothing in it names an account, a room or a caller. */
export interface NodeMetrics extends ClusterMetrics, ServiceLoad {
  /** What uploaded files take, and their quota. */
  readonly sentFileBytes: number;
  readonly sentFileBytesMax: number;
}

/** What exists once the node is a member and has its state. */
interface Serving {
  readonly log: ReplicatedLog;
  readonly replica: Replica;
  readonly services: NodeServices;
  readonly jobHost: ChatJobHost;
}

/** All that it offers is undefined until `start` resolves. */
export class ChatNode {
  readonly #node: ClusterNode<AppliedEntry>;
  readonly #accessCache = new AccessCache();
  #serving: Serving | undefined;

  constructor(config: NodeConfig, ports: NodePorts) {
    const { stateVersion = STATE_VERSION, setupTokenHash = new Uint8Array() } = config;
    const accessCache = this.#accessCache;
    this.#node = new ClusterNode(
      { ...config, stateVersion, recordFields: { setupTokenHash } },
      { ...ports, store: ports.chatStore, machine: stateMachine(ports.chatStore, accessCache) },
      (log) => {
        const { replica, application } = replicaOf(log, accessCache, ports.logger);
        const services = servicesOf(replica, log, config, ports);
        this.#serving = {
          log,
          replica,
          services,
          jobHost: jobHostOf(config.nodeId, replica, log, ports),
        };
        return { ...application, close: (graceMs) => services.chat.close(graceMs) };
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
    return this.#serving?.replica;
  }

  get jobHost(): ChatJobHost | undefined {
    return this.#serving?.jobHost;
  }

  get backupSource(): ChatJobHost | undefined {
    return this.jobHost;
  }

  get services(): NodeServices | undefined {
    return this.#serving?.services;
  }

  /** SHA-256 of the set-up token, while the first account is still to come and needs it. */
  get awaitedSetupHash(): Uint8Array | undefined {
    const log = this.#serving?.log;
    // Nobody registers on a witness.
    if (log === undefined || log.isWitness || this.#accessCache.hasOwner) return undefined;
    const { setupTokenHash } = log.members.record;
    return setupTokenHash.length > 0 ? setupTokenHash : undefined;
  }

  metrics(): NodeMetrics | undefined {
    const cluster = this.#node.metrics();
    if (cluster === undefined || this.#serving === undefined) return undefined;
    const { load } = this.#serving.services.chat;
    const { bytes, quotaBytes } = this.#accessCache.fileUse;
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
