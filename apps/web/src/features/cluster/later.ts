import type { LaterAdditions } from "../../core/feature.ts";
import { setStatus } from "../status/set-status.ts";
import { ClusterDialog } from "./cluster-dialog.tsx";
import { t } from "./later-texts.ts";

export const additions: LaterAdditions = {
  commands: [
    {
      rank: 180,
      name: "status",
      syntax: "any",
      about: t("command.status"),
      // In other chats, /status with a text sets one's own status.
      run: (context, text) => (text ? setStatus(context, text) : context.open(ClusterDialog)),
    },
  ],
};
