// The floating buttons that jump to the latest message, and to where the user left off.
import { followedThread } from "@parley/client/browser";
import { useEffect, useMemo, useRef, useState } from "react";
import { Button } from "../../ui/parts.tsx";
import { goTo } from "../../ui/route.ts";
import type { ListProps } from "./message-list.tsx";
import type { Row } from "./rows.ts";
import type { useScrolling } from "./scrolling.ts";
import { t } from "./texts.ts";

interface JumpsProps extends ListProps, ReturnType<typeof useScrolling> {
  readonly rows: readonly Row[];
  readonly missedFrom: number;
  readonly isLooking: boolean;
}

export function Jumps(props: JumpsProps) {
  const { room, threadRootSeq, source, view, sends, list, rows, missedFrom } = props;
  const lineAt = useMemo(() => rows.findIndex(({ kind }) => kind === "unread"), [rows]);
  const line = useRef(lineAt);
  /** The `missedFrom` that the user has already seen or moved on from. */
  const [foundFrom, setFoundFrom] = useState(0);
  const { startIndex = 0, endIndex = 0 } = list.range ?? {};
  const isLineSeen = props.isLooking && props.isSeen && lineAt >= startIndex && lineAt <= endIndex;
  useEffect(() => {
    line.current = lineAt;
    if (isLineSeen) setFoundFrom(missedFrom);
  }, [lineAt, isLineSeen, missedFrom]);
  const toMissed = async () => {
    // After a long absence it may no longer be loaded.
    if (lineAt < 0) await source.show(missedFrom);
    requestAnimationFrame(() => list.scrollToIndex(line.current, { align: "start" }));
  };
  const toLatest = () => {
    void source.show(0).then(() => requestAnimationFrame(() => list.scrollToEnd()));
    if (props.target > 0) goTo(room.id, 0, threadRootSeq);
  };
  // biome-ignore lint/correctness/useExhaustiveDependencies: once per send
  useEffect(() => {
    if (sends === 0) return;
    setFoundFrom(missedFrom);
    toLatest();
  }, [sends]);
  const count = (threadRootSeq === 0 ? room : followedThread(room, threadRootSeq))?.unreadCount;
  const missed = t("list.toMissed");
  const latest = count ? t("list.toNewestUnread", { count }) : t("list.toNewest");
  return (
    <>
      {missedFrom > foundFrom && lineAt < startIndex && (
        <Button className="float to-missed" icon="up" label={missed} onClick={toMissed} />
      )}
      {view.loaded && !(props.isAtEnd && view.atEnd) && (
        <Button className="float to-present" icon="down" label={latest} onClick={toLatest} />
      )}
    </>
  );
}
