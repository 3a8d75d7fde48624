import type { DeferredAdditions } from "../../core/feature.ts";
import { partOnDemand } from "../../ui/lazy.tsx";
import { FilesItem } from "./files-item.tsx";
import { unfilled } from "./texts.ts";

// Early, in case the node that served the page dies.
import "./save-file.ts";

const FileUsage = partOnDemand(async () => (await import("./on-demand/file-usage.tsx")).FileUsage);

export const additions: DeferredAdditions = {
  settings: [{ rank: 40, group: "profile", View: FileUsage }],
  roomMenu: [{ rank: 15, View: FilesItem, isForVisitors: true }],
  problems: {
    INVALID_ARGUMENT: { file: unfilled("files.empty") },
    TOO_LARGE: {
      file: unfilled("files.sizeLimit"),
      files: unfilled("files.countLimit"),
    },
    LIMIT_REACHED: {
      unsent_files: unfilled("files.unsentLimit"),
      own_files: unfilled("files.ownLimit"),
      all_files: unfilled("files.allLimit"),
    },
  },
};
