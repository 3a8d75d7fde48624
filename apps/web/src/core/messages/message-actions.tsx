// The toolbar on a hovered or focused message.
import type { Message } from "@parley/client/browser";
import type { ComponentProps, MouseEvent } from "react";
import { type PlainKey, t } from "../../text/t.ts";
import { useChat } from "../../ui/chat-context.ts";
import { IconButton, type IconName } from "../../ui/icon.tsx";
import { Button } from "../../ui/parts.tsx";
import { goTo } from "../../ui/route.ts";
import type { MessageActs } from "./message-acts.ts";
import { isGiven } from "./reactions.tsx";

const PALETTE = ["👍", "❤️", "🎉"] as const;

export interface ActionProps {
  readonly message: Message;
  readonly acts: MessageActs;
}

export function MessageActions({ message, tabIndex, acts }: ActionProps & { tabIndex: 0 | -1 }) {
  const button = (icon: IconName, key: PlainKey, onClick: (event: MouseEvent) => void) => (
    <IconButton
      icon={icon}
      label={t(key)}
      tabIndex={tabIndex}
      aria-haspopup={icon === "more" ? "menu" : undefined}
      onClick={onClick}
    />
  );
  return (
    <div className="actions">
      <QuickReactions message={message} acts={acts} tabIndex={tabIndex} />
      {button("react", "message.reactOther", (event) =>
        acts.open("emoji", message, event.currentTarget),
      )}
      {button("reply", "message.reply", () => acts.reply(message))}
      {acts.isInRoom &&
        button("thread", "message.thread", () => goTo(message.roomId, 0, message.seq))}
      {button("more", "message.more", (event) => acts.open("menu", message, event.currentTarget))}
    </div>
  );
}

export function QuickReactions({ message, acts, ...rest }: ActionProps & ComponentProps<"button">) {
  const { accountId } = useChat();
  return PALETTE.map((emoji) => (
    <Button
      key={emoji}
      {...rest}
      label={emoji}
      aria-label={t("message.reactWith", { emoji })}
      onClick={(event) => {
        rest.onClick?.(event);
        void acts.react(message, emoji, !isGiven(message, emoji, accountId));
      }}
    />
  ));
}
