// The toolbar on a hovered or focused message.
import type { Message } from "@parley/client/browser";
import { type PlainKey, t } from "../../text/t.ts";
import { useChat } from "../common/chat-context.ts";
import { IconButton, type IconName } from "../common/icon.tsx";
import { useOpenDialog } from "../common/open-dialog.ts";
import { Button } from "../common/parts.tsx";
import { goTo } from "../common/route.ts";
import { PickEmoji } from "../emoji/pick-emoji.ts";
import type { MessageActs } from "./message-acts.ts";
import { isGiven } from "./reactions.tsx";

const PALETTE = ["👍", "❤️", "😂", "🎉"] as const;

interface MessageActionsProps {
  readonly message: Message;
  readonly tabIndex: 0 | -1;
  readonly acts: MessageActs;
}

export function MessageActions({ message, tabIndex, acts }: MessageActionsProps) {
  const { accountId } = useChat();
  const open = useOpenDialog();
  const { roomId, seq, pinned } = message;
  const mayRemove = acts.mayRemove(message);
  const react = (emoji: string) => acts.react(message, emoji, true);
  const pick = () =>
    open(({ onClose }) => (
      <PickEmoji title={t("message.emoji")} onPick={react} onClose={onClose} />
    ));
  const button = (icon: IconName, key: PlainKey, act: (message: Message) => void) => (
    <IconButton icon={icon} label={t(key)} tabIndex={tabIndex} onClick={() => act(message)} />
  );
  return (
    <div className="actions">
      {PALETTE.map((emoji) => (
        <Button
          key={emoji}
          label={emoji}
          tabIndex={tabIndex}
          aria-label={t("message.reactWith", { emoji })}
          onClick={() => acts.react(message, emoji, !isGiven(message, emoji, accountId))}
        />
      ))}
      {button("react", "message.reactOther", pick)}
      {button("reply", "message.reply", acts.reply)}
      {acts.isInRoom && button("thread", "message.thread", () => goTo(roomId, 0, seq))}
      {message.authorId === accountId && button("edit", "message.edit", acts.edit)}
      {acts.mayPin && button("pin", pinned ? "message.unpin" : "message.pin", acts.pin)}
      {acts.isInRoom && button("unread", "message.markUnread", acts.markUnread)}
      {acts.isInRoom && mayRemove && button("select", "message.select", acts.select)}
      {mayRemove && button("delete", "app.delete", acts.remove)}
    </div>
  );
}
