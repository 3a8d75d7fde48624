// The rows of one filter, with what is unread above the rest.
import { ActivityKind, type InboxRow, type InboxState } from "@parley/client/browser";
import { useLayoutEffect, useRef } from "react";
import { outage } from "../../../text/problem-text.ts";
import { useChat, useRooms } from "../../../ui/chat-context.ts";
import { useProblemText, useStore } from "../../../ui/hooks.ts";
import { ShowMore } from "../../../ui/paged-list.tsx";
import { Alert, EmptyState, QuietButton, Status } from "../../../ui/parts.tsx";
import { DueGroup } from "../../messages/scheduled/scheduled-card.tsx";
import { isDue, useLater } from "../../messages/scheduled/state.ts";
import type { Filter } from "./filters.ts";
import { ItemRow } from "./item-row.tsx";
import { useFocusFirst } from "./keys.ts";
import { ReactionsRow } from "./reactions-row.tsx";
import { inboxOf, useInbox } from "./state.ts";
import { t } from "./texts.ts";

const EMPTY = {
  inbox: "inbox.empty",
  mentions: "inbox.noMentions",
  threads: "inbox.noThreads",
} as const;

const isReaction = ({ item }: InboxRow) => item.kind === ActivityKind.ACTIVITY_KIND_REACTION;

export function Items({ filter }: { readonly filter: Filter }) {
  const inbox = inboxOf(useChat());
  const { rows, status, problem, more } = useVisit(filter);
  const rooms = new Map(useRooms().rooms.map((room) => [room.id, room]));
  const hasDue = useLater()?.some(isDue) === true && filter === "inbox";
  const isTopEmpty = !hasDue && !rows[0]?.isNew;
  const feed = useRef<HTMLDivElement>(null);
  const reactions = rows.filter((row) => isReaction(row) && rooms.has(row.item.roomId));
  // All reactions share the place of the first.
  const listed = rows.filter((row) => !isReaction(row) || row === reactions[0]);
  useFocusFirst(rows.length > 0);
  return (
    <>
      <Alert text={useProblemText(problem)}>
        <QuietButton label={t("app.tryAgain")} onClick={() => inbox.reload()} />
      </Alert>
      {/* All rows have one parent, so a row keeps the focus when it moves to "Earlier". */}
      <div className="feed" ref={feed}>
        {status === "older-servers" && <Status className="empty" text={t("inbox.olderServers")} />}
        {status === "incomplete" && <Status className="empty" text={t("inbox.incomplete")} />}
        {hasDue && <DueGroup />}
        {isTopEmpty && status === "loading" && <EmptyState icon="inbox" text={t("app.loading")} />}
        {isTopEmpty && status === "offline" && (
          <EmptyState icon="inbox" text={t("inbox.offline")} />
        )}
        {isTopEmpty && status === "caught-up" && (
          <EmptyState icon="checkAll" text={t(rows.length > 0 ? "inbox.done" : EMPTY[filter])} />
        )}
        {listed.flatMap((row, at) => {
          const room = rooms.get(row.item.roomId);
          const beginsEarlier = !row.isNew && (at === 0 || listed[at - 1]?.isNew);
          return [
            beginsEarlier && <h2 key="earlier">{t("inbox.earlier")}</h2>,
            isReaction(row) ? (
              <ReactionsRow key="reactions" rows={reactions} feed={feed} />
            ) : (
              room && <ItemRow key={row.key} row={row} room={room} filter={filter} />
            ),
          ];
        })}
        <ShowMore hasMore={more === "available"} showMore={() => inbox.showMore()} />
        {more === "beyond-limit" && <Status className="empty" text={t("inbox.beyondLimit")} />}
      </div>
    </>
  );
}

/** The rows are loaded only while they are shown. */
function useVisit(filter: Filter): InboxState {
  const inbox = inboxOf(useChat());
  const name = filter === "inbox" ? "all" : filter;
  useLayoutEffect(() => {
    inbox.show(name);
    return () => inbox.show(undefined);
  }, [inbox, name]);
  const state = useInbox();
  const isOffline = useStore(outage) === "offline";
  if (state.filter !== name) return { ...state, status: "loading", rows: [], more: "none" };
  // Until a server has answered, `Inbox` can't tell a slow start from a missing network.
  return state.status === "loading" && isOffline ? { ...state, status: "offline" } : state;
}
