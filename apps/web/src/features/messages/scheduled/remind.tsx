// Setting a reminder: from a message's menu, from the view, or with /remind.
import { LIMITS, type Message, SINCE_0_3_0 } from "@parley/client/browser";
import { useState } from "react";
import type { Chat } from "../../../chat/chat.ts";
import type { CommandContext, MessageMenuProps } from "../../../core/feature.ts";
import { serverNowMs, useChat, useSupport } from "../../../ui/chat-context.ts";
import { MenuEntry } from "../../../ui/menu-entry.tsx";
import type { Closable } from "../../../ui/modal.tsx";
import { useOpenDialog } from "../../../ui/open-dialog.ts";
import { goToView } from "../../../ui/route.ts";
import { toast } from "../../../ui/toast.tsx";
import { fullMoment } from "./moments.ts";
import { timeInOwnWords } from "./own-words.ts";
import { t } from "./texts.ts";
import { flawTexts, WhenDialog } from "./when-dialog.tsx";

async function remind(chat: Chat, dueAtMs: number, about: Message | string): Promise<void> {
  const what =
    typeof about === "string" ? { text: about } : { roomId: about.roomId, seq: about.seq };
  await chat.client.call("addReminder", { dueAtMs, ...what });
  toast({
    text: t("later.reminderSet", { when: fullMoment(dueAtMs) }),
    action: { label: t("app.show"), run: () => goToView("later") },
  });
}

export function RemindItem({ message }: MessageMenuProps) {
  const chat = useChat();
  const open = useOpenDialog();
  const ask = () =>
    open(({ onClose }) => (
      <WhenDialog
        title={t("later.remind")}
        action={t("later.setReminder")}
        onPick={(dueAtMs) => remind(chat, dueAtMs, message)}
        onClose={onClose}
      />
    ));
  return (
    useSupport(SINCE_0_3_0) === "supported" && (
      <MenuEntry icon="clock" label={t("later.remind")} onSelect={ask} />
    )
  );
}

interface NewReminderProps extends Closable {
  readonly text: string;
  /** What the time that was typed may mean. */
  readonly readings?: readonly number[];
}

export function NewReminder({ text: given, readings = [], onClose }: NewReminderProps) {
  const chat = useChat();
  const [text, setText] = useState(given);
  return (
    <WhenDialog
      title={t("later.newReminder")}
      action={t("later.setReminder")}
      readings={readings}
      onPick={(dueAtMs) => remind(chat, dueAtMs, text)}
      onClose={onClose}
    >
      <input
        aria-label={t("later.about")}
        placeholder={t("later.about")}
        dir="auto"
        maxLength={LIMITS.reminderBytesMax}
        value={text}
        onChange={({ target }) => setText(target.value)}
        data-first-focus
      />
    </WhenDialog>
  );
}

/** Without both a certain time and a text, the dialog asks. */
export async function remindCommand({ chat, open }: CommandContext, typed: string) {
  // The parser for words is large, and only this command needs it.
  const { reminderOf } = await import("@parley/client/when");
  const { when, rest } = reminderOf(typed, serverNowMs(chat));
  const own = await timeInOwnWords(typed, serverNowMs(chat));
  if (own && (when.kind !== "at" || own.rest.length < rest.length))
    return open((dialog) => <NewReminder {...dialog} readings={own.readings} />, {
      text: own.rest,
    });
  const readings = when.kind === "at" ? [when.atMs, when.otherAtMs ?? []].flat() : [];
  if (when.kind === "unknown" || rest === "" || readings.length > 1)
    return open((dialog) => <NewReminder {...dialog} readings={readings} />, { text: rest });
  // The line stays in the field. An error whose reason the page doesn't know shows its message.
  if (when.kind !== "at")
    throw Object.assign(new Error(flawTexts()[when.kind]), { reason: when.kind });
  await remind(chat, when.atMs, rest);
  return when.isRepeated ? t("later.repeated") : "";
}
