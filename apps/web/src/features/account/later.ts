import type { LaterAdditions } from "../../core/feature.ts";
import { ChangePassword, DeleteAccount, DisplayName, Sessions } from "./account-settings.tsx";
import { t } from "./later-texts.ts";

export const additions: LaterAdditions = {
  settings: [
    { rank: 20, group: "profile", View: DisplayName },
    { rank: 100, group: "security", View: ChangePassword },
    { rank: 110, group: "security", View: Sessions },
    { rank: 120, group: "security", View: DeleteAccount },
  ],
  commands: [
    {
      rank: 170,
      name: "name",
      syntax: "name",
      about: t("command.name"),
      run: async ({ chat }, displayName) => {
        await chat.client.call("updateProfile", { displayName });
        return t("settings.nameSaved");
      },
    },
  ],
};
