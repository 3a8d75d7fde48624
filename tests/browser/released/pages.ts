// Steps on a release's page, and on the way from it to the current one.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { PASSWORD } from "../../e2e/released/lone-server.ts";
import type { Release } from "../../harness/program-before.ts";
import { composer } from "../steps/composer.ts";
import { signIn } from "../steps/shell.ts";

const ROOT = join(import.meta.dirname, "../../..");

function built(file: string, release?: Release): string {
  return readFileSync(join(release?.root ?? ROOT, "apps/web/dist", file), "utf8");
}

/** The page runs the script of this release, or else the current one. */
export async function expectPageOf(page: Page, release?: Release): Promise<void> {
  await composer(page).first().waitFor();
  const script = await page.locator("script[type=module]").first().getAttribute("src");
  expect(built("index.html", release)).toContain(`src="${script}"`);
}

/** Signs in, and waits until the service worker has the page. */
export async function settleIn(page: Page, username: string): Promise<void> {
  await signIn(page, username, PASSWORD);
  await composer(page).waitFor();
  await page.evaluate(() => navigator.serviceWorker.ready.then(() => {}));
}

/** Waits until the worker that filled `oldCache` has handed over to a new one. */
export async function workerReplaced(
  page: Page,
  oldCache: string,
  release: Release,
): Promise<void> {
  // The page may not have changed since that release.
  if (built("sw.js", release) === built("sw.js")) return;
  await expect.poll(() => pageCaches(page)).not.toEqual([oldCache]);
  const devTools = await page.context().newCDPSession(page);
  let oldId: string | undefined;
  devTools.on("ServiceWorker.workerVersionUpdated", ({ versions }) => {
    oldId ??= versions.find(({ status }) => status === "activated")?.versionId;
  });
  await devTools.send("ServiceWorker.enable");
  const newest = async () => {
    const state = await page.evaluate(async () => {
      const { installing, waiting, active } = await navigator.serviceWorker.ready;
      return (installing ?? waiting ?? active)?.state;
    });
    // The new worker waits for the old one to stop, which one under DevTools may never do.
    // The new one must keep running: if it takes over while stopped, open pages bypass it for good.
    if (state === "installed" && oldId !== undefined) {
      await devTools.send("ServiceWorker.stopWorker", { versionId: oldId });
    }
    return state;
  };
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
