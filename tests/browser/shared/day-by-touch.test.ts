// The reported day on a phone. There is no mouse and no key: only taps, long presses, and the text
// that an on-screen keyboard inserts.
import { LEVELS } from "@parley/client";
import type { Locator, Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { hasNoViolations, isReadable } from "../chromium.ts";
import { stageForFile } from "../stage.ts";
import { composer } from "../steps/composer.ts";
import { longPress } from "../steps/messages.ts";
import { listPanel, searchEntry } from "../steps/search.ts";
import { fullyLoaded } from "../steps/shell.ts";
import { roomRow } from "../steps/sidebar.ts";
import {
  CODE,
  partsOf,
  tomIsRead,
  unreadBecomes,
  WHOLE_DAY,
  type WholeDay,
  wholeDay,
} from "./whole-day.ts";

const stage = stageForFile();

const DEVICE = {
  viewport: { width: 390, height: 844 },
  hasTouch: true,
  isMobile: true,
  permissions: ["clipboard-read", "clipboard-write"],
};

function fingerOn(page: Page) {
  return {
    tap: (name: string | RegExp) => partsOf(page).button(name).tap(),
    choose: (name: string | RegExp) => partsOf(page).entry(name).tap(),
    show: (view: string) => page.getByRole("navigation").getByRole("link", { name: view }).tap(),
    write: (field: Locator, text: string) => field.tap().then(() => page.keyboard.insertText(text)),
  };
}

interface Phone extends ReturnType<typeof fingerOn>, ReturnType<typeof partsOf> {
  readonly page: Page;
  readonly day: WholeDay;
}

describe("a whole day", WHOLE_DAY, () => {
  test("by touch alone", { tags: "extra" }, async ({ annotate }) => {
    const day = await wholeDay(stage);
    const { page } = await stage.arrive("maya", { device: DEVICE });
    const phone: Phone = { page, day, ...fingerOn(page), ...partsOf(page) };
    await phone.write(page.getByLabel("Username"), "maya");
    await phone.write(page.getByLabel("Password"), "a long password");
    await phone.tap("Sign in");
    await fullyLoaded(page);
    const steps = [answer, followThreads, catchUp, tidy, chooseNotifications, find, keep, putOff];
    for (const step of [...steps, comeBack]) {
      await annotate(step.name);
      await step(phone);
    }
  });
});

async function answer({ page, day, item, message, target, tap, write }: Phone) {
  await item("Globex").waitFor();
  await hasNoViolations(page, "the inbox");
  await item("Globex").getByRole("button", { name: "Mark as read" }).tap();
  await expect.poll(async () => (await day.maya.call("listSeen", {})).messages).toHaveLength(1);
  await item("Production is down").tap();
  await write(composer(page), "On it");
  await tap("Send");
  await message("On it").waitFor();
  await tomIsRead(day);
  await tap("Back");
  await item("review the migration").tap();
  await target.getByText("review the migration").waitFor();
  await hasNoViolations(page, "a mention");
  await tap("Back");
  await item("Production is down").waitFor();
}

async function followThreads({ page, item, message, tap, write }: Phone) {
  await page.getByRole("link", { name: "Threads" }).tap();
  const thread = item("Which of the two icons");
  await thread.tap();
  await write(page.locator(".thread-panel").getByRole("textbox"), "Round it is");
  await page.locator(".thread-panel").getByRole("button", { name: "Send", exact: true }).tap();
  await message("Round it is").waitFor();
  await tap("Close thread");
  await tap("Back");
  await thread.getByRole("button", { name: "Unfollow" }).tap();
  await thread.waitFor({ state: "detached" });
  await page.locator(".toast", { hasText: "Unfollowed" }).getByText("Undo").tap();
  await thread.waitFor();
  await hasNoViolations(page, "threads");
}

async function catchUp({ page, day, choose, show }: Phone) {
  await show("Home");
  const random = page.locator(".sidebar a.room", { hasText: "random" });
  await random.scrollIntoViewIfNeeded();
  await longPress(random, ".name");
  await choose("Mark as read");
  await unreadBecomes(day, "random", 0);
  await hasNoViolations(page, "Home");
}

async function tidy({ page, button, rooms, tap, choose, show }: Phone) {
  await show("Home");
  const fold = page.locator('[data-section="rooms"] .fold');
  await fold.tap();
  await expect.poll(() => rooms.count()).toBe(0);
  await fold.tap();
  await tap("Sidebar options");
  await choose("Hide quiet rooms");
  await button(/^Show \d+ quiet rooms/).waitFor();
  await tap("Sidebar options");
  await choose("Mark all as read");
  await button("Undo").waitFor();
  // No room is listed now, which must not look like having none.
  const { y = 0, height = 0 } = (await page.locator(".phone-bar").boundingBox()) ?? {};
  expect(y + height).toBeCloseTo(DEVICE.viewport.height, 0);
  await tap("Undo");
  await roomRow(page, "alerts")
    .getByText(/\d{3} unread/)
    .waitFor();

  await show("Direct");
  await page.getByRole("heading", { name: "Direct messages", level: 1 }).waitFor();
  const tom = page.getByRole("main").getByRole("link", { name: "Tom Okafor" });
  await longPress(tom, ".name");
  await hasNoViolations(page, "a row's sheet");
  await choose("Close conversation");
  await tom.waitFor({ state: "detached" });
  await tap("Undo");
  await tom.waitFor();
}

async function chooseNotifications({ page, day, tap, choose, show, write }: Phone) {
  await show("Home");
  await tap("Account");
  await page.getByRole("tab", { name: "Notifications" }).tap();
  await page.getByLabel("Notify me about").tap();
  await choose("Only mentions");
  await write(page.getByLabel("Keywords"), "outage");
  await tap("Save");
  await page.getByLabel("Quiet hours").tap();
  await page.getByLabel("Until", { exact: true }).tap();
  await choose(/^8:00.AM/);
  await expect
    .poll(async () => (await day.maya.call("getNotifications", {})).settings)
    .toMatchObject({
      level: LEVELS.mentions,
      keywords: ["outage"],
      quietHours: { endMinute: 480 },
    });
  await hasNoViolations(page, "the settings");
  await tap("Close");
}

async function find({ page, day, option, target, tap, write }: Phone) {
  const { rareWord } = day;
  await searchEntry(page).tap();
  await write(page.getByRole("combobox"), `${rareWord} from:to`);
  await option("Tom Okafor").tap();
  await option("Search messages for").tap();
  await option("#runbook").waitFor();
  await hasNoViolations(page, "hits");
  await option("#runbook").tap();
  await target.getByText(rareWord).waitFor();
  await isReadable(page, "a visit");
  await tap("Join room");
  await composer(page).waitFor();
}

async function keep({ page, day, button, message, target, tap, choose, write }: Phone) {
  const code = message(day.rareWord);
  await tap("Copy code");
  await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toBe(CODE);
  await longPress(code);
  await choose("Add reaction");
  await write(page.locator(".popup input"), "eyes");
  await page.locator(".popup").getByText("👀").first().tap();
  await button("👀, 1").waitFor();
  await longPress(message("Step 45"));
  await hasNoViolations(page, "a message's sheet");
  await choose("👀");
  await message("Step 45").getByRole("button", { name: "👀, 1" }).waitFor();
  await longPress(code);
  await choose(/^Pin$/);
  await code.locator(".pinned").waitFor();

  await tap("Room options");
  await choose("Jump to date");
  await hasNoViolations(page, "a date");
  await tap("Jump");
  await target.getByText("Step 1 is done").waitFor();
  await tap("Room options");
  await choose("Pins");
  await listPanel(page).getByText(day.rareWord).tap();
  await target.getByText(day.rareWord).waitFor();
}

async function putOff({ page, day, button, message, tap, choose, write }: Phone) {
  await longPress(message(day.rareWord));
  await choose("Remind me");
  await tap(/^In 1 hour/);
  await page.getByText(/^Reminder set/).waitFor();
  await write(composer(page), "Good morning");
  await tap("Attach and more");
  await choose("Send later");
  await isReadable(page, "send later");
  await tap(/^Tomorrow/);
  await page.locator(".scheduled-line a").tap();
  await button("Done").waitFor();
  await hasNoViolations(page, "Later");
  await tap("Done");
  await tap("Send now");
  await expect.poll(async () => (await day.maya.call("listLater", {})).items).toEqual([]);
}

/** An installed app is not loaded anew. It was left on Home an hour ago. */
async function comeBack({ page, day, item, show }: Phone) {
  await show("Home");
  await roomRow(page, "alerts").waitFor();
  await page.evaluate(() => {
    const { now } = Date;
    Date.now = () => now() - 3_600_000;
    Object.defineProperty(document, "visibilityState", { value: "hidden", configurable: true });
    document.dispatchEvent(new Event("visibilitychange", { bubbles: true }));
    Date.now = now;
  });
  await day.colleagues[0]?.send(day.runbookId, "@maya are you back?");
  await roomRow(page, "runbook").getByText("1 for you").waitFor();
  await page.evaluate(() => {
    Reflect.deleteProperty(document, "visibilityState");
    document.dispatchEvent(new Event("visibilitychange", { bubbles: true }));
  });
  await item("are you back?").waitFor();
}
