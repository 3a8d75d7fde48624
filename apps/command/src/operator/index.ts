// The list of the operator's commands: one line for each file, under its heading in the help.
import type { Catalog } from "../framework/catalog.ts";

export const OPERATOR: Catalog = {
  "Run servers": [
    ["server", () => import("./server.ts")],
    ["certs", () => import("./certs/commands.ts")],
    ["init-pod", () => import("./init-pod.ts")],
    ["files", () => import("./files.ts")],
    ["status leader", () => import("./status.ts")],
  ],
  "Change the cluster": [
    [
      "add-server promote demote remove-server replace-server transfer-leader",
      () => import("./membership.ts"),
    ],
  ],
  "Back up and repair": [
    ["backup backup-key backups restore verify", () => import("./backup.ts")],
    ["make-owner", () => import("./make-owner.ts")],
    ["rejoin", () => import("./rejoin.ts")],
    ["recover", () => import("./recover.ts")],
  ],
};
