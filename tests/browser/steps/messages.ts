import type { Locator, Page } from "playwright-core";

/** Does one of a message's actions, such as "Reply". */
export async function actOn(
  message: Locator,
  name: string,
  by: "mouse" | "touch" = "mouse",
): Promise<void> {
  const button = message.getByRole("button", { name, exact: true });
  await (by === "mouse" ? message.hover() : message.locator(".body").tap());
  await (by === "mouse" ? button.click() : button.tap());
}

/** Matches within the row of one's own message, once it is committed. */
export const DELIVERED = '.tick[data-kind="committed"]';

export function delivered(within: Page | Locator, text: string): Promise<void> {
  return within.locator(".message:not(.unsent)", { hasText: text }).locator(DELIVERED).waitFor();
}

/** Waits until a message is shown to be on `replicas` of `nodes` disks. */
export function storedOn(page: Page, text: string, replicas: number, nodes: number): Promise<void> {
  const hasText = replicas === nodes ? "✓✓" : `✓ ${replicas}/${nodes}`;
  return page.locator(".message", { hasText: text }).locator(".tick", { hasText }).waitFor();
}

/**
 * The texts of the mounted messages. `allTextContents`, `waitForFunction` and a locator's
 * `evaluate` are slower: they inject Playwright's script on every load.
 */
export function bodies(page: Page): Promise<readonly string[]> {
  return page.evaluate(() =>
    [...document.querySelectorAll(".message .body")].map(({ textContent }) => textContent),
  );
}

/** Puts a permanently failed message into the open room's outbox, and reloads. */
export async function refusedEarlier(page: Page, body: string): Promise<void> {
  await page.evaluate(async (text) => {
    const { clusterId, accountId } = JSON.parse(localStorage.getItem("parley:sign-in") ?? "{}");
    const opening = indexedDB.open(`parley-outbox:${clusterId}:${accountId}`);
    const database = await new Promise<IDBDatabase>((resolve, reject) => {
      opening.onsuccess = () => resolve(opening.result);
      opening.onerror = () => reject(opening.error);
    });
    const item = {
      clientMessageId: `refused ${text}`,
      clusterId,
      accountId,
      roomId: Number(/\/r\/(\d+)/.exec(location.pathname)?.[1]),
      body: text,
      replyToSeq: 0,
      queuedAtMs: Date.now(),
      failure: { reason: "PERMISSION_DENIED", message: "refused" },
    };
    const transaction = database.transaction("messages", "readwrite");
    transaction.objectStore("messages").add(item);
    await new Promise((resolve) => {
      transaction.oncomplete = resolve;
    });
    database.close();
  }, body);
  await page.reload();
  await page.locator(".message.failed", { hasText: body }).waitFor();
}
