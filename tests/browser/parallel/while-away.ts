// What piles up, fails or comes due while somebody is away from the page or from the network.
import { chromium } from "playwright-core";
import { describe, test } from "vitest";
import { ALLOW_LOOPBACK, pushCluster, TestPushService } from "../../harness/push-service.ts";
import { until } from "../../harness/until.ts";
import { CHROMIUM, CHROMIUM_ARGS, hasNoViolations, WHOLE_CHROMIUM } from "../chromium.ts";
import { stage } from "../parallel.ts";
import { inTurns, sdkPerson, sdkReturns } from "../sdk-person.ts";
import { Stage } from "../stage.ts";
import { composer } from "../steps/composer.ts";
import { cachedBodies } from "../steps/messages.ts";
import { roomRow } from "../steps/sidebar.ts";
import { choose, saved } from "../with-files.ts";

const SLOW = { timeout: 300_000, concurrent: true, tags: "slow" };

describe.skipIf(CHROMIUM === undefined)("while away", SLOW, () => {
  test("a quote and an upload that failed offline go on by themselves", async ({ expect }) => {
    const own = await sdkPerson(stage.cluster, "spelunker");
    const roomId = await stage.enter(own, "cavern");
    await own.send(roomId, "Who has the rope?");
    await inTurns(Array.from({ length: 200 }), () => own.send(roomId, "drip"));
    await stage.enter(own, "daylight");
    const place = { room: "cavern", hasWorker: true };
    const { page, context, complaints } = await stage.browserOf(own, place);
    const quote = page.locator(".message .quote");
    await page.locator(".message").first().waitFor();
    await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
    // The reply is stored while its room is closed, so that nothing asks for what it quotes.
    await roomRow(page, "daylight").click();
    await own.send(roomId, "I found it", { replyToSeq: 1 });
    await expect.poll(() => cachedBodies(page)).toContain("I found it");

    await context.setOffline(true);
    await page.locator(".pill", { hasText: "You're offline." }).waitFor();
    await roomRow(page, "cavern").click();
    await quote.waitFor();
    await choose(page, { name: "map.txt", mimeType: "text/plain", buffer: Buffer.from("north") });
    await composer(page).fill("the way out");
    await composer(page).press("Enter");
    // The quote was asked for before the upload began, so it has failed by now too.
    await page.locator(".uploads").getByText("You're offline.").waitFor();
    expect(await quote.textContent()).not.toContain("rope");
    await hasNoViolations(page);

    await context.setOffline(false);
    await quote.getByText("Who has the rope?").waitFor();
    expect(String(await saved(page, "map.txt"))).toBe("north");
    const { messages } = await own.call("history", { roomId, afterSeq: 202, consistency: 2 });
    expect(messages).toMatchObject([{ body: "the way out", attachments: [{ name: "map.txt" }] }]);
    expect(complaints).toEqual([]);
    await Promise.all([context.close(), own.close()]);
  });

  test("ten thousand mentions are one item, and hide no direct message", async ({ expect }) => {
    const [own, pager] = await Promise.all([
      sdkPerson(stage.cluster, "paged"),
      sdkPerson(stage.cluster, "pager"),
    ]);
    const roomId = await stage.enter(pager, "klaxon");
    await stage.enter(own, "klaxon");
    const { room } = await pager.call("openDirect", { username: "paged" });
    await pager.send(room?.id ?? 0, "Ignore the alerts");
    await inTurns(Array.from({ length: 10_000 }), () => pager.send(roomId, "@paged disk"), 200);
    const person = await stage.browserOf(own);
    const { page } = person;
    const items = page.locator(".item[data-unread=true]");
    await items.getByText("99+ new").waitFor();
    expect(await items.allTextContents()).toEqual([
      expect.stringContaining("Mention in #klaxon"),
      expect.stringContaining("Ignore the alerts"),
    ]);
    await items
      .first()
      .getByRole("button", { name: /^Mark.* as read/ })
      .click();
    await expect.poll(() => page.title()).toBe("(1) Activity · Parley");
    await expect.poll(() => own.call("unread")).toMatchObject({ unreadCount: 1, mentionCount: 0 });
    expect(person.complaints).toEqual([]);
    await Promise.all([stage.dismiss(person), own.close(), pager.close()]);
  });

  test.skipIf(WHOLE_CHROMIUM === undefined)(
    "a reminder is pushed to a closed page, and leads to the list that has it",
    async ({ expect, onTestFinished }) => {
      const options = { executablePath: WHOLE_CHROMIUM ?? "", args: CHROMIUM_ARGS };
      const browser = await chromium.launch(options);
      onTestFinished(() => browser.close());
      const service = await TestPushService.start(onTestFinished);
      const pushing = new Stage();
      await pushing.open(await pushCluster(1, ALLOW_LOOPBACK, onTestFinished));
      const zoe = await sdkPerson(pushing.cluster, "zoe");
      // A page drops its own sign-in's subscription if the browser does not know it.
      const device = await sdkReturns(pushing.cluster, "zoe");
      for (const client of [zoe, device]) onTestFinished(() => client.close());
      await until(async () => (await device.call("getPush", {})).available, "push to be there");
      await device.call("createPushKey", {});
      await device.call("setPush", { subscription: service.subscription() });

      const { page, context } = await pushing.browserOf(zoe, { browser, hasWorker: true });
      const origin = pushing.originOf(1);
      await context.grantPermissions(["notifications"]);
      await page.evaluate(() => navigator.serviceWorker.ready.then(() => {}));
      const worker = context.serviceWorkers()[0] ?? (await context.waitForEvent("serviceworker"));
      const devtools = await context.newCDPSession(page);
      const registrationId = await new Promise<string>((resolve) => {
        devtools.on("ServiceWorker.workerRegistrationUpdated", ({ registrations }) => {
          const own = registrations.find(({ scopeURL }) => scopeURL === `${origin}/`);
          if (own) resolve(own.registrationId);
        });
        void devtools.send("ServiceWorker.enable");
      });
      await page.goto("about:blank");
      // Chromium loses a notification if it is asked for the list while showing it.
      await worker.evaluate(`{
        const show = registration.showNotification.bind(registration);
        registration.showNotification = (...all) => show(...all).then(() => (self.isDone = true));
        undefined;
      }`);

      await zoe.call("addReminder", { text: "Water the **fern**", dueAtMs: Date.now() });
      const { payload: data } = await service.arrival("Water the **fern**");
      await devtools.send("ServiceWorker.deliverPushMessage", { origin, registrationId, data });
      await until(() => worker.evaluate("self.isDone"), "the notification");
      const shown = `registration.getNotifications().then((all) =>
        all.map(({ title, body, silent, data }) => [title, body, silent, data.path]))`;
      await expect
        .poll(() => worker.evaluate(shown))
        .toEqual([["Reminder", "Water the fern", false, "/later"]]);
      await page.goto(`${origin}/later`);
      await page.getByRole("region", { name: "Due" }).getByText("Water the").waitFor();
      expect(service.received).toHaveLength(1);
    },
  );
});
