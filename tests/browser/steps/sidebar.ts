import type { Page } from "playwright-core";
import { until } from "../../harness/until.ts";

/** The sum of the rooms' badges. A room that is marked unread counts as one. */
export function unreadInSidebar(page: Page): Promise<number> {
  return page.evaluate(() =>
    [...document.querySelectorAll<HTMLElement>(".sidebar .room .badge")].reduce(
      (sum, { dataset }) => sum + (Number(dataset.count) || 1),
      0,
    ),
  );
}

export function hasUnread(page: Page, count: number): Promise<void> {
  return until(async () => (await unreadInSidebar(page)) === count, `${count} unread`);
}
