import type { Message } from "@parley/client/browser";
import { useSyncExternalStore } from "react";
import { useChat } from "../../ui/chat-context.ts";
import { clockTime, fullTime } from "../../ui/format.ts";
import { linkTo } from "../../ui/route.ts";
import { t } from "./texts.ts";

const never = () => () => {};

/**
 * The link to a message. Once its row `isVisited`, the tooltip says how many disks have it (P1).
 */
export function MessageTime({ message, isVisited }: { message: Message; isVisited: boolean }) {
  const { roomId, seq, threadRootSeq, sentAtMs, authorId, clientMessageId, revision } = message;
  const { deliveries, accountId } = useChat();
  const delivery = useSyncExternalStore(isVisited ? deliveries.subscribe : never, () =>
    isVisited ? deliveries.of(authorId === accountId ? clientMessageId : "", revision) : undefined,
  );
  const stored =
    delivery?.kind === "committed"
      ? `\n${t("message.committedOn", { ...delivery, count: delivery.nodes })}`
      : "";
  return (
    <a className="time" {...linkTo(roomId, seq, threadRootSeq)} title={fullTime(sentAtMs) + stored}>
      <time dateTime={new Date(sentAtMs).toISOString()}>{clockTime(sentAtMs)}</time>
    </a>
  );
}
