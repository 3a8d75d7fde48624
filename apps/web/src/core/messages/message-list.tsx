// A virtual list: only the rows in or near the viewport are mounted.

import {
  type KeyboardEvent,
  type PropsWithChildren,
  type ReactNode,
  useMemo,
  useState,
} from "react";
import { Boundary } from "../../ui/boundary.tsx";
import { useChat, useOutbox } from "../../ui/chat-context.ts";
import { roomName } from "../../ui/format.ts";
import { lazyPart } from "../../ui/lazy.tsx";
import { useOpenDialog } from "../../ui/open-dialog.ts";
import { Alert, QuietButton, Status } from "../../ui/parts.tsx";
import { shortcutOf } from "../additions.tsx";
import { Jumps } from "./jumps.tsx";
import { ListedContext } from "./listed.ts";
import type { MessageActs } from "./message-acts.ts";
import { stepsToMessage } from "./message-keys.ts";
import type { Place } from "./place.ts";
import { useLooking, useMissed, useReadMark } from "./reading.ts";
import { RowView, useRowContext } from "./row-view.tsx";
import { rowsOf } from "./rows.ts";
import { useScrolling } from "./scrolling.ts";
import { t } from "./texts.ts";
import { useWheelAround } from "./wheel.ts";

const Copying = lazyPart(async () => (await import("./copying.tsx")).Copying);

export interface ListProps extends Place, PropsWithChildren {
  /** Counts the user's sends. Each one scrolls to the end. */
  readonly sends: number;
  /** Undefined unless the user is selecting messages. */
  readonly selected: ReadonlySet<number> | undefined;
  readonly editedSeq: number | undefined;
  /** The message whose menu is open. */
  readonly activeSeq: number | undefined;
  readonly acts: MessageActs;
  readonly empty?: ReactNode;
}

export function MessageList(props: ListProps) {
  const { room, threadRootSeq, source, view, markedSeq, isOpening } = props;
  const { accountId } = useChat();
  const open = useOpenDialog();
  const [missedFrom, setMissedFrom] = useState(0);
  const { messages, rows } = useRows(props, missedFrom);
  const scrolling = useScrolling(props, rows, props.editedSeq);
  const { scroller, list, isAtEnd, isSeen, isAimed } = scrolling;
  useWheelAround(scroller);
  const isLooking = useLooking();
  const isFollowing = isLooking && isAtEnd && view.atEnd && view.loaded && !isOpening && !isAimed;
  const isRead = isFollowing && isSeen;
  useReadMark({ room, threadRootSeq, messages, isFollowing, isRead });
  useMissed({ messages, isLooking, isRead, markedSeq, onMissed: setMissedFrom });
  const context = useRowContext(props);
  const { atEnd } = view;
  const listed = useMemo(
    () => ({ room, threadRootSeq, messages, atEnd }),
    [room, threadRootSeq, messages, atEnd],
  );
  const items = list.getVirtualItems();
  const name = roomName(room, accountId);
  const onKeyDown = (event: KeyboardEvent<HTMLElement>) => {
    const shortcut = shortcutOf("listShortcuts", event.nativeEvent);
    if (shortcut || stepsToMessage(event)) event.preventDefault();
    shortcut?.run(open, listed);
  };
  return (
    <div className="messages">
      {props.children}
      <div
        className="scroller"
        ref={scroller}
        // biome-ignore lint/a11y/noNoninteractiveTabindex: keyboards must reach what scrolls
        tabIndex={0}
        onKeyDown={onKeyDown}
        role="log"
        aria-label={threadRootSeq === 0 ? t("list.room", { room: name }) : t("list.thread")}
      >
        {view.loaded && !view.hasOlder && rows.length === 0 && props.empty}
        {!view.loaded && !view.problem && <Status className="empty" text={t("app.loading")} />}
        <Alert text={view.problem}>
          <QuietButton label={t("app.tryAgain")} onClick={() => source.retry()} />
        </Alert>
        <div className="all" style={{ height: list.getTotalSize() }}>
          <div style={{ transform: `translateY(${items[0]?.start ?? 0}px)` }}>
            <ListedContext value={listed}>
              {items.map(({ key, index }) => (
                <div key={key} data-key={key} data-index={index} ref={list.measureElement}>
                  <Boundary>{rows[index] && <RowView row={rows[index]} {...context} />}</Boundary>
                </div>
              ))}
            </ListedContext>
          </div>
        </div>
      </div>
      <Copying list={scroller} />
      <Jumps {...props} {...scrolling} rows={rows} missedFrom={missedFrom} isLooking={isLooking} />
    </div>
  );
}

function useRows(place: Place, missedFrom: number) {
  const { room, threadRootSeq, view } = place;
  const { accountId: ownId } = useChat();
  const outbox = useOutbox();
  const { hasOlder } = view;
  // The list holds on to its top row, so a thread's root must wait for the replies below it.
  const hasRoot = !hasOlder || !view.loaded || place.target === threadRootSeq;
  // A room's timeline also holds thread replies, because they share its sequence numbers.
  const messages = useMemo(
    () =>
      view.messages.filter((one) =>
        one.seq === threadRootSeq ? hasRoot : one.threadRootSeq === threadRootSeq,
      ),
    [view.messages, threadRootSeq, hasRoot],
  );
  const [pageStarts] = useState(() => new Set<number>());
  pageStarts.add(messages[0]?.seq ?? 0);
  const marked = missedFrom > 0 ? 0 : place.markedSeq;
  const newFrom = missedFrom || place.unreadFrom;
  // There is no "New" line if the unread messages start above the loaded ones.
  const hasLine =
    threadRootSeq > 0 || !view.hasOlder || (view.messages[0]?.seq ?? 0) <= (marked || newFrom);
  const [unreadFrom, markedSeq] = hasLine ? [newFrom, marked] : [0, 0];
  const isHiddenAbove =
    view.loaded && !view.hasOlder && room.hiddenUpToSeq > 0 && threadRootSeq <= room.hiddenUpToSeq;
  const unsent = useMemo(() => {
    const inRoom = view.atEnd ? outbox.filter(({ roomId }) => roomId === room.id) : [];
    return inRoom.filter((item) => (item.threadRootSeq ?? 0) === threadRootSeq);
  }, [outbox, room.id, threadRootSeq, view.atEnd]);
  const rows = useMemo(
    () =>
      rowsOf({
        messages,
        unsent,
        isHiddenAbove,
        ownId,
        unreadFrom,
        markedSeq,
        hasOlder,
        pageStarts,
      }),
    [messages, unsent, isHiddenAbove, ownId, unreadFrom, markedSeq, hasOlder, pageStarts],
  );
  return { messages, rows };
}
