// Planted bugs of what a node does about disks that are damaged, or go back in time.
import { LOSS_REPORTED } from "../checkers/cluster/losses.ts";
import { type Mutant, NODE_STOPS, onlyFaults } from "./mutant.ts";

/** Three servers of today's program, which stay the same three. */
const PLAIN = {
  ...{ nodes: 3, witnesses: 0, spares: 0, damageDisk: false },
  ...{ datagrams: undefined, upgradeAfterUs: undefined },
} as const;
const LOSSES = { ...PLAIN, ...onlyFaults({ "loss-provoked": 1 }, 12_000_000) };
const DAMAGE = { ...PLAIN, ...onlyFaults({ "log-damaged": 2, "logs-damaged": 2 }, 2_000_000) };
const A_LOSS = ["P1 durable", "Leader Completeness", "State Machine Safety", "Log Matching"];

const DOUBT = "packages/cluster/src/integrity/doubt.ts";
const INTEGRITY = "packages/cluster/src/integrity/integrity.ts";

export const DISK_MUTANTS: readonly Mutant[] = [
  {
    name: "votes-after-a-power-cut",
    what: "a node that may have lost its newest writes votes as if it had acknowledged none of them",
    edits: [
      {
        file: DOUBT,
        search: "if (isVouchedFor(",
        replacement: "if (!this.lacks(candidate) || isVouchedFor(",
      },
    ],
    caughtBy: A_LOSS,
    seedsMax: 12,
    worlds: LOSSES,
  },
  {
    name: "doubt-ends-while-alone",
    what: "the wait for proof is counted from the start, and not from when an election is possible",
    edits: [
      {
        file: DOUBT,
        search: "canElect ? this.#waitedMs + elapsedMs : 0",
        replacement: "canElect || elapsedMs > 0 ? this.#waitedMs + elapsedMs : 0",
      },
      { file: INTEGRITY, search: "this.#doubter.waitAgain();", replacement: "void 0;" },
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
    caughtBy: [...A_LOSS, NODE_STOPS],
    seedsMax: 4,
    worlds: DAMAGE,
  },
];
