// The manual at /help, and the ways there from the page.
import type { Page } from "playwright-core";
import { describe, test } from "vitest";
import { CHROMIUM, hasNoViolations, isReadable, PHONE } from "../../chromium.ts";
import { stage } from "../../parallel.ts";
import { OWNER, sdkPerson, sdkReturns } from "../../sdk-person.ts";
import { signIn } from "../../steps/shell.ts";
import { fromSidebarMenu } from "../../steps/sidebar.ts";

const overflowOf = (page: Page) =>
  page.evaluate(() => document.documentElement.scrollWidth - innerWidth);

describe.skipIf(CHROMIUM === undefined)("help", { timeout: 300_000, concurrent: true }, () => {
  test("the menu leads to the manual, which searches, fits a phone, and asks no other host", async ({
    expect,
  }) => {
    const hollis = await stage.member("hollis", { hasWorker: true });
    await hollis.page.waitForFunction(() => navigator.serviceWorker.controller !== null);
    const opened = hollis.context.waitForEvent("page");
    await fromSidebarMenu(hollis.page, "Help");
    const help = await opened;
    await help.getByRole("heading", { name: "The Parley manual" }).waitFor();
    const { origin } = new URL(help.url());
    const asked: string[] = [];
    const complaints: string[] = [];
    help.on("request", (request) => asked.push(request.url()));
    help.on("pageerror", ({ message }) => complaints.push(message));
    // The browser reports there what the policy has blocked.
    help.on("console", (one) => one.type() === "error" && complaints.push(one.text()));
    expect((await help.reload())?.fromServiceWorker()).toBe(false);

    await help.keyboard.press("/");
    await help.keyboard.type("quiet hours");
    const first = help.getByRole("search").getByRole("link").first();
    await expect.poll(() => first.textContent()).toContain("Quiet hours and do not disturb");
    await isReadable(help, "the results");
    await help.keyboard.press("ArrowDown");
    await help.keyboard.press("Enter");
    await help.waitForURL(`${origin}/help/using/notifications#quiet-hours-and-do-not-disturb`);
    await help
      .getByRole("main")
      .getByRole("img")
      .evaluate((one: HTMLImageElement) => one.decode());

    await help.setViewportSize(PHONE);
    for (const path of ["using/reading", "performance", "reference/settings", "operating/set-up"]) {
      await help.goto(`${origin}/help/${path}`);
      expect(await overflowOf(help), path).toBe(0);
    }
    await hasNoViolations(help, "on a phone");
    await help.getByRole("link", { name: "Contents" }).click();
    await help.getByRole("navigation").getByRole("link", { name: "Monitoring" }).click();
    await help.getByRole("heading", { name: "Monitoring" }).waitFor();

    expect(asked.filter((url) => !url.startsWith(`${origin}/help`))).toEqual([]);
    expect(complaints).toEqual([]);
    expect(await help.evaluate(async () => (await caches.match("/help"))?.url)).toBeUndefined();
    await hollis.context.close();
  });

  test("a screen of the console, and an error that needs an admin, link to their sections", async ({
    expect,
  }) => {
    const linkIn = (page: Page) =>
      page
        .getByRole("link", { name: "Help" })
        .evaluate((link: HTMLAnchorElement) => link.pathname + link.hash);
    const owner = await sdkReturns(stage.cluster, OWNER);
    await (await sdkPerson(stage.cluster, "hedy")).close();
    await owner.call("setAccountActive", { username: "hedy", active: false });
    const admin = await stage.browserOf(owner, { path: "/admin/audit-log" });
    await owner.close();
    await expect.poll(() => linkIn(admin.page)).toBe("/help/administering/audit-log");
    const hedy = await stage.arrive("hedy");
    await signIn(hedy.page, "hedy");
    expect(await linkIn(hedy.page)).toBe("/help/administering/users#deactivate");
    await hasNoViolations(hedy.page, "the refusal");
    await stage.dismiss(admin, hedy);
  });
});
