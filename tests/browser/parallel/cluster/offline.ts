import { describe, test } from "vitest";
import { CHROMIUM, hasNoViolations } from "../../chromium.ts";
import { stage } from "../../parallel.ts";
import { sdkPerson } from "../../sdk-person.ts";
import { cachedBodies, delivered } from "../../steps/messages.ts";
import { connected, openMembers } from "../../steps/shell.ts";
import { choose, diagram, sendFiles } from "../../with-files.ts";

const SLOW = { timeout: 300_000, concurrent: true, tags: "slow" };

describe.skipIf(CHROMIUM === undefined)("without a network", SLOW, () => {
  test("the page says so, keeps people's names, and loads what failed when it is back", async ({
    expect,
  }) => {
    const [tom, own] = await Promise.all([
      sdkPerson(stage.cluster, "tunneller"),
      sdkPerson(stage.cluster, "commuter"),
    ]);
    await tom.call("updateProfile", { displayName: "Tom Okafor" });
    const beyond = await stage.enter(tom, "beyond the tunnel");
    await tom.send(beyond, "never opened before");
    await stage.enter(own, "beyond the tunnel");
    const { message } = await tom.send(await stage.enter(tom, "tunnel"), "mind the gap");
    const person = await stage.browserOf(own, { room: "tunnel", hasWorker: true });
    const { page, context } = person;
    const map = await diagram(page, "map.png");
    await tom.call("setAvatar", { data: map.buffer });
    await choose(page, map);
    await sendFiles(page);
    await page.getByRole("img", { name: "map.png" }).waitFor();
    await tom.send(message.roomId, "doors closing");
    await delivered(page, "doors closing");
    await expect.poll(() => cachedBodies(page)).toContain("doors closing");
    await page.locator(".author", { hasText: "Tom Okafor" }).first().waitFor();
    await page.waitForFunction(() => navigator.serviceWorker.controller !== null);

    await context.setOffline(true);
    await page.locator(".pill", { hasText: "You're offline." }).waitFor();
    await page.getByRole("button", { name: "Room options" }).click();
    await page.getByRole("menuitem", { name: "Add to starred" }).click();
    await page.getByRole("alert").getByText("You're offline. Try again once").waitFor();
    await page.reload();
    await page.locator(".author", { hasText: "Tom Okafor" }).first().waitFor();
    await openMembers(page);
    const tab = await person.tab(`${stage.originOf(1)}/r/${beyond}`);
    const failed = page.getByRole("button", { name: /map\.png.*Try again/ });
    await failed.waitFor();
    await page.locator(".side-panel").getByRole("alert").waitFor();
    await tab.getByRole("main").getByRole("button", { name: "Try again" }).waitFor();
    expect(await page.locator(".pill").textContent()).toBe("You're offline.");
    expect(await failed.textContent()).toContain("You're offline.");

    await context.setOffline(false);
    await page.getByRole("img", { name: "map.png" }).waitFor();
    await page.locator(".people li", { hasText: "@tunneller" }).locator("img").waitFor();
    await expect.poll(() => page.getByRole("alert").count()).toBe(0);
    await tab.getByText("never opened before").waitFor();
    expect(person.complaints).toEqual([]);
    await Promise.all([context.close(), tom.close(), own.close()]);
  });

  test("a picture that fails while the page is connected can be retried", async ({ expect }) => {
    const person = await stage.member("retrier", { room: "second thoughts" });
    const { page } = person;
    await choose(page, await diagram(page, "once.png"));
    await page.getByRole("listitem").locator("img").waitFor();
    // A message that waits for its upload would draw the picture once more.
    await page.locator(".send-later:enabled").waitFor();
    // The first download fails at its last step.
    await page.evaluate(() => {
      const { createObjectURL } = URL;
      URL.createObjectURL = () => {
        URL.createObjectURL = createObjectURL;
        throw new Error("out of memory");
      };
    });
    await sendFiles(page);
    const again = page.getByRole("button", { name: /Couldn't load this.*Try again/ });
    await again.waitFor();
    await hasNoViolations(page);
    await again.press("Enter");
    await page.locator(":focus").getByRole("img", { name: "once.png" }).waitFor();
    expect(person.complaints).toEqual([]);
    await stage.dismiss(person);
  });

  test("a page that has not heard from any node yet does not shut the others out of the next load", async ({
    expect,
  }) => {
    const { page, context } = await stage.member("hasty", { hasWorker: true });
    await connected(page);
    await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
    // As right after a first sign-in: no list of nodes is stored, and none answers in time.
    await page.addInitScript(() => localStorage.removeItem("parley:servers"));
    await page.routeWebSocket(/./, () => {});
    for (let load = 0; load < 3; load += 1) {
      const policy = (await page.reload())?.headers()["content-security-policy"];
      for (const node of [2, 3]) expect(policy).toContain(stage.originOf(node));
      await page.locator(".pill", { hasText: "Connecting" }).waitFor();
    }
    await context.close();
  });

  test("a page whose files are missing, as under a proxy's path, says so", async ({ expect }) => {
    const context = await stage.browser.newContext();
    const page = await context.newPage();
    await page.route("**/assets/*", (route) => route.fulfill({ status: 404 }));
    await page.goto(stage.originOf(1));
    expect(await page.getByText("a host name of its own").isVisible()).toBe(true);
    await context.close();
  });
});
