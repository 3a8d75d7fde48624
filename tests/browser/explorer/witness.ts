// A script in each page that notes which messages are on the screen. It asks the browser what is
// at a point, and knows nothing of the page's own measurements.
import type { BrowserContext, Page } from "playwright-core";

/** The promise says about a second. This is clearly more than a glimpse, and leaves a margin. */
export const SHOWN_MS = 600;

/** A message, as "room/seq". */
export type Key = string;

export function keyOf({ roomId, seq }: { readonly roomId: number; readonly seq: number }): Key {
  return `${roomId}/${seq}`;
}

/** A message was on the screen for at most so long. */
type Sighting = readonly [key: Key, ms: number];

type End = "first" | "last";

interface Witness {
  /** All that this page has shown, and what it shows now. */
  testify(): { readonly sightings: readonly Sighting[]; readonly onScreen: readonly Key[] };
  inPlainView(): Key[];
}

interface Witnessed {
  readonly witness?: Witness;
  tellSightings(sightings: readonly Sighting[]): Promise<void>;
}

/** What the pages of one browser have shown. In doubt, a message counts as shown. */
export class Sightings {
  readonly #context: BrowserContext;
  readonly #longestMs = new Map<Key, number>();

  private constructor(context: BrowserContext) {
    this.#context = context;
  }

  /** Call it before the context loads a page. */
  static async in(context: BrowserContext): Promise<Sightings> {
    const sightings = new Sightings(context);
    await context.exposeFunction("tellSightings", (told: Sighting[]) => sightings.#note(told));
    await context.addInitScript(watchScreen, SHOWN_MS);
    return sightings;
  }

  /** The longest time for which the message was in the front tab, whole or part by part. */
  longestMs(key: Key): number {
    return this.#longestMs.get(key) ?? 0;
  }

  wasShown(key: Key): boolean {
    return this.longestMs(key) >= SHOWN_MS;
  }

  /** Catches up with the open pages. Returns the messages whose time on the screen still runs. */
  async gather(): Promise<Set<Key>> {
    const onScreen = new Set<Key>();
    for (const page of this.#context.pages()) {
      const said = await page.evaluate(() => (window as unknown as Witnessed).witness?.testify());
      this.#note(said?.sightings ?? []);
      for (const key of said?.onScreen ?? []) onScreen.add(key);
    }
    return onScreen;
  }

  #note(sightings: readonly Sighting[]): void {
    for (const [key, ms] of sightings) this.#longestMs.set(key, Math.max(ms, this.longestMs(key)));
  }
}

/** The messages that are on the screen beyond doubt: all of the row, and with nothing open. */
export function inPlainView(page: Page): Promise<Key[]> {
  return page.evaluate(() => (window as unknown as Witnessed).witness?.inPlainView() ?? []);
}

/** It runs in the page, and so can use nothing else of this file. */
function watchScreen(shownMs: number): void {
  const SAMPLE_MS = 100;
  /** A line of text is legible without its outermost pixels. */
  const INSET_PX = 4;
  /** The buttons over a list take 28 px at its top, and up to 44 px at its bottom. */
  const BUTTONS_PX = 72;
  /** "Within a minute of your last key, touch or mouse movement", and a margin. */
  const ACTIVE_MS = 63_000;
  const INPUTS = ["keydown", "input", "pointerdown", "pointermove", "touchmove", "wheel", "focus"];
  const ENDS: readonly End[] = ["first", "last"];

  const longestMs = new Map<Key, number>();
  /** For each message on the screen, the last time at which it was known not to be. */
  let sinceMs = new Map<Key, number>();
  /** For each message that is too tall for its list, the ends that have not been seen yet. */
  const unseenEnds = new Map<Key, readonly End[]>();
  let mountedBefore: readonly Key[] = [];
  let sampledAtMs = performance.now();
  let activeAtMs = sampledAtMs;

  const isInFront = (): boolean => document.visibilityState === "visible" && document.hasFocus();

  function mountedRows(): Map<HTMLElement, Key> {
    const rows = new Map<HTMLElement, Key>();
    for (const row of document.querySelectorAll<HTMLElement>(".scroller .message[data-seq]")) {
      const link = row.querySelector("a.time")?.getAttribute("href") ?? location.pathname;
      rows.set(row, `${/\/r\/(\d+)/.exec(link)?.[1]}/${row.dataset.seq}`);
    }
    return rows;
  }

  /** Layers without a colour hide nothing. */
  function showsAt(list: Element, x: number, y: number): boolean {
    const top = document
      .elementsFromPoint(x, y)
      .find(
        (one) => list.contains(one) || getComputedStyle(one).backgroundColor !== "rgba(0, 0, 0, 0)",
      );
    return list.contains(top ?? null);
  }

  function linesOf(row: HTMLElement): DOMRect[] {
    const texts = document.createTreeWalker(
      row.querySelector(".body") ?? row,
      NodeFilter.SHOW_TEXT,
    );
    const range = document.createRange();
    const lines: DOMRect[] = [];
    while (texts.nextNode()) {
      range.selectNode(texts.currentNode);
      lines.push(...range.getClientRects());
    }
    return lines.filter(({ width, height }) => width > 1 && height > 1);
  }

  /** Some of its words lie below its own edge, so no scrolling shows them. */
  function isCutOff(row: HTMLElement): boolean {
    const { bottom } = row.getBoundingClientRect();
    return linesOf(row).some(({ top }) => top >= bottom);
  }

  const listOf = (row: HTMLElement): Element => row.closest(".scroller") ?? row;

  function isTooTall(row: HTMLElement): boolean {
    const { height } = listOf(row).getBoundingClientRect();
    return height > 0 && row.getBoundingClientRect().height > height - BUTTONS_PX;
  }

  function showsMostOf(row: HTMLElement, line: DOMRect, y: number): boolean {
    const box = row.getBoundingClientRect();
    const left = Math.max(line.left, box.left);
    const width = Math.min(line.right, box.right) - left;
    const shows = (part: number) => showsAt(listOf(row), left + part * width, y);
    return [0.1, 0.5, 0.9].filter(shows).length >= 2;
  }

  /** Most of its first line, or of its last one, can be seen. */
  function showsEnd(row: HTMLElement, end: End): boolean {
    const box = row.getBoundingClientRect();
    const line = linesOf(row).at(end === "first" ? 0 : -1) ?? box;
    return end === "first"
      ? showsMostOf(row, line, Math.max(line.top, box.top) + INSET_PX)
      : showsMostOf(row, line, Math.min(line.bottom, box.bottom) - INSET_PX);
  }

  /** Both of its ends can be seen, or any part if it is too tall for the list. */
  function isOnScreen(row: HTMLElement): boolean {
    const box = row.getBoundingClientRect();
    const frame = listOf(row).getBoundingClientRect();
    if (box.height === 0 || box.bottom <= frame.top || box.top >= frame.bottom) return false;
    if (!isTooTall(row)) return ENDS.every((end) => showsEnd(row, end));
    return [box, ...linesOf(row)].some((part) => {
      const top = Math.max(part.top, frame.top);
      const bottom = Math.min(part.bottom, frame.bottom);
      return top < bottom && showsMostOf(row, part, (top + bottom) / 2);
    });
  }

  /** It also runs at each scroll, since an end may show only between two samples. */
  function noteEnds(): void {
    for (const [row, key] of isInFront() ? mountedRows() : []) {
      const before = unseenEnds.get(key) ?? (isTooTall(row) ? ENDS : undefined);
      const unseen = before?.filter((end) => !showsEnd(row, end));
      if (unseen !== undefined) unseenEnds.set(key, unseen);
    }
  }

  function isPlainlyWhole(row: HTMLElement): boolean {
    const list = listOf(row);
    const { left, width, top, bottom, height } = row.getBoundingClientRect();
    const isClear = (y: number) =>
      [0.05, 0.25, 0.5, 0.75, 0.95].every((part) =>
        list.contains(document.elementFromPoint(left + part * width, y)),
      );
    return height > 0 && [top - 2, top + height / 2, bottom + 2].every(isClear);
  }

  /** Each time is counted from the sample before to the sample after, so a busy page errs high. */
  function sample(): void {
    const nowMs = performance.now();
    const rows = isInFront() ? mountedRows() : new Map<HTMLElement, Key>();
    const isOpen = (key: Key) => (longestMs.get(key) ?? 0) < shownMs;
    for (const [row, key] of rows) if (isOpen(key) && isCutOff(row)) rows.delete(row);
    const onScreen = new Map<Key, number>();
    for (const [row, key] of sampledAtMs - activeAtMs < ACTIVE_MS ? rows : []) {
      if (isOpen(key) && isOnScreen(row)) onScreen.set(key, sinceMs.get(key) ?? sampledAtMs);
    }
    noteEnds();
    const known = [...sinceMs, ...onScreen].filter(([key]) => !unseenEnds.get(key)?.length);
    // Nobody knows what the page showed during a long pause between two samples.
    const unknown = nowMs - sampledAtMs < shownMs ? [] : [...mountedBefore, ...rows.values()];
    const starts = [...unknown.map((key) => [key, sampledAtMs] as const), ...known];
    const news: Sighting[] = [];
    for (const [key, startMs] of starts.filter(([one]) => isOpen(one))) {
      const ms = Math.round(nowMs - startMs);
      longestMs.set(key, Math.max(ms, longestMs.get(key) ?? 0));
      if (ms >= shownMs || !onScreen.has(key)) news.push([key, ms]);
    }
    if (news.length > 0) (window as unknown as Witnessed).tellSightings(news).catch(() => {});
    sinceMs = onScreen;
    mountedBefore = [...rows.values()];
    sampledAtMs = nowMs;
  }

  const witness: Witness = {
    testify() {
      sample();
      return { sightings: [...longestMs], onScreen: [...sinceMs.keys()] };
    },
    inPlainView() {
      const layers = document.querySelectorAll(
        "[role=dialog], [role=menu], [role=listbox], dialog",
      );
      if (!isInFront() || [...layers].some((layer) => layer.checkVisibility())) return [];
      return [...mountedRows()].filter(([row]) => isPlainlyWhole(row)).map(([, key]) => key);
    },
  };
  const noteInput = (): void => {
    activeAtMs = performance.now();
  };
  for (const type of INPUTS) addEventListener(type, noteInput, { capture: true, passive: true });
  addEventListener("scroll", noteEnds, { capture: true, passive: true });
  Object.assign(window, { witness });
  setInterval(sample, SAMPLE_MS);
}
