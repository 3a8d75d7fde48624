import type { LaterAdditions } from "../../core/feature.ts";
import { FileUsage } from "./file-usage.tsx";
import { english } from "./later-texts.ts";

export const additions: LaterAdditions = {
  settings: [{ rank: 40, group: "profile", View: FileUsage }],
  problems: {
    INVALID_ARGUMENT: { file: english["files.empty"] },
    TOO_LARGE: {
      file: english["files.sizeLimit"],
      files: english["files.countLimit"],
    },
    LIMIT_REACHED: {
      unsent_files: english["files.unsentLimit"],
      own_files: english["files.ownLimit"],
      all_files: english["files.allLimit"],
    },
  },
};
