// Planted bugs in uploads, and in the moving and deleting of files.
import { FAILOVERS } from "./jobs.ts";
import type { Mutant } from "./mutant.ts";

const BRIEF = { ...FAILOVERS, activeUs: 20_000_000 };

export const FILE_MUTANTS: readonly Mutant[] = [
  {
    name: "file-moved-uncopied",
    what: "a file is switched to the bucket without its first piece",
    edits: [
      {
        file: "packages/node/src/files/move.ts",
        search: "if (!present.has(objectOf(piece)))",
        replacement: "if (at > 0)",
      },
    ],
    caughtBy: ["files"],
    seedsMax: 20,
    worlds: BRIEF,
  },
  {
    name: "deleted-file-forgotten",
    what: "a deleted file is forgotten while the bucket still has it",
    edits: [
      {
        file: "packages/node/src/files/job.ts",
        search: "sideBySide(objects,",
        replacement: "sideBySide(objects.slice(1),",
      },
    ],
    caughtBy: ["deleted files leave"],
    seedsMax: 20,
    worlds: BRIEF,
  },
];
