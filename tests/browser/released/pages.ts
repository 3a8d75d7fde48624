// Steps on the last release's page, and on the way from it to the current one.
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { PASSWORD } from "../../e2e/released/lone-server.ts";
import { composer } from "../steps/composer.ts";
import { signIn } from "../steps/shell.ts";

/** The two pages label the field differently. */
export async function versionOf(page: Page): Promise<"released" | "current"> {
  const label = await composer(page).first().getAttribute("aria-label");
  return label?.startsWith("Message to ") ? "released" : "current";
}

/** Signs in, and waits until the service worker has the page. */
export async function settleIn(page: Page, username: string): Promise<void> {
  await signIn(page, username, PASSWORD);
  await composer(page).waitFor();
  await page.evaluate(() => navigator.serviceWorker.ready.then(() => {}));
}

/** Waits until the worker that filled `oldCache` has handed over to a new one. */
export async function workerReplaced(page: Page, oldCache: string): Promise<void> {
  await expect.poll(() => pageCaches(page)).not.toEqual([oldCache]);
  const newest = () =>
    page.evaluate(async () => {
      const { installing, waiting, active } = await navigator.serviceWorker.ready;
      return (installing ?? waiting ?? active)?.state;
    });
  await expect.poll(newest).toBe("activated");
}

export function pageCaches(page: Page): Promise<string[]> {
  return page.evaluate(async () => (await caches.keys()).filter((name) => name.includes("page")));
}

/** The texts that the page's cache has stored so far. */
export function cachedBodies(page: Page): Promise<string[]> {
  return page.evaluate(async () => {
    const result = <T>(request: IDBRequest<T>) =>
      new Promise<T>((resolve) =>
        request.addEventListener("success", () => resolve(request.result)),
      );
    const { clusterId, accountId } = JSON.parse(localStorage.getItem("parley:sign-in") ?? "{}");
    const cache = await result(indexedDB.open(`parley-cache:${clusterId}:${accountId}`));
    const messages = await result(cache.transaction("messages").objectStore("messages").getAll());
    cache.close();
    return messages.map(({ body }) => body);
  });
}

export async function openRoom(page: Page, name: string | RegExp): Promise<void> {
  await page.getByRole("navigation").getByRole("link", { name }).click();
  await page.getByRole("main").getByRole("heading", { name }).waitFor();
}
