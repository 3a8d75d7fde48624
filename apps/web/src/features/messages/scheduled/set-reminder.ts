import type { Message } from "@parley/client/browser";
import type { Chat } from "../../../chat/chat.ts";
import { goToView } from "../../../ui/route.ts";
import { toast } from "../../../ui/toast.tsx";
import { fullMoment } from "./moments.ts";
import { t } from "./texts.ts";

export async function remind(chat: Chat, dueAtMs: number, about: Message | string): Promise<void> {
  const what =
    typeof about === "string" ? { text: about } : { roomId: about.roomId, seq: about.seq };
  await chat.client.call("addReminder", { dueAtMs, ...what });
  showReminderSet(fullMoment(dueAtMs));
}

export function showReminderSet(when: string): void {
  toast({
    text: t("later.reminderSet", { when }),
    action: { label: t("app.show"), run: () => goToView("later") },
  });
}
