// Planted bugs of what a node does about disks that are damaged, or go back in time.
import { LOSS_REPORTED } from "../checkers/cluster/losses.ts";
import { type Mutant, NODE_STOPS, onlyFaults } from "./mutant.ts";

/** Three servers of today's program, which stay the same three. */
const PLAIN = {
  ...{ nodes: 3, witnesses: 0, spares: 0, damageDisk: false },
  ...{ datagrams: undefined, upgradeAfterUs: undefined },
} as const;
const LOSSES = { ...PLAIN, ...onlyFaults({ "loss-provoked": 1 }, 12_000_000) };
const REPAIRS = { repairs: "only" } as const;
const A_LOSS = ["P1 durable", "Leader Completeness", "State Machine Safety", "Log Matching"];

const CLAIMS = "packages/cluster/src/integrity/claims.ts";
const POWER_CUT = "packages/cluster/src/integrity/power-cut.ts";
const LOG_REPAIR = "packages/cluster/src/integrity/log-repair.ts";
const INTEGRITY = "packages/cluster/src/integrity/integrity.ts";

export const DISK_MUTANTS: readonly Mutant[] = [
  {
    name: "votes-after-a-power-cut",
    what: "a node that may have lost its newest writes votes as if it had acknowledged none of them",
    edits: [
      {
        file: POWER_CUT,
        search: "this.#isOver || (hasHeardAll && isNewest)",
        replacement: "true",
      },
    ],
    caughtBy: A_LOSS,
    seedsMax: 12,
    worlds: LOSSES,
  },
  {
    name: "doubt-ends-while-alone",
    what: "the wait for proof is counted from the start, and not from when peers connect",
    edits: [
      {
        file: POWER_CUT,
        search: "if (this.#met.size > 0) ",
        replacement: "",
      },
      {
        file: POWER_CUT,
        search: "if (!this.#met.has(raftId)) this.#waitedMs = 0;",
        replacement: "",
      },
    ],
    caughtBy: A_LOSS,
    seedsMax: 24,
    worlds: LOSSES,
  },
  {
    name: "fork-goes-unnoticed",
    what: "a node with committed entries that the leader lacks goes on serving",
    edits: [
      {
        file: INTEGRITY,
        search: "this.condemn({ found, firstIndex, lastIndex, byHash: false });",
        replacement: "void [found, firstIndex, lastIndex];",
      },
      {
        file: INTEGRITY,
        search: "if (firstIndex === undefined) return false;",
        replacement: "if (firstIndex !== 0) return false;",
      },
    ],
    caughtBy: [LOSS_REPORTED, NODE_STOPS],
    seedsMax: 6,
    worlds: LOSSES,
  },
  {
    name: "damage-passes-for-a-crash",
    what: "a log that ends at a damaged group is taken for all that the node ever had",
    edits: [
      {
        file: "packages/store/src/log/recovery.ts",
        search: "doubt: merged(saved.doubt, scan.doubt),",
        replacement: "doubt: merged(saved.doubt, scan.isCut ? undefined : scan.doubt),",
      },
    ],
    caughtBy: [...A_LOSS, NODE_STOPS, "P9 damage is repaired"],
    seedsMax: 4,
    worlds: REPAIRS,
  },
  {
    name: "claim-ignored",
    what: "a node with a damaged log votes by what is left of it",
    edits: [{ file: INTEGRITY, search: " && !repair.objectsTo(candidate);", replacement: ";" }],
    caughtBy: A_LOSS,
    seedsMax: 4,
    worlds: REPAIRS,
  },
  {
    name: "lost-end-passes-for-known",
    what: "a node that doesn't know where its log ended claims only what it knows of",
    edits: [{ file: CLAIMS, search: " || term <= claim.openTerm", replacement: "" }],
    caughtBy: A_LOSS,
    seedsMax: 24,
    worlds: REPAIRS,
  },
  {
    name: "disclaimer-within-the-term",
    what: "a peer's word that it lacks an entry counts, although it may still accept that entry",
    edits: [
      {
        file: CLAIMS,
        search: "raftId !== ownId && term >= claim.storedTerm",
        replacement: "false",
      },
    ],
    caughtBy: A_LOSS,
    seedsMax: 80,
    worlds: REPAIRS,
  },
  {
    name: "restored-changes-not-committed",
    what: "a log that has lost its commit index campaigns among the members of long ago",
    edits: [
      {
        file: "packages/raft/src/log.ts",
        search: "this.commitTo(this.changesIn(this.committed, this.lastIndex()).at(-2) ?? 0);",
        replacement: "",
      },
    ],
    caughtBy: [...A_LOSS, "Election Safety"],
    seedsMax: 12,
    worlds: REPAIRS,
  },
  {
    name: "peers-give-no-entries",
    what: "without a leader, a damaged log is filled only from its own disk",
    edits: [{ file: LOG_REPAIR, search: "[sent, ...this.#ownRuns]", replacement: "this.#ownRuns" }],
    caughtBy: ["P9 damage is repaired", "P9 damage is named"],
    seedsMax: 24,
    worlds: REPAIRS,
  },
  {
    name: "damaged-file-passes-for-diverged",
    what: "a node whose state differs stops without checking its chat file",
    edits: [
      {
        file: "packages/cluster/src/integrity/state-check.ts",
        search: "this.#differing === ROUNDS_DIFFERING || ",
        replacement: "",
      },
    ],
    caughtBy: ["a spoiled state is found"],
    seedsMax: 4,
    worlds: { spoiledStates: "only" },
  },
];
