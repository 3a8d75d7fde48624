// The toasts, sounds and notifications of an open page, and the settings that decide them.

import { LEVELS, RoomVisibility } from "@parley/client";
import type { Locator, Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { until } from "../../harness/until.ts";
import { hasNoViolations, isReadable, PHONE } from "../chromium.ts";
import { stageForFile, wholeChromiumForFile } from "../stage.ts";
import { composer, say as sayIn } from "../steps/composer.ts";
import { delivered } from "../steps/messages.ts";
import { chooseOption, fullyLoaded, openAccount, roomMenu } from "../steps/shell.ts";

const stage = stageForFile();

/** Chromium without windows shows no notifications. */
const wholeChromium = wholeChromiumForFile();

/** Simulates a focused or background tab. */
const setLookedAt = (page: Page, isLookedAt: boolean) =>
  page.evaluate((looked) => {
    Object.defineProperty(document, "visibilityState", {
      configurable: true,
      get: () => (looked ? "visible" : "hidden"),
    });
    document.hasFocus = () => looked;
  }, isLookedAt);

/** The notifications shown by all tabs. */
const told = async (pages: readonly Page[]) => {
  const all = pages.map((page) =>
    page.evaluate(() => (window as unknown as { told: string[] }).told),
  );
  return (await Promise.all(all)).flat();
};

describe("notifications", () => {
  test("it can be installed, with an icon for every system", async () => {
    const { page, context } = await stage.arrive("a visitor", {
      browser: await wholeChromium(),
      hasWorker: true,
    });
    const session = await context.newCDPSession(page);
    const problems = async () => {
      const { installabilityErrors } = await session.send("Page.getInstallabilityErrors");
      return installabilityErrors.map(({ errorId }) => errorId).join();
    };
    // Test contexts are incognito, which always prevents installing.
    await until(async () => (await problems()) === "in-incognito", "nothing else in the way");
    const { icons } = await (await fetch(`${stage.originOf(1)}/manifest.webmanifest`)).json();
    for (const { src, type } of icons) {
      const icon = await fetch(stage.originOf(1) + src);
      expect([icon.status, icon.headers.get("content-type")], src).toEqual([200, type]);
    }
  });

  test("notifications are offered once, after the first message, and start at mentions", async () => {
    const { page, context } = await stage.member("newt", {
      room: "porch bell",
      browser: await wholeChromium(),
    });
    const offer = page.getByText("Get notified about mentions");
    const write = async (text: string) => {
      await sayIn(page, text);
      await delivered(page, text);
    };
    await openAccount(page, "Notifications");
    await expect
      .poll(() => page.getByLabel("Notify me about").textContent())
      .toBe("Direct messages, mentions and replies");
    await page.keyboard.press("Escape");
    expect(await offer.count()).toBe(0);
    await write("first");
    await offer.waitFor();
    await hasNoViolations(page);
    await page.getByRole("button", { name: "No thanks" }).click();
    await write("second");
    expect(await offer.count()).toBe(0);
    await page.evaluate(() => localStorage.removeItem("parley:notify-offered"));
    await write("third");
    await offer.waitFor();
    await context.grantPermissions(["notifications"]);
    await page.getByRole("button", { name: "Turn on notifications" }).click();
    await offer.waitFor({ state: "detached" });
    await openAccount(page, "Notifications");
    await expect.poll(() => page.getByLabel("Show notifications").isChecked()).toBe(true);
    expect(await page.getByText("needs permission").count()).toBe(0);
  });

  test("two tabs tell once of what nobody sees, a click leads there, and nothing comes while it should not disturb", {
    tags: "extra",
  }, async () => {
    const [zita, yan] = await Promise.all([stage.client("zita"), stage.client("yan")]);
    const roomId = await stage.enter(yan, "bells");
    await yan.call("updateProfile", { displayName: "Yan Li" });
    const say = (body: string) => yan.send(roomId, body);
    const person = await stage.browserOf(zita, {
      room: "bells",
      browser: await wholeChromium(),
      hasWorker: true,
    });
    const { context } = person;
    await context.grantPermissions(["notifications"], { origin: stage.originOf(1) });
    await context.addInitScript(() => {
      const { prototype } = ServiceWorkerRegistration;
      const show = prototype.showNotification;
      const calls: string[] = [];
      Object.assign(window, { told: calls });
      prototype.showNotification = async function (title, options) {
        await show.call(this, title, options);
        calls.push(`${title}: ${options?.body}`);
      };
    });
    await person.page.reload();
    const tabs = [person.page, await person.tab(`${stage.originOf(1)}/`)];
    const [first, second] = tabs as [Page, Page];
    for (const tab of tabs) await fullyLoaded(tab);
    await first.evaluate(() => navigator.serviceWorker.ready.then(() => {}));
    await openAccount(first, "Notifications");
    await chooseOption(first.getByLabel("Notify me about"), "All messages");
    await first.getByLabel("Notify me about").getByText("All messages").waitFor();
    await first.keyboard.press("Escape");
    for (const tab of tabs) await setLookedAt(tab, false);

    await say("**is** anybody _there_?");
    await until(async () => (await told(tabs)).length > 0, "it is told");
    // While the first tab is focused, the second must not notify.
    await setLookedAt(first, true);
    await say("I see you");
    await first.locator(".message", { hasText: "I see you" }).waitFor();
    await setLookedAt(first, false);
    await say("gone again?");
    await until(async () => (await told(tabs)).length > 1, "the next one is told");
    const expected = ["Yan Li in #bells: is anybody there?", "Yan Li in #bells: gone again?"];
    expect((await told(tabs)).toSorted()).toEqual(expected.toSorted());

    // As the browser does when a notification is clicked.
    const worker = context.serviceWorkers()[0] ?? (await context.waitForEvent("serviceworker"));
    await worker.evaluate(`(async () => {
      const all = await registration.getNotifications();
      const notification = all.find(({ body }) => body === "gone again?");
      dispatchEvent(new NotificationEvent("notificationclick", { notification }));
    })()`);
    const isThere = (page: Page) => page.url().endsWith(`/r/${roomId}/3`);
    await until(async () => tabs.some(isThere), "a tab shows the message");

    await openAccount(second, "Notifications");
    await chooseOption(second.getByLabel("Do not disturb"), "Until tomorrow morning");
    await hasNoViolations(second, "the settings");
    await second.keyboard.press("Escape");
    await first.getByText(/Do not disturb until .*8:00/).waitFor();
    await hasNoViolations(first, "do not disturb");
    await say("a secret");
    await first.locator(".message", { hasText: "a secret" }).waitFor();
    await first.getByRole("button", { name: "Turn off" }).click();
    await second.getByText("Do not disturb until").waitFor({ state: "detached" });
    await say("good morning");
    await until(async () => (await told(tabs)).length > 2, "it is told again");
    expect((await told(tabs)).toSorted()).toEqual(
      [...expected, "Yan Li in #bells: good morning"].toSorted(),
    );
  });

  test("an iPhone is told to install the page", async () => {
    const { page } = await stage.member("isolde");
    await page.evaluate("navigator.standalone = false; delete window.Notification");
    await openAccount(page, "Notifications");
    await page.getByText("Add to Home Screen").waitFor();
  });
});

async function linesOf(toast: Locator): Promise<string[]> {
  await toast.waitFor();
  return await toast.locator("strong, bdi, small").allTextContents();
}

/** `name` has the room of that name open, and is also in a second one. Another person writes. */
async function scene(name: string) {
  const [own, other] = await Promise.all([stage.client(name), stage.client(`${name}-mate`)]);
  await other.call("updateProfile", { displayName: "Tom Okafor" });
  const here = await stage.enter(other, `${name}-here`);
  const there = await stage.enter(other, `${name}-there`);
  await own.call("joinRoom", { roomId: there });
  const person = await stage.browserOf(own, { room: `${name}-here` });
  const { page } = person;
  // A sound needs a click before it.
  await composer(page).click();
  await page.evaluate(`{
    window.notes = 0;
    const { start } = OscillatorNode.prototype;
    OscillatorNode.prototype.start = function (at) { notes += 1; start.call(this, at); };
    undefined;
  }`);
  const toast = page.locator(".toasts .notice-link");
  return {
    own,
    other,
    here,
    there,
    page,
    toast,
    /** Each sound has two notes. */
    sounds: () => page.evaluate("notes / 2"),
    /** Waits for a toast with that text, and dismisses it. Returns all that it said. */
    async takeToast(text: string) {
      const said = await linesOf(toast.filter({ hasText: text }));
      await page.locator(".toasts").getByRole("button", { name: "Dismiss" }).click();
      return said;
    },
  };
}

describe("being told", () => {
  test("a direct message sounds, and its toast leads there; the open room stays silent", async () => {
    const { other, here, page, toast, sounds } = await scene("maya");
    await other.send(here, "@maya right here");
    await page.locator(".message", { hasText: "right here" }).waitFor();
    const roomId = (await other.call("openDirect", { username: "maya" })).room?.id ?? 0;
    await other.send(roomId, "Production is **down**");
    expect(await linesOf(toast)).toEqual(["Tom Okafor", "Production is down"]);
    await expect.poll(sounds).toBe(1);
    await toast.click();
    await page.locator(".message", { hasText: "Production is down" }).waitFor();
    expect([page.url(), await toast.count()]).toEqual([`${stage.originOf(1)}/r/${roomId}/1`, 0]);
  });

  test("answers, being added and a covered room make a toast, and a burst makes one", async () => {
    const { own, other, here, there, page, toast, sounds, takeToast } = await scene("nadia");
    await Promise.all(
      Array.from({ length: 50 }, (_, n) =>
        other.send(
          there,
          `@nadia the nightly build ${n} has failed again, and the release is blocked until somebody looks at it`,
        ),
      ),
    );
    await toast.getByText("and 49 more").waitFor();
    await toast.hover();
    await hasNoViolations(page, "a toast");
    await expect.poll(sounds).toBe(1);
    await takeToast("and 49 more");

    // The page has never loaded this question.
    const { seq } = (await own.send(there, "who has the keys?")).message;
    await other.send(there, "chatter");
    await other.send(there, "quoting myself", { replyToSeq: 1 });
    await other.send(there, "I do", { replyToSeq: seq });
    expect(await takeToast("I do")).toEqual(["Tom Okafor in #nadia-there", "I do"]);

    const visibility = RoomVisibility.ROOM_VISIBILITY_PRIVATE;
    const { room } = await other.call("createRoom", { name: "launch", visibility });
    await other.call("inviteMember", { roomId: room?.id ?? 0, username: "nadia" });
    expect(await takeToast("Added")).toEqual(["Tom Okafor in #launch", "Added you to this room"]);

    // The room is open, but not its thread.
    const threadRootSeq = (await own.send(here, "lunch?")).message.seq;
    await other.send(here, "at noon", { threadRootSeq });
    await toast.filter({ hasText: "at noon" }).press("Enter");
    await page.locator(".thread-panel .message", { hasText: "at noon" }).waitFor();
    await page.setViewportSize(PHONE);
    await other.send(here, "in the open thread", { threadRootSeq });
    await other.send(here, "@nadia behind the thread");
    expect(await takeToast("behind")).toEqual([
      "Tom Okafor in #nadia-here",
      "@nadia behind the thread",
    ]);

    await page.goBack();
    await composer(page).waitFor();
    await page.setViewportSize({ width: 1200, height: 760 });
    await openAccount(page);
    await page.getByRole("dialog").waitFor();
    await other.send(here, "@nadia behind a dialog");
    await toast.waitFor();
    await toast.click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
  });

  test("levels, keywords and quiet hours are the account's, and the sound is the browser's", async () => {
    const { own, other, here, there, page, sounds, takeToast } = await scene("odalys");
    const saved = async () => (await own.call("getNotifications", {})).settings;
    await openAccount(page, "Notifications");
    const keywords = page.getByLabel("Keywords");
    await keywords.fill("outage, x");
    await keywords.press("Enter");
    await page.getByText("“x” is too short").waitFor();
    await page.keyboard.press("Escape");
    await openAccount(page, "Notifications");
    await expect.poll(() => keywords.inputValue()).toBe("outage, x");
    await keywords.fill("outage, 障害, OUTAGE");
    await keywords.press("Enter");
    await expect.poll(() => keywords.inputValue()).toBe("outage, 障害");
    await page.getByLabel("Play a sound").uncheck();
    await page.getByLabel("Quiet hours").click();
    await chooseOption(page.getByLabel("Every day from"), "9:30 PM");
    const timeZone = await page.evaluate(() => Intl.DateTimeFormat().resolvedOptions().timeZone);
    const night = { startMinute: 21 * 60 + 30, endMinute: 7 * 60, timeZone };
    await expect.poll(saved).toMatchObject({ quietHours: night });

    // Another device makes it quiet now, in a zone that is nine hours ahead.
    const minute = Math.floor(Date.now() / 60_000) + 9 * 60;
    const [startMinute, endMinute] = [(minute - 60) % 1_440, (minute + 60) % 1_440];
    await own.call("setNotifications", {
      quietHours: { startMinute, endMinute, timeZone: "Asia/Tokyo" },
    });
    await page.getByText("Time zone: Asia/Tokyo").waitFor();
    await isReadable(page, "the notification settings");
    await other.send(there, "@odalys at night");
    await page.getByLabel("Quiet hours").click();
    await page.getByLabel("Every day from").waitFor({ state: "detached" });
    await page.keyboard.press("Escape");
    await other.send(there, "no outages");
    await other.send(there, "本番で障害が起きた");
    expect(await takeToast("障害")).toHaveLength(2);
    expect(await sounds()).toBe(0);

    const open = (name: string) => page.getByRole("navigation").getByRole("link", { name }).click();
    const level = (name: string) => page.getByRole("menuitemradio", { name });
    await roomMenu(page).click();
    await level("(default)").waitFor();
    await hasNoViolations(page, "a room's levels");
    await level("All messages").click();
    await open("odalys-there");
    await page.getByRole("heading", { name: "odalys-there" }).waitFor();
    await page.setViewportSize(PHONE);
    await roomMenu(page).click();
    await level("Nothing").click();
    const rooms = [
      { roomId: here, level: LEVELS.all },
      { roomId: there, level: LEVELS.nothing },
    ];
    await expect.poll(saved).toMatchObject({ rooms });
    await page.getByRole("button", { name: "All rooms" }).click();
    await other.send(there, "@odalys unheard");
    await other.send(here, "plain talk");
    expect(await takeToast("plain talk")).toHaveLength(2);
  });
});
