import { followedThread, type Message, type Room } from "@parley/client/browser";
import { useMemo, useSyncExternalStore } from "react";
import { seenBy, seenText } from "../../features/receipts/seen.ts";
import { t } from "../../text/t.ts";
import { useChat, useReaders, useServerNowMs } from "../../ui/chat-context.ts";
import { dayName, peerOf, plainName } from "../../ui/format.ts";
import { linkTo } from "../../ui/route.ts";
import type { ListProps } from "./message-list.tsx";
import { MessageRow } from "./message-row.tsx";
import type { Place } from "./place.ts";
import type { Row } from "./rows.ts";
import { UnsentRow } from "./unsent-row.tsx";

/** What all rows of a list share. */
export function useRowContext(props: ListProps, messages: readonly Message[]) {
  const { room, threadRootSeq, view } = props;
  const { people } = useChat();
  const members = useSyncExternalStore(people.subscribe, () => people.of(room.id));
  const receipts = useReaders(room);
  // biome-ignore lint/correctness/useExhaustiveDependencies: names come with the members
  const readers = useMemo(
    () =>
      receipts.map((one) => ({ ...one, username: people.nameOf(one.accountId) || one.username })),
    [receipts, members],
  );
  const seen = useMemo(
    () => seenBy(messages, threadRootSeq === 0 ? readers : [], view.atEnd),
    [messages, readers, threadRootSeq, view.atEnd],
  );
  const bySeq = useMemo(() => new Map(view.messages.map((one) => [one.seq, one])), [view.messages]);
  return { ...props, seen, bySeq, nowMs: useServerNowMs() };
}

export function RowView({ row, ...list }: ReturnType<typeof useRowContext> & { row: Row }) {
  const { room, acts } = list;
  switch (row.kind) {
    case "hidden":
      return <HiddenAbove {...list} />;
    case "day":
      return <div className="day">{dayName(row.atMs, list.nowMs)}</div>;
    case "unread":
      return <div className="unread-line">{t("list.new")}</div>;
    case "unsent":
      return <UnsentRow item={row.item} isGrouped={row.isGrouped} acts={acts} />;
    case "message": {
      const { message } = row;
      const names = list.seen.get(message.seq)?.map(plainName);
      return (
        <>
          <MessageRow
            message={message}
            isGrouped={row.isGrouped}
            isTarget={message.seq === list.target}
            isEdited={message.seq === list.editedSeq}
            isActive={message.seq === list.activeSeq}
            quoted={list.bySeq.get(message.replyToSeq)}
            isSelected={acts.mayRemove(message) ? list.selected?.has(message.seq) : undefined}
            unreadReplies={followedThread(room, message.seq)?.unreadCount ?? 0}
            acts={acts}
          />
          {names && <Seen names={names} room={room} />}
        </>
      );
    }
  }
}

/** Unlike messages, receipts are not announced when they move. */
function Seen({ names, room }: { readonly names: readonly string[]; readonly room: Room }) {
  return (
    <p className="seen" aria-live="off" title={peerOf(room) ? undefined : names.join(", ")}>
      <bdi>{seenText(names, peerOf(room) !== undefined)}</bdi>
    </p>
  );
}

/** This is the only way into threads whose root message is hidden. */
function HiddenAbove({ room, threadRootSeq }: Place) {
  const threads = room.threads.filter((thread) => thread.threadRootSeq <= room.hiddenUpToSeq);
  return (
    <p className="empty">
      {t("list.hidden")}
      {threadRootSeq === 0 &&
        threads.map(({ threadRootSeq: seq, unreadCount: count }) => (
          <a key={seq} className={count ? "thread unread" : "thread"} {...linkTo(room.id, 0, seq)}>
            {t("list.hiddenThread", { count })}
          </a>
        ))}
    </p>
  );
}
