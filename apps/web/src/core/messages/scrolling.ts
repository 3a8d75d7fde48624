// Where the list opens, when it loads more, and how it holds its position.

import {
  defaultRangeExtractor,
  type Range,
  useVirtualizer,
  type VirtualItem,
  type Virtualizer,
} from "@tanstack/react-virtual";
import { useCallback, useEffect, useLayoutEffect, useRef, useState } from "react";
import { useHealth } from "../../ui/chat-context.ts";
import { isTyping } from "../../ui/keyboard.ts";
import type { Place } from "./place.ts";
import { AT_END_PX, useAtEnd, useStaysAtEnd } from "./reading.ts";
import type { Row } from "./rows.ts";

type List = Virtualizer<HTMLDivElement, Element>;

/** Estimated heights of a one-line row. */
const GROUPED_PX = 29;
const UNGROUPED_PX = 58;
/** The next page loads this close to an edge. */
const ROWS_AHEAD = 8;
/** A selection or an edit stays mounted up to this many rows away. */
const HELD_ROWS_MAX = 500;

export function useScrolling(place: Place, rows: readonly Row[], editedSeq: number | undefined) {
  const { view, target, isOpening } = place;
  const scroller = useRef<HTMLDivElement>(null);
  // Scrolling to a row retries by index until it holds. Until then nothing may load above it, and
  // a glimpse of the end does not count as reading.
  const [placing, setPlacing] = useState<"awaited" | "toRow" | "toEnd" | "done">("awaited");
  const isAimed = placing === "toRow";
  // Follow new messages, but not a page of history that loads below.
  const wasAtEnd = useRef(view.atEnd);
  const editedAt = editedSeq ? rows.findIndex((row) => isRowOf(row, editedSeq)) : -1;
  const list = useVirtualizer({
    count: rows.length,
    getScrollElement: () => scroller.current,
    estimateSize: (at) => {
      const row = rows[at];
      return row !== undefined && "isGrouped" in row && !row.isGrouped ? UNGROUPED_PX : GROUPED_PX;
    },
    // A new function makes the library lay out every row again.
    getItemKey: useCallback((at: number) => rows[at]?.key ?? at, [rows]),
    rangeExtractor: (range) =>
      heldRange(range, [editedAt, ...selectionEnds(scroller.current, rows)]),
    overscan: 10,
    anchorTo: "end",
    followOnAppend: view.atEnd && wasAtEnd.current && !isAimed,
    scrollEndThreshold: 40,
    measureElement: heightOf,
  });
  list.shouldAdjustScrollPositionOnItemSizeChange = isAbove;
  useEffect(() => {
    wasAtEnd.current = view.atEnd;
  }, [view.atEnd]);
  // Open at the target, the first unread message or the end. Move again only for a new target.
  const placedFor = useRef(-1);
  useLayoutEffect(() => {
    if (placedFor.current === target || !view.loaded || rows.length === 0) return;
    const at = rows.findIndex((row) => (target > 0 ? isRowOf(row, target) : row.kind === "unread"));
    if (at < 0 && (isOpening || (target > 0 && view.loading))) return;
    const isFirst = placedFor.current < 0;
    placedFor.current = target;
    if (at >= 0) list.scrollToIndex(at, { align: target > 0 ? "center" : "start" });
    else if (isFirst) list.scrollToEnd();
    setPlacing(at >= 0 ? "toRow" : "toEnd");
    void whenStill(scroller.current).then(() => setPlacing("done"));
  }, [rows, target, isOpening, view.loaded, view.loading, list]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: once per edit
  useEffect(() => {
    if (editedAt >= 0) list.scrollToIndex(editedAt);
  }, [editedSeq]);
  usePaging(place, list, placing === "done" || (view.loaded && rows.length === 0));
  const { isAtEnd, isSeen } = useAtEnd(scroller, rows.length);
  useEndAnchor(list, rows, placing === "done" && isAtEnd && view.atEnd);
  useStaysAtEnd(scroller, isAimed ? undefined : list.scrollToEnd);
  return { scroller, list, isAtEnd, isSeen, isAimed };
}

const isRowOf = (row: Row, seq: number) => row.kind === "message" && row.message.seq === seq;

/** Widens the mounted range. Unmounting a row would cut the selection short, or drop the focus. */
function heldRange(range: Range, indexes: readonly number[]): number[] {
  const held = indexes.filter((at) => at >= 0 && Math.abs(at - range.startIndex) < HELD_ROWS_MAX);
  const startIndex = Math.min(range.startIndex, ...held);
  const endIndex = Math.max(range.endIndex, ...held);
  return defaultRangeExtractor({ ...range, startIndex, endIndex });
}

function selectionEnds(scroller: Element | null, rows: readonly Row[]): number[] {
  const selection = isTyping(document.activeElement ?? document) ? null : getSelection();
  if (selection === null || selection.isCollapsed) return [];
  return [selection.anchorNode, selection.focusNode].map((node) => {
    if (!scroller?.contains(node)) return -1;
    const key = node?.parentElement?.closest("[data-key]")?.getAttribute("data-key");
    return rows.findIndex((one) => one.key === key);
  });
}

function usePaging({ source, view }: Place, list: List, isReady: boolean): void {
  const { hasOlder, atEnd, problem, messages } = view;
  const { count } = list.options;
  const items = list.getVirtualItems();
  const [first, last] = [items[0]?.index ?? 0, items.at(-1)?.index ?? 0];
  // biome-ignore lint/correctness/useExhaustiveDependencies: a page of replies adds no rows
  useEffect(() => {
    if (!isReady || problem !== "") return;
    if (first < ROWS_AHEAD && hasOlder) void source.loadOlder();
    if (last > count - ROWS_AHEAD && !atEnd) void source.loadNewer();
  }, [source, isReady, first, last, count, messages.length, hasOlder, atEnd, problem]);
  const { kind } = useHealth();
  useEffect(() => {
    if (kind === "online") source.retry();
  }, [kind, source]);
}

/**
 * Stays at the end when the library loses its anchor. That happens when all rows are replaced, and
 * when a list that fits the viewport loses its first row to older messages.
 */
function useEndAnchor(list: List, rows: readonly Row[], isAtEnd: boolean): void {
  const fitted = useRef(true);
  const newestKey = useRef("");
  // biome-ignore lint/correctness/useExhaustiveDependencies: once per first row
  useLayoutEffect(() => {
    const isReplaced = rows.every(({ key }) => key !== newestKey.current);
    if (isAtEnd && (fitted.current || isReplaced)) list.scrollToEnd();
  }, [rows[0]?.key]);
  useEffect(() => {
    fitted.current = list.getTotalSize() < (list.scrollElement?.clientHeight ?? 0) + AT_END_PX;
    newestKey.current = rows.at(-1)?.key ?? "";
  });
}

/** Unlike the library's default, this does not round. Half pixels add up to a visible jump. */
function heightOf(element: Element, entry: ResizeObserverEntry | undefined, list: List): number {
  // A row that grows at the end keeps its bottom in view, but unfolded text is read from the top.
  // The next render restores the option.
  if (entry && element.querySelector(".unfolded")) list.options.scrollEndThreshold = -1;
  const key = list.options.getItemKey(list.indexFromElement(element));
  return (
    entry?.borderBoxSize[0]?.blockSize ??
    list.itemSizeCache.get(key) ??
    element.getBoundingClientRect().height
  );
}

/**
 * Compensates when a row above the viewport resizes, even while scrolling up, which the library
 * skips.
 */
function isAbove(item: VirtualItem, _delta: number, { itemSizeCache, scrollOffset }: List) {
  const top = scrollOffset ?? 0;
  return itemSizeCache.has(item.key) ? item.end <= top : item.start < top;
}

/** Resolves once scrolling has stopped for a few frames. */
async function whenStill(element: Element | null): Promise<void> {
  for (let [frames, last] = [0, Number.NaN]; frames < 4; ) {
    await new Promise(requestAnimationFrame);
    const now = element?.scrollTop ?? 0;
    frames = now === last ? frames + 1 : 0;
    last = now;
  }
}
