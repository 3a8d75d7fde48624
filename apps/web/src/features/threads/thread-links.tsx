import type { Message, Room } from "@parley/client/browser";
import { rich, t } from "../../text/t.ts";
import { useServerNowMs } from "../../ui/chat-context.ts";
import { fullTime, momentName } from "../../ui/format.ts";
import { Button } from "../../ui/parts.tsx";
import { goTo, linkTo } from "../../ui/route.ts";

export function ThreadLink({ message, unread }: { message: Message; unread: number }) {
  const { thread, roomId, seq } = message;
  if (thread === undefined || thread.replyCount === 0) return null;
  const { replyCount: count, lastReplyAtMs: atMs } = thread;
  const when = <Moment atMs={atMs} />;
  return (
    <a className={unread > 0 ? "thread unread" : "thread"} {...linkTo(roomId, 0, seq)}>
      {rich("message.replies", { count, when })}
      {unread > 0 && <span className="badge">{t("message.newReplies", { count: unread })}</span>}
    </a>
  );
}

function Moment({ atMs }: { readonly atMs: number }) {
  const nowMs = useServerNowMs();
  return (
    <time dateTime={new Date(atMs).toISOString()} title={fullTime(atMs)}>
      {momentName(atMs, nowMs)}
    </time>
  );
}

/** Leads to the next thread with unread replies, whose root may be far out of view. */
export function ThreadNews({ room, openThread }: { room: Room; openThread: number }) {
  const next = room.threads.find((one) => one.unreadCount > 0 && one.threadRootSeq !== openThread);
  if (next === undefined) return null;
  return (
    <Button
      className="float thread-news"
      label={t("room.threadNews", { count: next.unreadCount })}
      onClick={() => goTo(room.id, 0, next.threadRootSeq)}
    />
  );
}
