// The list of rooms: its order, what is left out, marking as read, and the keys.
import type { ParleyClient } from "@parley/client";
import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { hasNoViolations, isReadable, TOUCH_PHONE } from "../chromium.ts";
import { createRooms, inTurns } from "../sdk-person.ts";
import { stageForFile } from "../stage.ts";
import { composer } from "../steps/composer.ts";
import { longPress } from "../steps/messages.ts";
import { fromSidebarMenu, hasUnread, roomRow } from "../steps/sidebar.ts";

const stage = stageForFile();

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const item = (page: Page, name: string) => page.getByRole("menuitem", { name, exact: true });
const isIn = (page: Page, name: string) => page.getByRole("heading", { name, level: 1 }).waitFor();
const namesIn = (page: Page, section: string) =>
  page.locator(`[data-section="${section}"] .name`).allTextContents();
const hasFocus = (page: Page, selector: string, hasText = "") =>
  page.locator(`${selector}:focus`, { hasText }).waitFor();

/** `own` and a colleague, who share these rooms and a direct conversation. */
async function colleagues<Name extends string>(ownName: string, names: readonly Name[]) {
  const [own, other] = await Promise.all([stage.client(ownName), stage.client(`${ownName}pal`)]);
  const ids = await createRooms(other, names);
  await inTurns(ids, (roomId) => own.call("joinRoom", { roomId }));
  const rooms = Object.fromEntries(names.map((name, at) => [name, ids[at]]));
  const direct = (await other.call("openDirect", { username: ownName })).room?.id ?? 0;
  return { own, other, direct, rooms: rooms as Record<Name, number> };
}

/** An unread reply in a thread that `own` has started. */
async function replied(own: ParleyClient, other: ParleyClient, roomId: number): Promise<void> {
  const { message } = await own.send(roomId, "Any objections?");
  await other.send(roomId, "Just one", { threadRootSeq: message.seq });
}

const unreadOnServer = async (client: ParleyClient) => (await client.call("unread")).unreadCount;

describe("the sidebar", () => {
  test("what is addressed to me keeps its place and counts in the title; marking all as read can be undone", async () => {
    const { own, other, direct, rooms } = await colleagues("sol", ["s-ads", "s-web", "s-zoo"]);
    await replied(own, other, rooms["s-web"]);
    for (const text of ["noise", "more noise"]) await other.send(rooms["s-ads"], text);
    for (const text of ["noise", "@sol look"]) await other.send(rooms["s-zoo"], text);
    await other.send(direct, "Production is down");
    const sol = await stage.browserOf(own, { path: "/direct" });
    const { page } = sol;
    await expect.poll(() => namesIn(page, "direct")).toEqual(["solpal"]);
    expect(await namesIn(page, "rooms")).toEqual(["s-ads", "s-web", "s-zoo"]);
    await expect.poll(() => page.title()).toBe("(3) Direct messages · Parley");
    // A headless browser has no installed app whose badge could be read.
    await page.evaluate(() => {
      navigator.setAppBadge = async (count) => void Object.assign(window, { badge: count });
    });
    const badge = () => page.evaluate("window.badge");
    const rows = () => page.locator(".sidebar .room").allTextContents();
    const before = await rows();

    await fromSidebarMenu(page, "Mark all as read");
    await page.getByText("Marked 4 rooms as read.").waitFor();
    await hasUnread(page, 0);
    await expect.poll(badge).toBe(0);
    await button(page, "Undo").click();
    await expect.poll(rows).toEqual(before);
    await expect.poll(badge).toBe(3);
    expect(await own.call("unread")).toMatchObject({ unreadCount: 6, mentionCount: 1 });

    // What arrives while the undo is offered was not marked.
    await fromSidebarMenu(page, "Mark all as read");
    await other.send(rooms["s-zoo"], "later");
    await roomRow(page, "s-zoo").getByText("1 unread").waitFor();
    await button(page, "Dismiss").click();
    await expect.poll(() => unreadOnServer(own)).toBe(1);
    await hasUnread(page, 1);
    await expect.poll(() => page.title()).toBe("Direct messages · Parley");
  });

  test("P17: “Mark all as read” clears a new room and a reaction too, unless it is undone", async () => {
    const own = await stage.client("nadia");
    const other = await stage.client("nadia-pal");
    const roomId = await stage.enter(own, "n-home");
    await stage.enter(other, "n-home");
    const { seq } = (await own.send(roomId, "done")).message;
    await other.call("react", { roomId, seq, emoji: "👍", add: true });
    await other.call("inviteMember", {
      roomId: await stage.enter(other, "n-new"),
      username: "nadia",
    });
    const unreadRows = async () =>
      (await own.call("listInbox", { summaryOnly: true })).summary?.unread.length;
    const { page } = await stage.browserOf(own, { room: "n-quiet" });
    await expect.poll(() => page.title()).toMatch(/^\(1\)/);

    await fromSidebarMenu(page, "Mark all as read");
    await expect.poll(() => page.title()).toBe("#n-quiet · Parley");
    await button(page, "Undo").click();
    await expect.poll(() => page.title()).toMatch(/^\(1\)/);
    expect(await unreadRows()).toBe(2);

    await fromSidebarMenu(page, "Mark all as read");
    await button(page, "Dismiss").click();
    await expect.poll(unreadRows).toBe(0);
    expect(await page.title()).toBe("#n-quiet · Parley");
  });

  test("rows keep their places; folding, hiding and closing follow the account", async () => {
    const { own, other, direct, rooms } = await colleagues("fayola", ["f-ant", "f-bee", "f-cat"]);
    await own.send(direct, "Thanks!");
    const fayola = await stage.browserOf(own, { path: `/r/${rooms["f-ant"]}` });
    const second = await stage.returns("fayola", { path: "/direct" });
    const { page } = fayola;
    await roomRow(page, "f-bee").hover();
    await other.send(rooms["f-cat"], "@fayola hello");
    await roomRow(page, "f-cat").getByText("1 for you").waitFor();
    expect(await namesIn(page, "rooms")).toEqual(["f-ant", "f-bee", "f-cat"]);
    await roomRow(page, "f-cat").click();
    await expect.poll(() => page.title()).toBe("#f-cat · Parley");
    await expect.poll(() => unreadOnServer(own)).toBe(0);
    await roomRow(page, "f-ant").click();
    await composer(page).hover();

    await button(page, "Rooms").click();
    await expect.poll(() => namesIn(page, "rooms")).toEqual(["f-ant"]);
    await expect.poll(() => namesIn(second.page, "rooms")).toEqual([]);
    await other.send(rooms["f-bee"], "chatter");
    await other.send(rooms["f-cat"], "@fayola again");
    await expect.poll(() => namesIn(second.page, "rooms")).toEqual(["f-cat"]);
    await roomRow(page, "f-cat").getByText("1 for you").waitFor();
    await isReadable(second.page, "a folded section");
    await button(second.page, "Rooms unread").click();
    // Unfolding moves the rows on this device too.
    await roomRow(page, "f-bee").waitFor();
    await roomRow(page, "f-cat").click({ button: "right" });
    await item(page, "Mark as read").click();
    await hasFocus(page, ".room", "f-cat");
    await hasNoViolations(page, "a toast");
    // Leaving the page ends the chance to undo.
    await page.reload();
    await expect.poll(() => unreadOnServer(own)).toBe(1);

    await fromSidebarMenu(page, "Hide quiet rooms");
    await expect.poll(() => namesIn(page, "rooms")).toEqual(["f-ant", "f-bee"]);
    await second.page.reload();
    await button(second.page, "Show 3 quiet rooms").press("Enter");
    await hasFocus(second.page, ".room");
    await expect.poll(() => namesIn(page, "rooms")).toEqual(["f-ant", "f-bee", "f-cat"]);

    const close = async () => {
      await roomRow(page, "fayolapal").hover();
      await button(page, "Options for fayolapal").click();
      await item(page, "Mute this conversation").waitFor();
      await item(page, "Close conversation").click();
      await roomRow(second.page, "fayolapal").waitFor({ state: "detached" });
      await roomRow(page, "fayolapal").waitFor({ state: "detached" });
      await hasFocus(page, ".sidebar .fold");
    };
    await close();
    await button(page, "Undo").click();
    await roomRow(second.page, "fayolapal").waitFor();
    await close();
    await second.page.getByText("No conversations here.").waitFor();
    await second.page.getByRole("heading", { level: 1 }).hover();
    await other.send(direct, "One more thing");
    await expect.poll(() => namesIn(second.page, "direct")).toEqual(["fayolapal"]);
    await roomRow(page, "fayolapal").waitFor();
  });

  test("keys reach every part, the next unread room and what lies beyond the list's edges", async () => {
    const names = Array.from({ length: 40 }, (_, at) => `k-${at + 10}`);
    const { own, other, direct, rooms } = await colleagues("kai", names);
    const say = (name: string, text: string) => other.send(rooms[name] ?? 0, text);
    await inTurns([...names, ...names, ...names], (name) => say("k-12", `about ${name}`));
    await say("k-48", "far down");
    await say("k-20", "@kai here");
    await other.send(direct, "hello");
    const kai = await stage.browserOf(own, { path: `/r/${rooms["k-10"]}` });
    const { page } = kai;
    const { keyboard } = page;
    await button(page, "More unread below").click();
    await hasFocus(page, ".room", "k-48");
    await button(page, "2 for you above").waitFor();
    await isReadable(page, "a marker");
    await button(page, "2 for you above").press("Enter");
    await hasFocus(page, ".room", "k-20");

    // The list is one tab stop.
    await keyboard.press("Home");
    await hasFocus(page, ".fold", "Direct messages");
    await keyboard.press("ArrowDown");
    await keyboard.press("ArrowDown");
    await hasFocus(page, ".fold", "Rooms");
    await keyboard.press("ArrowDown");
    await keyboard.press("ArrowRight");
    await item(page, "Add to starred").press("Enter");
    await hasFocus(page, '[data-section="starred"] .room', "k-10");
    expect(
      await page.locator('.lists :is(a, .fold, .row-options):not([tabindex="-1"])').count(),
    ).toBe(1);
    for (const part of [".room-page > header *", ".scroller", "[data-field]", ".room"]) {
      await keyboard.press("F6");
      await hasFocus(page, part);
    }
    await keyboard.press("Shift+F6");
    await hasFocus(page, "[data-field]");
    await page.getByRole("link", { name: "Skip to content" }).press("Enter");
    await hasFocus(page, "[data-field]");

    // The long room is left half read, and must not come again before the last one.
    for (const name of ["kaipal", "k-20", "k-12", "k-48"]) {
      await keyboard.press("Alt+Shift+ArrowDown");
      await isIn(page, name);
      await page.locator(".message").first().waitFor();
    }
    // A Russian layout, where these keys are Д and Л.
    const devtools = await kai.context.newCDPSession(page);
    const press = (key: string, code: string, modifiers: number) =>
      devtools.send("Input.dispatchKeyEvent", { type: "rawKeyDown", key, code, modifiers });
    await press("Д", "KeyL", 2 | 8);
    await isIn(page, "k-12");
    await press("л", "KeyK", 2);
    await page.getByRole("combobox").waitFor();
    await keyboard.press("Escape");
    await page.getByRole("combobox").waitFor({ state: "detached" });
    expect(await page.getByText("as read.").count()).toBe(0);
    await keyboard.press("Escape");
    await page.getByText("Marked k-12 as read.").waitFor();
    await roomRow(page, "k-12").locator(".badge").waitFor({ state: "detached" });
    await composer(page).press("F6");
    await hasFocus(page, "button", "Undo");
    await keyboard.press("Enter");
    await hasFocus(page, "[data-field]");
    await roomRow(page, "k-12").locator(".badge").waitFor();
    await page.getByRole("button", { name: "Room options" }).click();
    await item(page, "Mark as read").click();
    await button(page, "Undo").click();
    // Nothing is touched any more, so the toast runs out and the mark is sent.
    await keyboard.press("Shift+Escape");
    await composer(page).hover();
    await expect.poll(() => unreadOnServer(own)).toBe(0);
  });

  test("a phone has a bar, a Home in the order of the desk, and a Back that leaves", async () => {
    const { own, other, direct, rooms } = await colleagues("pimm", ["p-a", "p-b", "p-c", "p-d"]);
    await replied(own, other, rooms["p-d"]);
    for (const name of ["p-b", "p-c"] as const) await other.send(rooms[name], "news");
    await other.send(direct, "Lunch?");
    const { page } = await stage.browserOf(own, { device: TOUCH_PHONE });
    const tab = (name: string) => page.locator(".phone-bar .switch", { hasText: name });
    await tab("Home").tap();
    await expect.poll(() => namesIn(page, "rooms")).toEqual(["p-a", "p-b", "p-c", "p-d"]);
    expect(await page.locator(".room .name").first().textContent()).toBe("pimmpal");
    expect((await roomRow(page, "p-a").boundingBox())?.height).toBe(44);
    await other.send(rooms["p-a"], "newer");
    // A dot for what is new, and a number for what is addressed to the user.
    await roomRow(page, "p-a").locator(".badge:not(.for-you)").waitFor();
    await roomRow(page, "p-d").locator(".badge.for-you", { hasText: "1" }).waitFor();
    await longPress(roomRow(page, "p-c"), ".name");
    await item(page, "Mark as read").tap();
    await button(page, "Dismiss").tap();
    await expect.poll(() => unreadOnServer(own)).toBe(4);

    await roomRow(page, "p-d").tap();
    await page.getByRole("link", { name: /^1 reply/ }).tap();
    await button(page, "Close thread").tap();
    await button(page, "All rooms").tap();
    await roomRow(page, "p-d").waitFor();
    // The room and the thread now lie ahead, where Back does not lead.
    await page.goForward();
    await isIn(page, "p-d");
    await page.goBack();

    await tab("Direct").tap();
    await isIn(page, "Direct messages");
    await isReadable(page, "Direct");
    await expect.poll(() => tab("Direct").textContent()).toContain("1 for you");
    await page.getByRole("link", { name: /^pimmpal.*Lunch\?/ }).tap();
    await isIn(page, "pimmpal");
    await page.locator(".room-page .back").tap();
    await isIn(page, "Direct messages");
    await page.goBack();
    await roomRow(page, "p-a").waitFor();
  });
});
