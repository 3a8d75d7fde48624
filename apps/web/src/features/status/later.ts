import type { LaterAdditions } from "../../core/feature.ts";
import { english, t } from "./later-texts.ts";
import { setStatus } from "./set-status.ts";

export const additions: LaterAdditions = {
  commands: [
    {
      rank: 60,
      name: "my-status",
      syntax: "status",
      about: t("command.myStatus"),
      run: setStatus,
    },
  ],
  problems: {
    INVALID_ARGUMENT: { status_end: english["status.badEnd"] },
  },
};
