import type { Locator } from "playwright-core";

export interface Screen {
  /** The first message that shows, and how far its top is from the list's. */
  readonly top: number;
  readonly offsetPx: number;
  /** The last message that shows to its end. */
  readonly last: number;
}

/** What a list shows, once it is at rest. */
export function screenOf(list: Locator): Promise<Screen> {
  return list.evaluate(async (scroller) => {
    const rows = () => [...scroller.querySelectorAll<HTMLElement>(".message")];
    for (let [quiet, last] = [0, ""]; quiet < 8; ) {
      await new Promise(requestAnimationFrame);
      const now = `${scroller.scrollTop} ${scroller.scrollHeight}`;
      quiet = now === last && rows().length > 0 ? quiet + 1 : 0;
      last = now;
    }
    const frame = scroller.getBoundingClientRect();
    // A sliver at the edge does not count.
    const top = rows().find((row) => row.getBoundingClientRect().bottom > frame.top + 17);
    const last = rows().findLast((row) => row.getBoundingClientRect().bottom <= frame.bottom);
    const offsetPx = Math.round((top?.getBoundingClientRect().top ?? 0) - frame.top);
    return { top: Number(top?.dataset.seq), offsetPx, last: Number(last?.dataset.seq) };
  });
}

export async function scrollBy(list: Locator, px: number): Promise<Screen> {
  await list.evaluate((scroller, by) => scroller.scrollBy(0, by), px);
  return await screenOf(list);
}
