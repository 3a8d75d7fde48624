// Planted bugs of consensus, disks, snapshots of the chat file, and of servers that come and go.
import { type Edit, LIVENESS, type Mutant, NODE_STOPS, onlyFaults } from "./mutant.ts";

/**
 * Short logs and slow snapshots, so that whoever was away for a moment needs one, and much can
 * happen to it.
 */
const SLOW_SNAPSHOTS = {
  damageDisk: false,
  tuning: { logEntriesMax: 40, logTailEntries: 5, copyIdleMs: 3_000, copyChunkBytes: 8 * 1024 },
} as const;

/** Nobody looks into a snapshot that came. */
const UNVERIFIED: readonly Edit[] = [
  {
    file: "packages/store/src/chat/snapshots/head.ts",
    search: "openVerified(db, module)",
    replacement: "module.ChatMachine.open(db)",
  },
];

/** Two witnesses, somebody who is always behind, and logs that are cut as soon as that may be. */
const WITNESSES_BEHIND = {
  nodes: 5,
  witnesses: 2,
  spares: 2,
  damageDisk: false,
  ...onlyFaults({ "slow-link": 3, "disk-stall": 3, "isolate-leader": 1, kill: 2 }, 700_000),
  tuning: { logEntriesMax: 40, logTailEntries: 5 },
} as const;

export const CLUSTER_MUTANTS: readonly Mutant[] = [
  {
    name: "bare-commands-of-earlier-terms",
    what: "entries of earlier terms travel as bare commands, and so arrive in the leader's term",
    edits: [
      {
        file: "packages/cluster/src/peers/raft-messages.ts",
        search: "one.term === term && ",
        replacement: "",
      },
    ],
    caughtBy: ["Log Matching"],
    seedsMax: 3,
  },
  {
    name: "ack-before-durable",
    what: "a follower acknowledges entries before they are on disk",
    edits: [
      {
        file: "packages/raft/src/state.ts",
        search: `      case "MsgAppResp":
        this.messagesAfterAppend.push(`,
        replacement: `      case "MsgAppResp":
        (outgoing.to === this.id ? this.messagesAfterAppend : this.messages).push(`,
      },
    ],
    caughtBy: ["durable promises", "P1 durable"],
    seedsMax: 2,
  },
  {
    name: "answered-by-another-entry",
    what: "a write stays at its index when the leader changes, and takes what is applied there",
    edits: [
      {
        file: "packages/cluster/src/replication/proposals.ts",
        search: `write.stage !== "appended" || write.term !== term`,
        replacement: `write.stage !== "appended"`,
      },
      {
        file: "packages/cluster/src/replication/proposals.ts",
        search: "if (write.term === entry.term)",
        replacement: "if (write.index === entry.index)",
      },
    ],
    // If the other entry is a new leader's empty one, the sender sees an error.
    caughtBy: ["P1 durable", "P2 once", "P7 quick failover"],
    seedsMax: 6,
    worlds: {
      nodes: 3,
      witnesses: 0,
      spares: 0,
      ...onlyFaults({ "isolate-leader": 1 }, 1_000_000),
    },
  },
  {
    name: "batch-waits-for-ever",
    what: "entries that nobody awaits pile up, and their turn never comes",
    edits: [
      {
        file: "packages/cluster/src/time/timers.ts",
        search: "this.#timer = undefined;\n      this.#dueMs =",
        replacement: "this.#dueMs =",
      },
    ],
    caughtBy: [LIVENESS, "P7 quick failover", "old entries"],
    seedsMax: 8,
  },
  {
    name: "heartbeat-commits-past-the-match",
    what: "heartbeats carry the leader's commit index to followers whose logs differ",
    edits: [
      {
        file: "packages/raft/src/replication.ts",
        search: "const commit = Math.min(progress.match, r.log.committed);",
        replacement: "const commit = r.log.committed;",
      },
    ],
    caughtBy: [
      "commit rule",
      "Leader Completeness",
      "State Machine Safety",
      "Log Matching",
      NODE_STOPS,
    ],
    seedsMax: 4,
  },
  {
    name: "deposed-by-who-hears-nothing",
    what: "whoever hears no leader, because it was cut off or removed, gets votes from those who do, and deposes it (thesis, 4.2.3)",
    edits: [
      {
        file: "packages/raft/src/election.ts",
        search: "if (!inLease || isTransfer(m.context)) return false;",
        replacement: "if (!inLease || isTransfer(m.context) || m.term > 0) return false;",
      },
    ],
    // A change of leaders is nothing that worlds count as wrong.
    caughtBy: ["cut_off_in_later_term.txt", "prevote_no_disruption.txt"],
    seedsMax: 1,
    inScenarios: true,
  },
  {
    name: "log-forgotten-too-far",
    what: "the log is forgotten up to what is applied, durably or not",
    edits: [
      {
        file: "packages/cluster/src/replication/log-compaction.ts",
        search: `    let durable = ports.store.durableApplied;
    if (durable < target) durable = await ports.store.checkpoint();
    const index = Math.min(target, durable);`,
        replacement: `    const index = ports.store.durableApplied < 0 ? 0 : target;`,
      },
      // The log would refuse.
      {
        file: "packages/store/src/log/store.ts",
        search: "if (index > applied) {",
        replacement: "if (index > applied && applied < 0) {",
      },
    ],
    caughtBy: ["P1 durable"],
    seedsMax: 3,
  },
  {
    name: "quiet-log-kept",
    what: "the log is forgotten when it is long, and not when it is old",
    edits: [
      {
        file: "packages/cluster/src/replication/log-compaction.ts",
        search: "    const target = Math.max(surplus, dueIndex);",
        replacement: "    const target = dueIndex < 0 ? 0 : surplus;",
      },
    ],
    caughtBy: ["old entries"],
    seedsMax: 1,
    worlds: { tuning: { logAgeMs: 2_000, logEntriesMax: 100_000 } },
  },
  {
    name: "damaged-copy-installed",
    what: "a snapshot is installed although its hashes do not fit",
    edits: [
      {
        file: "packages/store/src/chat/snapshots/head.ts",
        search: "a.bytes === b.bytes && sameBytes(a.sha256, b.sha256)",
        replacement: "a.bytes === b.bytes",
      },
      ...UNVERIFIED,
    ],
    // A client may read the flipped byte, in a file or a message, before hashes are compared.
    caughtBy: ["State Machine Safety", "files", "search", LIVENESS, NODE_STOPS],
    seedsMax: 3,
    worlds: { ...SLOW_SNAPSHOTS, ...onlyFaults({ kill: 2, "copy-damaged": 4 }, 700_000) },
  },
  {
    name: "wiped-node-votes-again",
    what: "a server that lost its disk is taken back under the raft id of its old self",
    edits: [
      {
        file: "packages/cluster/src/reconfiguration/change-plan.ts",
        search: `      { kind: "remove", nodeId: old.raftId },
      { kind: "add-learner", nodeId: raftId },`,
        replacement: `      { kind: "update", nodeId: old.raftId },`,
      },
      {
        file: "packages/cluster/src/reconfiguration/change-plan.ts",
        search: "servers: [{ ...server, raftId, role: old.role }],",
        replacement: "servers: [{ ...server, raftId: old.raftId, role: old.role }],",
      },
    ],
    caughtBy: ["P9 a wiped disk is a new server", "P8 safe growth", NODE_STOPS],
    seedsMax: 6,
    worlds: { spares: 2 },
  },
  {
    name: "removed-server-takes-others-along",
    what: "a removed server gives the reason that tells the others that they are removed",
    edits: [
      {
        file: "packages/cluster/src/errors.ts",
        search: `    "NOT_READY",`,
        replacement: `    "REMOVED",`,
      },
    ],
    caughtBy: [LIVENESS, "P7 quick failover"],
    seedsMax: 12,
    worlds: { spares: 2 },
  },
  {
    name: "copy-with-the-membership-to-come",
    what: "a snapshot is sent with the membership that its leader has appended, not with the one that is in it",
    edits: [
      {
        file: "packages/raft/src/proposals.ts",
        search: "      r.promoting = promotedBy(r, change);",
        replacement: `      r.promoting = promotedBy(r, change);
      const next = nextConfig(r.tracker, r.log.lastIndex(), change);
      if (next.ok) Object.assign(r, { appended: next.config });`,
      },
      {
        file: "packages/raft/src/replication.ts",
        search: `  r.send({ type: "MsgSnap", to, snapshot });`,
        replacement: `  const { appended } = r as { appended?: typeof snapshot.confState };
  r.send({ type: "MsgSnap", to, snapshot: { ...snapshot, confState: appended ?? snapshot.confState } });`,
      },
    ],
    caughtBy: ["P8 safe growth", NODE_STOPS],
    seedsMax: 6,
    // One leader must change the membership and then send a snapshot that it made before.
    worlds: {
      ...SLOW_SNAPSHOTS,
      ...onlyFaults({ kill: 1, "crash-while-copying": 2 }, 1_500_000),
      spares: 2,
      tuning: { ...SLOW_SNAPSHOTS.tuning, copyIdleMs: 20_000 },
    },
  },
  {
    name: "removed-in-one-entry",
    what: "a voter is sent away while those who forget that it was removed would still need it",
    edits: [
      {
        file: "packages/cluster/src/reconfiguration/second-entry.ts",
        search: "keepsVoters(membership, changes) || ",
        replacement: "true || ",
      },
    ],
    caughtBy: ["a removed server is not needed"],
    seedsMax: 6,
    worlds: { nodes: 5, witnesses: 0, spares: 2, operatorGapUs: 1_000_000 },
  },
  {
    name: "autopilot-below-the-minimum",
    what: "a dead voter is replaced although the cluster has fewer voters than it is to have for that",
    edits: [
      {
        file: "packages/cluster/src/reconfiguration/autopilot.ts",
        search: " || voters.length < votersMin) return undefined;",
        replacement: " || voters.length < Math.min(1, votersMin)) return undefined;",
      },
    ],
    caughtBy: ["autopilot"],
    seedsMax: 4,
    worlds: {
      nodes: 5,
      spares: 2,
      witnesses: 0,
      tuning: { autopilotDeadMs: 2_000, autopilotVotersMin: 7 },
    },
  },
  {
    name: "witness-begins-past-the-floor",
    what: "a witness that is behind begins its log where the leader is, not where data voters still are",
    edits: [
      {
        file: "packages/raft/src/replication.ts",
        search: "r.isWitness(to) ? witnessSnapshotMax(r) : NO_LIMIT",
        replacement: "r.isWitness(to) && witnessSnapshotMax(r) < 0 ? 0 : NO_LIMIT",
      },
    ],
    caughtBy: ["data floor"],
    seedsMax: 30,
    worlds: WITNESSES_BEHIND,
  },
  {
    name: "state-version-falls",
    what: "a new leader that has not heard of everybody yet sets the state's version back to what those know whom it hears",
    edits: [
      {
        file: "packages/cluster/src/reconfiguration/state-versions.ts",
        search: "if (version <= this.#underWay()) return;",
        replacement: "if (version === this.#underWay()) return;",
      },
      {
        file: "packages/chat/src/features/cluster/upgrades.ts",
        search: "if (stateVersion <= before) return;",
        replacement: "if (stateVersion === before) return;",
      },
    ],
    caughtBy: ["rolling upgrade"],
    seedsMax: 4,
  },
  {
    name: "leader-believes-its-clock",
    what: "a leader dates messages by its own clock",
    edits: [
      {
        file: "packages/cluster/src/time/cluster-clock.ts",
        search: "return Math.floor(this.#median());",
        replacement: "return this.#own.wallMs();",
      },
    ],
    caughtBy: ["clocks"],
    seedsMax: 6,
    worlds: { upgradeAfterUs: undefined, ...onlyFaults({ "wall-jump": 1 }, 8_000_000) },
  },
];
