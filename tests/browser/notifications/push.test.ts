// Push to a closed page. A browser that uses two servers is still notified only once.

import { describe, expect, test } from "vitest";
import { until } from "../../harness/until.ts";
import { hasNoViolations, isReadable } from "../chromium.ts";
import { type Stage, wholeChromiumForFile } from "../stage.ts";
import { chooseOption, fullyLoaded, openAccount } from "../steps/shell.ts";
import {
  hide,
  pushCookies,
  pushScene,
  pushStageForFile,
  type SceneOptions,
  signOut,
} from "./push-scene.ts";

const wholeChromium = wholeChromiumForFile();
const scene = async (stage: Stage, username: string, options?: SceneOptions) =>
  await pushScene(stage, await wholeChromium(), username, options);

const SWITCH = "Notify me when Parley is closed";

describe("push", () => {
  const stage = pushStageForFile();

  test("a mention and a reminder notify once with the page closed, and lead to their place", async () => {
    const { page, home, remindNow, service, roomId, saved, write, deliver, shown, each, worker } =
      await scene(stage, "zoe");
    await expect.poll(saved).toBeDefined();
    const serverKey = await page.evaluate(() => localStorage.serverKey);
    await page.goto("about:blank");
    await write("chatter");
    await write("@zoe **lunch**?");
    const push = await service.arrival("@zoe **lunch**?");
    expect(service.received.map(({ signer }) => signer?.join())).toEqual([serverKey]);
    await deliver(push);
    await expect.poll(() => each("one.silent")).toEqual([false]);
    await deliver(push);
    await expect.poll(shown).toEqual(["Yan Li in #zoe-porch: @zoe lunch?"]);
    // Only a real click may open a window.
    await each(`(
        clients.openWindow = async (path) => { self.opened = path; },
        dispatchEvent(new NotificationEvent("notificationclick", { notification: one }))
      )`);
    await expect.poll(() => worker.evaluate("self.opened")).toBe(`/r/${roomId}/3`);
    await expect.poll(shown).toEqual([]);
    await deliver(push);
    await expect.poll(shown).toEqual([]);

    await remindNow("Water the **fern**");
    await deliver(await service.arrival("Water the **fern**"));
    await expect
      .poll(() => each("[one.title, one.body, one.silent, one.data.path]"))
      .toEqual([["Reminder", "Water the fern", false, "/later"]]);
    await page.goto(`${home}/later`);
    await page.getByRole("region", { name: "Due" }).getByText("Water the").waitFor();
    expect(service.received).toHaveLength(2);
  });

  test("a push neither repeats a toast, nor shows nothing while Chromium counts", async () => {
    const { page, home, service, saved, write, deliver, each, worker } = await scene(stage, "abe");
    await expect.poll(saved).toBeDefined();
    await openAccount(page);
    await page.getByRole("dialog").waitFor();
    await write("@abe toasted");
    await page.locator(".toasts").getByText("@abe toasted").waitFor();
    await page.goto(`${home}/livez`);
    await worker.evaluate(`{
        clients.matchAll = async () => [];
        // Holds back what the worker leaves for after the push.
        self.setTimeout = (work) => { self.afterwards = work; };
        undefined;
      }`);
    await deliver(await service.arrival("@abe toasted"));
    await expect.poll(() => each("one.silent")).toEqual([true]);
    await worker.evaluate("afterwards()");
    await expect.poll(() => each("one.silent")).toEqual([]);
  });

  test("in Safari, a tab leaves it to a push that works, and notifies if it is refused; the next visit reports that", {
    tags: "extra",
  }, async () => {
    const { page, home, service, saved, isFailing, write, deliver, each, worker } = await scene(
      stage,
      "bea",
    );
    await expect.poll(saved).toBeDefined();
    const asSafari = `{
        Object.defineProperty(navigator, "userAgent", { value: "AppleWebKit/605.1.15 Safari/605.1.15" });
        Notification.prototype.close = () => {};
        undefined;
      }`;
    await Promise.all([page.evaluate(asSafari), worker.evaluate(asSafari)]);
    await openAccount(page);
    await page.getByRole("dialog").waitFor();
    await write("@bea in front");
    await deliver(await service.arrival("@bea in front"));
    expect(await page.locator(".toasts .toast").count()).toBe(0);
    await expect.poll(() => each("[one.body, one.silent]")).toEqual([["@bea in front", false]]);
    const byTab = await hide(page);
    service.answers.push(403, 403);
    await write("@bea behind");
    await until(isFailing, "the failure to be recorded");
    await write("@bea by the tab");
    await expect.poll(byTab).toEqual(["@bea by the tab"]);

    await page.goto(home);
    await openAccount(page, "Notifications");
    await page.getByRole("dialog").getByText("notification couldn't be delivered").waitFor();
  });

  test("settings reach the servers, hidden text stays there, and signing out clears everything", async () => {
    const { page, home, service, saved, write, deliver, shown } = await scene(stage, "cal", {
      accepts: false,
    });
    await openAccount(page, "Notifications");
    await page.getByLabel(SWITCH).check();
    await page.locator(".banner.offer").waitFor({ state: "detached" });
    await chooseOption(page.getByLabel("Do not disturb"), "For 1 hour");
    await page.getByLabel("Do not disturb").getByText("Until").waitFor();
    await expect.poll(saved).toBeDefined();
    await page.getByLabel(SWITCH).uncheck();
    await expect.poll(saved).toBeUndefined();
    await page.getByLabel(SWITCH).check();
    await chooseOption(page.getByLabel("Do not disturb"), "Off");
    await chooseOption(page.getByLabel("Notify me about"), "All messages");
    await page.getByLabel("Show message text").uncheck();
    await page.getByLabel("Notify me about").getByText("All messages").waitFor();
    await expect.poll(saved).toMatchObject({ hideText: true, quietUntilMs: 0 });
    await isReadable(page, "the push settings");
    await page.goto("about:blank");
    await write("a secret");
    const push = await service.arrival("");
    expect(push.payload).not.toContain("secret");
    await deliver(push);
    await expect.poll(shown).toEqual(["Yan Li in #cal-porch: New message"]);
    await page.goto(home);
    expect(await pushCookies(page)).toHaveLength(1);
    await signOut(page);
    await expect.poll(() => pushCookies(page)).toEqual([]);
    await expect.poll(shown).toEqual([]);
    await expect.poll(() => page.evaluate(() => localStorage.endpoint)).toBeUndefined();
  });

  test("a subscription that is gone is renewed, and a push does not repeat a tab's notification", async () => {
    const { page, home, service, saved, write, deliver, each } = await scene(stage, "dot");
    await expect.poll(saved).toBeDefined();
    await page.goto("about:blank");
    service.answers.push(410);
    await write("@dot one");
    await expect.poll(saved).toBeUndefined();
    await page.goto(home);
    await expect.poll(saved).toBeDefined();
    await page.getByText("porch").first().waitFor();
    await fullyLoaded(page);
    await page.evaluate(`{
      document.hasFocus = () => false;
      Object.defineProperty(document, "visibilityState", { value: "hidden" });
      const { showNotification } = ServiceWorkerRegistration.prototype;
      ServiceWorkerRegistration.prototype.showNotification = async function (title, options) {
        await showNotification.call(this, title, options);
        window.hasShown ||= options.body === "@dot two";
      };
      undefined;
    }`);
    await write("@dot two");
    await until(() => page.evaluate("window.hasShown"), "the tab's own notification");
    await page.goto("about:blank");
    const push = await service.arrival("@dot two");
    expect(push.path).not.toBe(service.received[0]?.path);
    await deliver(push);
    await expect.poll(() => each("[one.body, one.silent]")).toContainEqual(["@dot two", true]);
    expect(await each("one.body")).toSatisfy((all: string[]) => new Set(all).size === all.length);
  });

  test("a device is told when its subscription or its sign-in ends", async () => {
    const { page, home, service, saved, deliver, shown, each, worker, resetPassword } = await scene(
      stage,
      "fay",
    );
    await expect.poll(saved).toBeDefined();
    const loseSubscription = () =>
      worker.evaluate(`{
          const event = new Event("pushsubscriptionchange");
          let done;
          event.waitUntil = (work) => { done = work; };
          dispatchEvent(event);
          done;
        }`);
    const before = (await saved())?.endpoint;
    await page.evaluate(() => localStorage.removeItem("endpoint"));
    await loseSubscription();
    await expect.poll(async () => (await saved())?.endpoint ?? before).not.toBe(before);
    await page.goto("about:blank");
    await loseSubscription();
    await expect
      .poll(shown)
      .toEqual(["Notifications from Parley have stopped: Open Parley to turn them back on."]);
    await page.goto(home);
    await expect.poll(shown).toEqual([]);
    await page.goto("about:blank");
    await resetPassword();
    await deliver(await service.arrival("Sign in again to get notifications."));
    await expect
      .poll(() => each("[one.title, one.data.path]"))
      .toEqual([["You were signed out of Parley", "/"]]);
    await page.goto(home);
    await page.getByLabel("Username").waitFor();
  });

  test("a tab in the background says that it was signed out", async () => {
    const { saved, shown, worker, resetPassword } = await scene(stage, "gil");
    await expect.poll(saved).toBeDefined();
    await worker.evaluate(`{
        clients.matchAll = async () => [{ focused: false }];
        const show = registration.showNotification.bind(registration);
        registration.showNotification = (...all) => show(...all).then(() => { self.isDone = true; });
        undefined;
      }`);
    await resetPassword();
    // Chromium loses a notification if it is asked for the list while showing it.
    await until(() => worker.evaluate("self.isDone"), "the notification");
    await expect
      .poll(shown)
      .toEqual(["You were signed out of Parley: Sign in again to get notifications."]);
  });

  test("a browser with an address that can't exist is told so", async () => {
    const { page, saved } = await scene(stage, "hal", { accepts: false });
    await page.evaluate(() => localStorage.setItem("pushOrigin", "https://removed.invalid"));
    await page.getByRole("button", { name: "Turn on notifications" }).click();
    await page.getByText("Your browser couldn't turn on push").waitFor();
    expect(await saved()).toBeUndefined();
  });
});

describe("push with the default settings", () => {
  const stage = pushStageForFile({ settings: "" });

  test("a private address, and a browser that can't subscribe, get a clear message", async () => {
    const { page, service } = await scene(stage, "eve");
    await page.getByText("push address is private or invalid").waitFor();
    await hasNoViolations(page);
    await page.getByRole("button", { name: "Dismiss" }).click();
    await page.evaluate(() => localStorage.setItem("isBroken", "1"));
    await openAccount(page, "Notifications");
    await page.getByLabel(SWITCH).check();
    await page.getByText("Your browser couldn't turn on push").waitFor();
    expect(service.connections).toBe(0);
  });
});

describe("two addresses", () => {
  const stage = pushStageForFile({ nodes: 2 });

  test("a browser that opts in at both gets one push, and another device its own", {
    tags: "extra",
  }, async () => {
    const { page, home, service, saved, write, openAt, newDevice } = await scene(stage, "ida");
    const reaches = async (text: string, ...devices: (typeof saved)[]) => {
      await write(text);
      await write(`${text} again`);
      await expect
        .poll(() => service.texts.filter((one) => one === `${text} again`))
        .toHaveLength(devices.length);
      const pushes = service.received.filter((_, at) => service.texts[at] === text);
      const endpoints = await Promise.all(devices.map(async (one) => (await one())?.endpoint));
      expect(pushes.map(({ path }) => service.origin + path).sort()).toEqual(endpoints.sort());
    };
    await expect.poll(saved).toBeDefined();
    const phone = await openAt(2, await newDevice(), { "parley:push": "on" });
    await expect.poll(phone.saved).toBeDefined();
    await page.goto("about:blank");
    const second = await openAt(2, page.context(), { "parley:push": "on" });
    await expect.poll(second.saved).toBeDefined();
    const { id } = (await second.saved()) ?? {};
    await expect.poll(() => second.tab.evaluate(() => document.cookie)).toContain(id);
    for (const { tab } of [phone, second]) await tab.close();
    await reaches("@ida one", phone.saved, second.saved);
    await page.goto(home);
    await expect.poll(saved).toBeDefined();
    await page.goto("about:blank");
    await reaches("@ida two", phone.saved, saved);
  });

  test("a tab leaves to the other address only what that will be pushed", {
    tags: "extra",
  }, async () => {
    const { page, service, saved, write, deliver, shown, openAt } = await scene(stage, "jon");
    await expect.poll(saved).toBeDefined();
    const { tab } = await openAt(2, page.context(), { "parley:notify": "all" });
    await page.goto("about:blank");
    const byTab = await hide(tab);
    await write("@jon pushed");
    await deliver(await service.arrival("@jon pushed"));
    await expect.poll(shown).toEqual(["Yan Li in #jon-porch: @jon pushed"]);
    await write("chatter");
    await expect.poll(byTab).toEqual(["chatter"]);
    service.answers.push(410);
    await write("@jon expired");
    await expect.poll(saved).toBeUndefined();
    await write("@jon by the tab");
    await expect.poll(byTab).toContain("@jon by the tab");
  });

  test("signing out keeps the cookie of the other address's subscription", {
    tags: "extra",
  }, async () => {
    const { page, saved, openAt } = await scene(stage, "kit");
    await expect.poll(saved).toBeDefined();
    const second = await openAt(2, page.context(), { "parley:push": "on" });
    await expect.poll(second.saved).toBeDefined();
    const { id } = (await second.saved()) ?? {};
    await expect.poll(() => pushCookies(page)).toEqual([id]);
    await signOut(page);
    await expect.poll(() => page.evaluate(() => localStorage["parley:push-id"])).toBeUndefined();
    expect(await pushCookies(page)).toEqual([id]);
  });

  test("without push, one of two tabs notifies", async () => {
    const { page, write, openAt } = await scene(stage, "lou", { accepts: false });
    const tabs = [await hide(page), await hide((await openAt(2)).tab)];
    const shown = async () => (await Promise.all(tabs.map((one) => one()))).flat().sort();
    const texts = ["@lou 1", "@lou 2", "@lou 3"];
    for (const text of texts) {
      await write(text);
      await expect.poll(shown).toContain(text);
    }
    expect(await shown()).toEqual(texts);
    const burst = Array.from({ length: 10 }, (_, n) => `@lou burst ${n}`);
    await Promise.all(burst.map(write));
    await expect.poll(shown).toEqual([...texts, ...burst]);
  });
});
