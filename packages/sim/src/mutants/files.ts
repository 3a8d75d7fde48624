// Planted bugs in uploads, and in the moving and deleting of files.
import { FAILOVERS } from "./jobs.ts";
import type { Mutant } from "./mutant.ts";

export const FILE_MUTANTS: readonly Mutant[] = [
  {
    name: "piece-recorded-unstored",
    what: "a piece counts although the bucket has refused it",
    edits: [
      {
        file: "packages/chat/src/features/file-pieces.ts",
        search: "bytes).catch(unavailable)",
        replacement: "bytes).catch(() => {})",
      },
    ],
    caughtBy: ["files"],
    seedsMax: 60,
    worlds: FAILOVERS,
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
    seedsMax: 60,
    worlds: FAILOVERS,
  },
];
