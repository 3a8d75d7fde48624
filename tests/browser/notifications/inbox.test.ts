// The inbox, and what piles up while somebody is away.
import type { ParleyClient } from "@parley/client";
import type { Locator, Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { until } from "../../harness/until.ts";
import { hasNoViolations, isReadable, PHONE, TOUCH_PHONE } from "../chromium.ts";
import { reportedDay } from "../reported-day.ts";
import { createRooms, inTurns } from "../sdk-person.ts";
import { stageForFile } from "../stage.ts";
import { composer, say, textIn } from "../steps/composer.ts";
import { signIn } from "../steps/shell.ts";
import { roomRow } from "../steps/sidebar.ts";

const stage = stageForFile();

const DESK = { width: 1440, height: 900 };

const item = (page: Page, text: string) => page.locator(".item", { hasText: text });
const unread = (page: Page, text: string) =>
  item(page, text).and(page.locator("[data-unread=true]"));
const read = (page: Page, text: string) =>
  item(page, text).and(page.locator("[data-unread=false]"));
const filter = (page: Page, name: string) => page.locator(".filters").getByRole("link", { name });
const entry = (page: Page) => page.locator('.sidebar a[data-view="inbox"]');
const focused = (locator: Locator) => locator.and(locator.page().locator(":focus")).waitFor();
const pathOf = (page: Page) => page.url().replace(/^http:\/\/[^/]+/, "");

async function unreadIn(client: ParleyClient, roomId: number): Promise<number | undefined> {
  const { rooms } = await client.call("unread", { consistency: 2 });
  return rooms.find((room) => room.roomId === roomId)?.unreadCount;
}

const becomes = (client: ParleyClient, roomId: number, count: number) =>
  until(async () => (await unreadIn(client, roomId)) === count, `${count} unread`);

/** Two people in a room that the first has made. */
async function pair(name: string, otherName: string, room: string) {
  const [own, other] = await Promise.all([stage.client(name), stage.client(otherName)]);
  const [roomId = 0] = await createRooms(own, [room]);
  await other.call("joinRoom", { roomId });
  const talkId = (await other.call("openDirect", { username: name })).room?.id ?? 0;
  return { own, other, roomId, talkId };
}

/** Drags a row sideways with a finger, by this share of the screen. */
async function swipe(row: Locator, share: number): Promise<void> {
  const { y = 0, height = 0 } = (await row.boundingBox()) ?? {};
  const devtools = await row.page().context().newCDPSession(row.page());
  const at = (part: number) => [{ x: 20 + part * share * PHONE.width, y: y + height / 2 }];
  await devtools.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: at(0) });
  for (const part of [0.3, 0.6, 1])
    await devtools.send("Input.dispatchTouchEvent", { type: "touchMove", touchPoints: at(part) });
  await devtools.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
}

describe("the inbox", () => {
  test("the reported day: all nine are on the first screen, and each opens beside it", {
    tags: "extra",
  }, async () => {
    const day = await reportedDay(stage);
    expect(await day.maya.call("unread", { consistency: 2 })).toMatchObject({ unreadCount: 400 });
    const maya = await stage.browserOf(day.maya);
    const { page } = maya;
    await page.setViewportSize(DESK);
    expect(day.addressed).toHaveLength(9);
    for (const { words } of day.addressed) {
      const box = await unread(page, words).getByText(words).boundingBox();
      expect(box && box.y > 0 && box.y + box.height < DESK.height, words).toBe(true);
    }
    expect(pathOf(page)).toBe("/inbox");
    await entry(page).getByText("9 for you").waitFor();
    await isReadable(page, "the inbox");
    for (const { words, path } of day.addressed) {
      await item(page, words).click();
      await page.locator(".message.target", { hasText: words }).waitFor();
      await read(page, words).waitFor();
      expect(pathOf(page).replace(/.in=inbox/, "")).toBe(path);
    }
    await entry(page).locator(".badge").waitFor({ state: "detached" });
    // The mention in #engineering came after 120 messages, which nobody has looked at.
    expect(await unreadIn(day.maya, day.roomIds.get("engineering") ?? 0)).toBe(247);
  });

  test("a direct message opens the inbox, which shows what it leaves out, and is answered there", async () => {
    const { own, other, talkId } = await pair("acacia", "achim", "acorns");
    const said = [
      "Delete staging?",
      "I mean production",
      "Hm",
      "The command is ready",
      "OK to go?",
    ];
    for (const body of said) await other.send(talkId, body);
    const acacia = await stage.browserOf(own);
    const { page } = acacia;
    await focused(unread(page, "OK to go?"));
    await expect
      .poll(() => item(page, "OK to go?").textContent())
      .toMatch(/Delete staging\?2 more messages.*The command is ready.*OK to go\?/);
    await page.keyboard.press("r");
    await page.locator(".message", { hasText: "I mean production" }).waitFor();
    await focused(composer(page));
    await say(page, "No!");
    await read(page, "OK to go?").waitFor();
    await becomes(own, talkId, 0);
    await page.keyboard.press("Escape");
    await focused(item(page, "OK to go?"));
    await page.reload();
    await page.locator(".message", { hasText: "No!" }).waitFor();
    await read(page, "OK to go?").waitFor();
  });

  test("it is live, is emptied by keyboard with an undo, and agrees with other devices", async () => {
    const { own, other, roomId, talkId } = await pair("acton", "acuna", "acres");
    await own.send(roomId, "Who has the key?");
    await own.call("setNotifications", { keywords: ["outage"] });
    const acton = await stage.browserOf(own, { path: "/activity" });
    const { page } = acton;
    await page.getByText("will appear here").waitFor();
    await own.call("addReminder", { dueAtMs: Date.now(), text: "Water the plants" });
    await page.locator(".feed").getByText("Water the plants").waitFor();
    await entry(page).getByText("1 for you").waitFor();
    await page.locator(".feed").getByRole("button", { name: "Done" }).click();
    await page.getByText("will appear here").waitFor();

    await other.send(roomId, "unseen chatter");
    await other.send(roomId, "I have it", { replyToSeq: 1 });
    await unread(page, "I have it").getByText("Reply to you #acres").waitFor();
    await other.send(roomId, "@acton take it back");
    await unread(page, "take it back").getByRole("link", { name: "acuna #acres" }).waitFor();
    await other.call("delete", { roomId, seqs: [4] });
    await item(page, "take it back").waitFor({ state: "detached" });
    await other.send(roomId, `${"Lorem ipsum. ".repeat(40)}An outage`);
    await unread(page, "An outage").locator("mark", { hasText: "outage" }).waitFor();
    await other.send(roomId, "@acton again");
    await unread(page, "again").waitFor();
    await entry(page).getByText("3 for you").waitFor();
    expect(await page.locator(".notice-link").count()).toBe(0);

    const unreadItems = async () =>
      (await own.call("listActivity", { unreadOnly: true, kinds: [2, 4, 6, 7, 8] })).items;
    await item(page, "again").focus();
    await page.keyboard.press("e");
    await entry(page).getByText("2 for you").waitFor();
    await roomRow(page, "acres").locator(".badge.for-you").waitFor({ state: "detached" });
    await expect.poll(unreadItems).toHaveLength(2);
    await page.keyboard.press("z");
    await unread(page, "again").waitFor();
    await expect.poll(unreadItems).toHaveLength(3);
    // A list from before the undo may be on its way. The list with this item is newer.
    await other.send(talkId, "Wrong window");
    await unread(page, "Wrong window").waitFor();
    await other.call("delete", { roomId: talkId, seqs: [1] });
    await item(page, "Wrong window").waitFor({ state: "detached" });
    await item(page, "again").focus();
    for (const next of ["An outage", "I have it"]) {
      await page.keyboard.press("e");
      await focused(item(page, next));
    }
    await page.keyboard.press("e");
    await page.getByText("You're all caught up.").waitFor();
    await expect.poll(unreadItems).toEqual([]);
    expect(await unreadIn(own, roomId)).toBe(4);
    await own.call("markSeen", { roomId, seqs: [6], seen: false });
    await unread(page, "again").waitFor();
    await own.call("markRead", { roomId, seq: 6 });
    await read(page, "again").waitFor();

    // Seeing these two reads them everywhere, but not under a dialog.
    await page.keyboard.press("Control+k");
    await page.getByRole("dialog").waitFor();
    await other.call("react", { roomId, seq: 1, emoji: "🔑", add: true });
    const [cellarId = 0] = await createRooms(other, ["acid"]);
    await other.call("inviteMember", { roomId: cellarId, username: "acton" });
    await unread(page, "acuna 🔑 Who has the key?").waitFor();
    await unread(page, "Added you to this room").getByText("#acid").waitFor();
    expect(await unreadItems()).toHaveLength(2);
    await page.keyboard.press("Escape");
    await expect.poll(unreadItems).toEqual([]);
    await item(page, "Reactions").press("Enter");
    await page.locator(".message.target", { hasText: "Who has the key?" }).waitFor();
    await focused(item(page, "Reactions"));
    await isReadable(page, "a conversation beside the inbox");
  });

  test("jumping from a thread beside the inbox to its room focuses the room's field", async () => {
    const { own, other, roomId } = await pair("adele", "adler", "adobe");
    await own.send(roomId, "Lunch?");
    await other.send(roomId, "Pizza", { threadRootSeq: 1 });
    const { page } = await stage.browserOf(own, { path: "/inbox" });
    await page.setViewportSize(DESK);
    await item(page, "Pizza").press("r");
    await focused(page.getByRole("textbox", { name: "Reply in thread" }));
    await page.keyboard.press("Control+k");
    await page.getByRole("dialog").getByRole("combobox").fill("adobe");
    await page.getByRole("option", { name: "adobe" }).first().waitFor();
    await page.keyboard.press("Enter");
    await focused(page.getByRole("textbox", { name: "Message #adobe" }));
  });

  test("P17: reactions share one row, which reads only those that it shows", async () => {
    const { own, other, roomId } = await pair("adah", "adalia", "adages");
    for (let seq = 1; seq <= 5; seq += 1) {
      await own.send(roomId, `saying ${seq}`);
      await other.call("react", { roomId, seq, emoji: "👍", add: true });
    }
    const unreadItems = async () => (await own.call("listInbox", { unreadOnly: true })).items;
    const { page } = await stage.browserOf(own, { path: "/inbox" });
    await expect.poll(unreadItems).toHaveLength(2);
    expect(await page.locator(".item").count()).toBe(1);
    for (const { messages } of await unreadItems())
      expect(await page.getByText(messages[0]?.body ?? "").count()).toBe(0);
    await isReadable(page, "reactions");
    await unread(page, "Reactions").getByRole("button", { name: "Show more" }).click();
    await expect.poll(unreadItems).toEqual([]);
    await page.getByRole("link", { name: "saying 2" }).click();
    await page.locator(".message.target", { hasText: "saying 2" }).waitFor();
  });

  test("threads show their first words, also if the root is deleted or hidden", async () => {
    const { own, other, roomId } = await pair("adair", "adela", "adders");
    await own.call("updateProfile", { displayName: "Kay **Adair**" });
    for (const body of ["Lunch?", "Oops"]) await own.send(roomId, body);
    for (const body of ["Pizza", "Soup"]) await other.send(roomId, body, { threadRootSeq: 1 });
    await other.send(roomId, "What was that?", { threadRootSeq: 2 });
    await own.call("delete", { roomId, seqs: [2] });
    const atticId =
      (await other.call("createRoom", { name: "adyton", visibility: 2 })).room?.id ?? 0;
    await other.send(atticId, "A secret");
    await other.call("inviteMember", { roomId: atticId, username: "adair" });
    await other.send(atticId, "@adair see this", { threadRootSeq: 1 });
    const adair = await stage.browserOf(own, { path: "/threads" });
    const { page } = adair;
    const lunch = item(page, "Lunch?");
    await lunch.getByRole("link", { name: "adela #adders" }).waitFor();
    await expect.poll(() => lunch.textContent()).toMatch(/Lunch\?.*Pizza.*Soup/s);
    await unread(page, "@Kay **Adair** see this").getByText("Started before you joined").waitFor();
    const orphan = item(page, "What was that?");
    await orphan.getByText("The first message was deleted").waitFor();
    await isReadable(page, "threads");

    await orphan.getByRole("button", { name: "Unfollow" }).click();
    await orphan.waitFor({ state: "detached" });
    await lunch.getByRole("button", { name: "Mark as read" }).click();
    await read(page, "Lunch?").waitFor();
    await page.locator(".toast", { hasText: "Marked as read" }).getByText("Undo").click();
    await unread(page, "Lunch?").waitFor();
    await item(page, "see this").click();
    await page.locator(".thread-panel .message", { hasText: "see this" }).waitFor();
    await page.getByRole("button", { name: "Close thread" }).click();
    await page.locator(".room-page").getByRole("heading", { name: "adyton" }).waitFor();
    expect(await lunch.isVisible()).toBe(true);
    expect(await unreadIn(own, roomId)).toBe(2);
  });

  test("the badge counts rows, and clearing a thread spares the mention in it", async () => {
    const { own, other, roomId, talkId } = await pair("aeneas", "aesop", "aerials");
    await own.send(roomId, "Lunch?");
    for (const body of ["Pizza", "@aeneas you pay", "Soup"])
      await other.send(roomId, body, { threadRootSeq: 1 });
    for (const body of ["One", "Two", "Three"]) await other.send(talkId, body);
    const { page } = await stage.browserOf(own, { path: "/inbox" });
    await entry(page).getByText("3 for you").waitFor();
    await unread(page, "Soup").press("e");
    await entry(page).getByText("2 for you").waitFor();
    await filter(page, "Mentions").click();
    await unread(page, "you pay").locator("mark").waitFor();
    await expect.poll(() => page.locator(".item").count()).toBe(1);
  });

  test("a phone opens on the inbox, unless a link leads elsewhere, and a swipe clears", async () => {
    const { own, other, roomId, talkId } = await pair("afra", "agnes", "afloat");
    await other.send(roomId, "@afra some news");
    await other.send(talkId, "Are you there?");
    const afra = await stage.arrive("afra", { device: TOUCH_PHONE });
    await signIn(afra.page, "afra");
    const { page } = afra;
    await unread(page, "Are you there?").waitFor();
    await hasNoViolations(page);
    await swipe(item(page, "Are you there?"), 0.2);
    await swipe(item(page, "some news"), 0.7);
    await read(page, "some news").waitFor();
    expect(await unread(page, "Are you there?").count()).toBe(1);

    await page.goto(`${stage.originOf(1)}/r/${roomId}`);
    await page.locator(".message", { hasText: "some news" }).waitFor();
    // Home is the list of rooms, though something still waits.
    await page.getByRole("button", { name: "All rooms" }).tap();
    await entry(page).getByText("1 for you").waitFor();
    expect(pathOf(page)).toBe("/");
    await entry(page).tap();
    await item(page, "Are you there?").tap();
    await composer(page).fill("Yes");
    await page.getByRole("button", { name: "Send", exact: true }).tap();
    await becomes(own, talkId, 0);
    await page.getByRole("button", { name: "Back", exact: true }).tap();
    await read(page, "Are you there?").waitFor();
    await page.locator('.sidebar a[data-view="direct"]').tap();
    await page.locator(".direct .room", { hasText: "agnes" }).tap();
    await page.getByRole("button", { name: "Back", exact: true }).tap();
    await page.locator(".view.direct").waitFor();
    await page.goto(`${stage.originOf(1)}/catch-up`);
    await page.getByText("You're all caught up.").waitFor();
  });

  test("what opening has read can be marked as unread again", async () => {
    const { own, other, roomId, talkId } = await pair("agata", "aghast", "again");
    await own.send(roomId, "Lunch?");
    await other.send(roomId, "Soup", { threadRootSeq: 1 });
    await inTurns(
      Array.from({ length: 40 }, (_, n) => `chatter ${n}\n.\n.`),
      (text) => other.send(roomId, text),
    );
    await other.send(roomId, "@agata look");
    await other.send(talkId, "Psst");
    const agata = await stage.browserOf(own, { path: "/inbox" });
    const { page } = agata;
    for (const words of ["Soup", "look", "Psst"]) {
      await unread(page, words).click();
      await read(page, words).press("u");
      await unread(page, words).waitFor();
    }
    await entry(page).getByText("3 for you").waitFor();
  });

  test("Later lists drafts, and one that is discarded comes back", async () => {
    const agathe = await stage.member("agathe", { room: "agora" });
    const { page } = agathe;
    await composer(page).fill("Half a thought");
    await page.getByRole("link", { name: "Later", exact: true }).click();
    const draft = page.locator(".later-card", { hasText: "Half a thought" });
    await draft.getByRole("button", { name: "Discard" }).click();
    await draft.waitFor({ state: "detached" });
    await page.getByRole("button", { name: "Undo" }).click();
    await draft.getByRole("link", { name: "To #agora" }).click();
    await expect.poll(() => textIn(composer(page))).toBe("Half a thought");
  });
});

describe("while away", () => {
  test("ten thousand mentions hide no direct message, and are cleared at once", async () => {
    const [own, pager] = await Promise.all([stage.client("paged"), stage.client("pager")]);
    const roomId = await stage.enter(pager, "klaxon");
    await stage.enter(own, "klaxon");
    const { room } = await pager.call("openDirect", { username: "paged" });
    await pager.send(room?.id ?? 0, "Ignore the alerts");
    await inTurns(Array.from({ length: 10_000 }), () => pager.send(roomId, "@paged disk"), 200);
    const person = await stage.browserOf(own);
    const { page } = person;
    const items = page.locator(".item[data-unread=true]");
    await items.nth(10).getByText("Ignore the alerts").waitFor();
    expect(await items.count()).toBe(50);
    await expect.poll(() => page.title()).toBe("(99+) Inbox · Parley");
    await page.getByRole("button", { name: "Show more" }).click();
    await expect.poll(() => items.count()).toBe(100);
    await items.first().getByRole("button", { name: "Mark the whole conversation" }).click();
    await expect.poll(() => page.title()).toBe("(1) Inbox · Parley");
    await expect.poll(() => own.call("unread")).toMatchObject({ unreadCount: 1, mentionCount: 0 });
  });
});
