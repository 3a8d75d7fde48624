// How long a room, or the instance, keeps messages.

import { expiringAfter, type ParleyClient } from "@parley/client/browser";
import { confirm } from "../../../ui/confirm.tsx";
import { Field, Switch } from "../../../ui/form.tsx";
import { fileSize } from "../../../ui/format.ts";
import type { Asked } from "./parts.tsx";
import { t } from "./texts.ts";

const DAY_MS = 86_400_000;

export async function retentionForm(client: ParleyClient, roomId: number): Promise<Asked> {
  const before = await client.call("getRetention", { roomId });
  return {
    title: t("retention.title"),
    fields: (
      <>
        <Field
          label={t("retention.days")}
          name="days"
          type="number"
          min={0}
          step="any"
          placeholder={roomId ? t("retention.same") : t("retention.never")}
          defaultValue={before.ownKeepMs / DAY_MS || ""}
        />
        {roomId > 0 && (
          <Switch label={t("retention.hold")} name="hold" defaultChecked={before.hold} />
        )}
      </>
    ),
    action: t("app.save"),
    async submit(value) {
      const [keepMs, hold] = [Math.round(Number(value("days")) * DAY_MS), value("hold") !== ""];
      const change = { roomId, keepMs, hold };
      const { messages, fileBytes } = await expiringAfter(client, change);
      const question = {
        title: t("retention.question"),
        text: t("retention.warning", { messages, size: fileSize(fileBytes) }),
        action: t("retention.confirm"),
      };
      const deletes = !hold && (keepMs > 0 || (roomId > 0 && messages > 0));
      if (!deletes || (await confirm(question))) await client.call("setRetention", change);
      return null;
    },
  };
}
