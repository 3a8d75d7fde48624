// What people do every day, across the subjects.

import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { until } from "../../harness/until.ts";
import { hasNoViolations, TOUCH_PHONE } from "../chromium.ts";
import { createRooms } from "../sdk-person.ts";
import { stageForFile } from "../stage.ts";
import { composer, editor, fillFormatted, say, textIn } from "../steps/composer.ts";
import { actOn, bodies, delivered, messageList, refusedEarlier } from "../steps/messages.ts";
import {
  actOnMember,
  confirming,
  fromRoomMenu,
  openAccount,
  openFirstRoom,
  openMembers,
  signUp,
} from "../steps/shell.ts";

const stage = stageForFile();

describe("every day", () => {
  test("edit, delete, an input method's Enter, and drafts that survive", async () => {
    const finn = await stage.member("finn", { room: "workbench" });
    const { page } = finn;
    await say(page, "frist");
    await delivered(page, "frist");
    await composer(page).press("ArrowUp");
    await expect.poll(() => textIn(editor(page))).toBe("frist");
    await editor(page).fill("first");
    await editor(page).press("Enter");
    await page.getByText("(edited)").waitFor();
    await expect.poll(async () => (await bodies(page))[0]).toContain("first");
    await actOn(page.locator(".message"), "React with 🎉");
    await page.getByRole("button", { name: "🎉, 1" }).and(page.getByTitle("finn")).waitFor();
    await actOn(page.locator(".message"), "Pin");
    await page.locator(".pinned").waitFor();
    await fromRoomMenu(page, "Pins");
    await page.getByRole("dialog").getByText("first").click();
    await page.locator(".message.target", { hasText: "first" }).waitFor();
    await page.keyboard.press("Escape");
    await actOn(page.locator(".message"), "Quote");
    await say(page, "an answer");
    await delivered(page, "an answer");
    await expect.poll(() => page.locator(".message .quote").textContent()).toContain("first");
    await hasNoViolations(page);
    await page.getByRole("button", { name: "🎉, 1" }).click();
    await until(
      async () => (await page.locator(".reactions").count()) === 0,
      "it to be taken back",
    );
    // Enter that ends a composition is not Enter.
    await composer(page).fill("にほん");
    await composer(page).evaluate((field) => {
      const init = { key: "Enter", bubbles: true, cancelable: true, isComposing: true };
      field.dispatchEvent(new KeyboardEvent("keydown", init));
    });
    await composer(page).press("Shift+Enter");
    await expect.poll(() => textIn(composer(page))).toBe("にほん\n");
    await page.reload();
    await composer(page).waitFor();
    await expect.poll(() => textIn(composer(page))).toBe("にほん\n");
    await composer(page).fill("");
    await confirming(page, () => actOn(page.locator(".message").first(), "Delete"));
    await page.locator(".quote", { hasText: "(deleted)" }).waitFor();
    expect(await bodies(page)).toEqual(["an answer"]);
  });

  test("Ctrl-K and a few letters open any room; someone who is removed is told by whom, in every tab, and nothing of the room is kept but what was not sent", {
    tags: "extra",
  }, async () => {
    const client = await stage.client("gus");
    await createRooms(client, ["alpha", "beta", "gamma"]);
    const [gus, hal] = await Promise.all([stage.browserOf(client), stage.member("hal")]);
    // Until the rooms have loaded, Enter would search elsewhere.
    await gus.page.getByRole("navigation").getByRole("link", { name: "beta" }).waitFor();
    await gus.page.keyboard.press("Control+k");
    await gus.page.keyboard.type("be");
    await gus.page.keyboard.press("Enter");
    await gus.page.getByRole("heading", { name: "beta" }).waitFor();
    await gus.page.keyboard.press("Alt+ArrowDown");
    await gus.page.getByRole("heading", { name: "gamma" }).waitFor();
    await gus.page.keyboard.press("Alt+ArrowUp");
    await gus.page.getByRole("heading", { name: "beta" }).waitFor();
    // It also starts new direct messages.
    await gus.page.keyboard.press("Control+k");
    await gus.page.keyboard.type("hal");
    await gus.page.keyboard.press("Enter");
    await gus.page.getByRole("heading", { name: "hal" }).waitFor();
    await hal.joinRoom("beta");
    const tab = await hal.tab(hal.page.url());
    await composer(tab).waitFor();
    // A mention is completed from two letters, and counted until read.
    await gus.page.getByRole("navigation").getByRole("link", { name: "beta" }).click();
    await hal.page.getByRole("navigation").getByRole("button", { name: "New room" }).click();
    await hal.page.getByLabel("Name", { exact: true }).fill("cabin");
    await hal.page.getByRole("button", { name: "Create room" }).click();
    await hal.page.getByRole("heading", { name: "cabin" }).waitFor();
    await tab.close();
    await composer(gus.page).pressSequentially("come, @ha");
    await gus.page.getByRole("option", { name: "hal @hal", exact: true }).waitFor();
    await composer(gus.page).press("Tab");
    await expect.poll(() => textIn(composer(gus.page))).toBe("come, @hal ");
    await composer(gus.page).press("Enter");
    await hal.page.getByRole("navigation").getByRole("link", { name: "beta 1 for you" }).click();
    await hal.page.locator(".message.for-me").waitFor();
    await until(async () => (await hal.page.locator(".badge.for-you").count()) === 0, "it read");
    await refusedEarlier(hal.page, "never sent");
    const again = await hal.tab(hal.page.url());
    await again.locator(".message.failed").waitFor();
    await composer(again).fill("half a thought");
    await openMembers(gus.page, 2);
    await gus.page.getByRole("dialog").getByText("@hal").waitFor();
    await hasNoViolations(gus.page);
    await confirming(gus.page, () => actOnMember(gus.page, "hal", "Remove"));
    for (const page of [hal.page, again]) {
      await page.getByText("gus removed you from beta.").waitFor();
      await expect
        .poll(() => page.getByRole("navigation").getByRole("link", { name: "beta" }).count())
        .toBe(0);
      await expect.poll(() => page.locator(".message").count()).toBe(0);
      await page.getByRole("link", { name: "Later 1 not sent" }).waitFor();
    }
    await again.getByRole("link", { name: "Later" }).click();
    const cards = again.locator(".later-card");
    await expect
      .poll(() => cards.locator(".body").allTextContents())
      .toEqual(["never sent", "half a thought"]);
    await hasNoViolations(again);
    await confirming(again, () => cards.first().getByRole("button", { name: "Discard" }).click());
    await hal.page.getByRole("link", { name: "Later", exact: true }).waitFor();
    await gus.page.getByText("hal was removed.").waitFor();
    await gus.page.keyboard.press("Escape");
    await openAccount(gus.page, "Security");
    await gus.page.getByText("This device").waitFor();
    await hasNoViolations(gus.page);
  });

  test("on a phone: the rooms, or one of them; Enter breaks the line, a long press shows what can be done with a message", async () => {
    const viewport = { width: 380, height: 700 };
    const { page } = await stage.arrive("jo", {
      device: { ...TOUCH_PHONE, viewport, reducedMotion: "no-preference" },
    });
    await signUp(page, "jo");
    await openFirstRoom(page);
    await composer(page).waitFor();
    await page.getByRole("navigation").waitFor({ state: "hidden" });
    const width = await page.evaluate(() => document.documentElement.scrollWidth);
    expect(width).toBeLessThanOrEqual(380);
    await composer(page).fill("from a phone");
    await composer(page).press("Enter");
    await composer(page).pressSequentially("in two lines");
    await page.getByRole("button", { name: "Send", exact: true }).tap();
    const own = page.locator(".message", { hasText: "from a phone" });
    await expect.poll(() => own.locator(".body").textContent()).toBe("from a phone\nin two lines");
    await delivered(page, "from a phone");
    await actOn(own, "Edit", "touch");
    await editor(page).waitFor();
    await editor(page).fill("something else");
    await page.getByRole("button", { name: "Cancel" }).tap();
    await expect.poll(() => textIn(composer(page))).toBe("");
    await page.getByRole("button", { name: "All rooms" }).click();
    await page.getByRole("navigation").waitFor();
  });
});

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const item = (page: Page, name: string) => page.getByRole("menuitem", { name });

describe("habits", () => {
  test("rooms are sorted into a section, whose deletion is undone", async () => {
    const client = await stage.client("sorter");
    await createRooms(client, ["anvil", "bellows", "chisel"]);
    const person = await stage.browserOf(client);
    const { page } = person;
    const section = page.locator(".lists section", { hasText: "Forge" });
    const rooms = () => section.locator(".name").allTextContents();
    await page.getByRole("link", { name: "anvil" }).press("ArrowRight");
    await item(page, "Move to a new section").press("Enter");
    await page.getByLabel("Name", { exact: true }).fill("Forge");
    await page.getByLabel("Rooms and conversations").fill("bell");
    await page.getByRole("option", { name: "#bellows" }).click();
    await hasNoViolations(page);
    await button(page, "Create section").click();
    await expect.poll(rooms).toEqual(["anvil", "bellows"]);
    await page.getByRole("link", { name: "chisel" }).click({ button: "right" });
    await item(page, "Move to Forge").click();
    await expect.poll(rooms).toEqual(["anvil", "bellows", "chisel"]);
    await hasNoViolations(page);
    await button(page, "Options for Forge").click();
    await item(page, "Delete section").click();
    await section.waitFor({ state: "detached" });
    await button(page, "Undo").click();
    await button(page, "Forge").click();
    await expect
      .poll(async () => (await client.call("getSidebar")).sidebar?.own?.sections)
      .toMatchObject([{ name: "Forge", folded: true, roomIds: { length: 3 } }]);
    await button(page, "Browse rooms").click();
    await page.getByRole("dialog").getByRole("heading", { name: "Rooms and people" }).waitFor();
  });

  test("a pause and being away hold everywhere, and others see them", async () => {
    const [resting, asking] = await Promise.all([stage.client("dormouse"), stage.client("hatter")]);
    const { room } = await asking.call("openDirect", { username: "dormouse" });
    const other = await stage.browserOf(asking, { path: `/r/${room?.id}` });
    const person = await stage.browserOf(resting);
    const { page } = person;
    const header = other.page.locator(".room-title");
    await button(page, "Availability").click();
    await hasNoViolations(page);
    await item(page, "For 30 minutes").click();
    await header.getByText(/^Notifications paused until/).waitFor();
    await button(page, "Turn off").click();
    await button(page, "Availability").click();
    await item(page, "Set yourself as away").click();
    await header.getByText("Away").waitFor();
    await button(page, "Turn off").click();
    await header.getByText("Online").waitFor();

    await openAccount(page);
    await page.getByRole("tab", { name: "Notifications" }).click();
    for (const day of ["Sun", "Sat"]) {
      await button(page, day).click();
      await page.getByRole("button", { name: day, pressed: true }).waitFor();
    }
    await hasNoViolations(page);
    const { settings } = await resting.call("getNotifications", { consistency: 2 });
    expect(settings?.quietDays?.days).toEqual([6, 7]);
  });

  test("single keys act on a message, and short commands shape one", async () => {
    const person = await stage.member("typist-of-old", { room: "shorthand" });
    const { page } = person;
    const last = page.locator(".message[data-seq]").last();
    await say(page, "/me waves");
    await expect.poll(() => last.locator("em").textContent()).toBe("waves");
    await say(page, "/shrug who knows :)");
    await delivered(page, "who knows 🙂 ¯\\_(ツ)_/¯");
    await say(page, "+:eyes:");
    await last.getByRole("button", { name: /👀/ }).first().waitFor();
    await expect.poll(() => textIn(composer(page))).toBe("");

    await fillFormatted(composer(page), "- some **bold** words and `code` here\n".repeat(150));
    await composer(page).press("Control+a");
    await composer(page).press("Delete");
    await expect.poll(() => textIn(composer(page))).toBe("");

    await last.locator(".body").click();
    await page.keyboard.type("test");
    await expect.poll(() => textIn(composer(page))).toBe("test");
    const onLast = async (key: string) => {
      await messageList(page).first().focus();
      await page.keyboard.press("ArrowUp");
      await page.keyboard.press(key);
    };
    await onLast("s");
    await page.locator(".message [data-icon=bookmark]").waitFor();
    await onLast("e");
    await page.getByRole("textbox", { name: "Edit message" }).press("Escape");
    await onLast("r");
    await page.getByRole("dialog").getByRole("searchbox").press("Escape");
    await onLast("t");
    await page.locator(".thread-panel").waitFor();
  });

  test("a typed reaction waits for emoji that load slowly", async () => {
    const person = await stage.member("tortoise", { room: "slow-lane" });
    const { page } = person;
    await say(page, "look");
    await delivered(page, "look");
    await page.clock.install();
    await page.route("**/assets/iamcal-*", async (route) => {
      await page.clock.fastForward(4_000);
      await route.continue();
    });
    await Promise.all([page.waitForResponse("**/assets/iamcal-*"), say(page, "+:eyes:")]);
    await page.locator(".message .reactions").getByText("👀").waitFor();
  });
});
