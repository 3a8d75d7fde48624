import { followedThread, type Message } from "@parley/client/browser";
import type { ListPlace } from "../../core/feature.ts";
import { useListed } from "../../core/messages/listed.ts";
import { useServerNowMs } from "../../ui/chat-context.ts";
import { fullTime, momentName } from "../../ui/format.ts";
import { Button } from "../../ui/parts.tsx";
import { goTo, linkTo, useRoute } from "../../ui/route.ts";
import { rich, t } from "./texts.ts";

/** Most messages have none, and need not follow the list's changes. */
export function Replies({ message }: { readonly message: Message }) {
  return message.thread && <RepliesInList message={message} />;
}

function RepliesInList({ message }: { readonly message: Message }) {
  const { room, threadRootSeq } = useListed();
  const unread = followedThread(room, message.seq)?.unreadCount ?? 0;
  return threadRootSeq === 0 && <ThreadLink message={message} unread={unread} />;
}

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
export function ThreadNews({ room, threadRootSeq }: ListPlace) {
  const openThread = useRoute().thread;
  const next = room.threads.find((one) => one.unreadCount > 0 && one.threadRootSeq !== openThread);
  if (next === undefined || threadRootSeq > 0) return null;
  return (
    <Button
      className="float thread-news"
      label={t("room.threadNews", { count: next.unreadCount })}
      onClick={() => goTo(room.id, 0, next.threadRootSeq)}
    />
  );
}
