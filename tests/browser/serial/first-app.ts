import type { Page } from "playwright-core";
import { describe, test } from "vitest";
import { teachTickets } from "../../apps/ticket-app.ts";
import { withBot } from "../../apps/workspace.ts";
import { CHROMIUM } from "../chromium.ts";
import { haveGeneral, haveOwner, OWNER, sdkReturns } from "../sdk-person.ts";
import { ownStage } from "../stage.ts";
import { composer } from "../steps/composer.ts";
import { connected, openConsole } from "../steps/shell.ts";

/** Words that only one part has in its code. */
const PARTS = {
  views: "What you enter goes to that app.",
  manifests: "tag:yaml.org",
  installs: "access_denied",
};

/** Those that the page has loaded, or that its worker has stored. */
const fetchedParts = (page: Page) =>
  page.evaluate(async (parts) => {
    const files = await Promise.all(
      (await caches.keys()).map(async (name) => (await caches.open(name)).matchAll()),
    );
    const loaded = performance.getEntriesByType("resource").map(({ name }) => name);
    const stored = files.flat().map(({ url }) => url);
    const scripts = [...new Set([...loaded, ...stored])].filter((url) => url.endsWith(".js"));
    const code = await Promise.all(scripts.map(async (url) => (await fetch(url)).text()));
    return Object.entries(parts).flatMap(([name, words]) =>
      code.some((text) => text.includes(words)) ? name : [],
    );
  }, PARTS);

describe.skipIf(CHROMIUM === undefined)("a team's first app", { timeout: 300_000 }, () => {
  // Its own cluster, because it must have had no bot.
  const stage = ownStage();

  test("until then the page fetches nothing for apps, and afterwards their modals outlast its node", async ({
    expect,
    onTestFinished,
  }) => {
    await haveOwner(stage.cluster);
    await haveGeneral(stage.cluster);
    const owner = await sdkReturns(stage.cluster, OWNER);
    onTestFinished(() => owner.close());
    const { page } = await stage.browserOf(owner, { hasWorker: true });
    await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
    await openConsole(page, "Integrations");
    await page.getByRole("button", { name: "Manage bots" }).click();
    await page.getByRole("button", { name: "Set up a Slack app" }).waitFor();
    expect(await fetchedParts(page)).toEqual([]);

    const bot = await withBot(owner, stage.originOf(2));
    await bot.applyManifest({ features: { slash_commands: [{ command: "/ticket" }] } });
    const app = bot.bolt(onTestFinished);
    teachTickets(app);
    await app.start();
    await expect.poll(() => fetchedParts(page)).toEqual(Object.keys(PARTS));
    stage.cluster.kill(1);
    await page.goto(`${stage.originOf(1)}/r/${bot.roomId}`);
    await connected(page);
    await composer(page).pressSequentially("/tick");
    await page.getByRole("option", { name: "/ticket" }).waitFor();
    await composer(page).fill("/ticket The tap drips");
    await composer(page).press("Enter");
    const form = page.getByRole("dialog", { name: "Ticket" });
    expect(await form.getByLabel("Title").inputValue()).toBe("The tap drips");
  });
});
