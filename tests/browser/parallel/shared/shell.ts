// Everything around the messages: the room list, panels, menus and first steps.
import type { Locator, Page, Request } from "playwright-core";
import { describe, test } from "vitest";
import { ORDINARY } from "../../browser-pool.ts";
import { CHROMIUM, hasNoViolations, isReadable, Person, PHONE } from "../../chromium.ts";
import { stage } from "../../parallel.ts";
import { GREETING, sdkPerson } from "../../sdk-person.ts";
import { composer, textIn } from "../../steps/composer.ts";
import { actOn, delivered, longPress } from "../../steps/messages.ts";
import {
  connected,
  fillSignUp,
  openAccount,
  openMembers,
  openTab,
  signIn,
} from "../../steps/shell.ts";
import { choose } from "../../with-files.ts";

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const boxOf = (one: Locator) => one.evaluate((it): DOMRect => it.getBoundingClientRect().toJSON());
const fontPx = (one: Locator) =>
  one.evaluate((it) => Number.parseFloat(getComputedStyle(it).fontSize));

async function named(username: string, displayName: string) {
  const client = await sdkPerson(stage.cluster, username);
  await client.call("updateProfile", { displayName });
  return client;
}

/** The keys that confirm and cancel a word in an input method, as Safari reports them. */
async function compose(field: Locator): Promise<void> {
  for (const key of ["Enter", "Escape"])
    await field.dispatchEvent("keydown", { key, keyCode: 229 });
}

describe.skipIf(CHROMIUM === undefined)("the shell", { timeout: 320_000, concurrent: true }, () => {
  test("a newcomer gives a display name, lands among messages, and sees drafts marked", async ({
    expect,
  }) => {
    const grace = await stage.arrive("ghopper");
    const { page } = grace;
    await button(page, "Create an account").click();
    await page.getByText("No spaces.").waitFor();
    await fillSignUp(page, "ghopper");
    await page.getByLabel("Display name").fill("Grace Hopper");
    await button(page, "Create account").click();
    await page.getByRole("log").getByText(GREETING).waitFor();
    await page.getByRole("navigation").getByText("Grace Hopper").waitFor();
    await connected(page);
    expect(await page.locator(".pill").textContent()).toBe("Connected");
    await composer(page).fill("unfinished");
    await page.goBack();
    await page.getByRole("link", { name: "general Draft" }).waitFor();
    expect(grace.complaints).toEqual([]);
    await stage.dismiss(grace);
  });

  test("a first visit, from signing up to a room with its late parts, is under 450 KB", async ({
    expect,
  }) => {
    const context = await stage.browser.newContext(ORDINARY);
    const requests: Request[] = [];
    context.on("request", (request) => requests.push(request));
    const visitor = await Person.in(context, "frugal", stage.originOf(1));
    await visitor.signUp();
    await visitor.page.getByRole("log").getByText(GREETING).waitFor();
    await button(visitor.page, "Bold").waitFor();
    let bytes = 0;
    // The list may grow meanwhile.
    for (const request of requests) bytes += (await request.sizes()).responseBodySize;
    expect(bytes).toBeGreaterThan(100_000);
    expect(bytes).toBeLessThan(450_000);
    await context.close();
  });

  test("at a desk, people are added by display name, and panels, menus and cards open beside things", {
    tags: "slow",
  }, async ({ expect }) => {
    const hugo = await named("hkd", "Hugo Köhler-Dörnberg");
    const inga = await stage.member("ingrid", { room: "atelier" });
    const { page } = inga;
    await openMembers(page);
    const field = page.getByLabel("Add people by name");
    await field.fill("dornb");
    await page.getByRole("option", { name: "Hugo Köhler" }).waitFor();
    await compose(field);
    await hasNoViolations(page);
    expect(await textIn(field)).toBe("dornb");
    await field.press("Enter");
    await page.getByText("Hugo Köhler-Dörnberg was added.").waitFor();
    await hugo.send(await stage.enter(hugo, "atelier"), "وصلت الحوامل 😂");
    const panel = page.getByRole("dialog", { name: "About #atelier" });
    expect((await boxOf(panel)).left).toBeGreaterThan((await boxOf(composer(page))).right);
    await page.getByLabel("Actions for Hugo").press("Enter");
    await page.locator('[data-danger="true"]', { hasText: "Ban" }).waitFor();
    await isReadable(page, "a member's menu");
    await page.locator(".menu-item:focus", { hasText: "Message" }).press("End");
    await page.locator(".menu-item:focus", { hasText: "Ban" }).press("Enter");
    await page.getByRole("alertdialog").waitFor();
    await hasNoViolations(page);
    await page.keyboard.press("Escape");
    await page.locator('[aria-label^="Actions for Hugo"]:focus').waitFor();
    await openTab(page, "Settings");
    const author = page.locator("button.author");
    await author.click();
    await page.locator(".card").getByText("@hkd").waitFor();
    const [name, card] = [await boxOf(author), await boxOf(page.locator(".card"))];
    expect(Math.abs(card.left - name.left)).toBeLessThan(10);
    // Right-to-left text stays under its author.
    expect((await boxOf(page.locator(".body"))).right - name.left).toBeLessThan(200);
    expect(
      Math.min(Math.abs(card.top - name.bottom), Math.abs(name.top - card.bottom)),
    ).toBeLessThan(10);
    await isReadable(page, "settings and a card");
    await page.keyboard.press("Escape");
    await page.locator("button.author:focus").waitFor();
    await button(page, "Emoji").click();
    await page.getByRole("gridcell").first().waitFor();
    const opener = await boxOf(button(page, "Emoji"));
    const picker = () => boxOf(page.locator(".popup"));
    await expect.poll(async () => Math.abs(opener.top - (await picker()).bottom)).toBeLessThan(10);
    expect(Math.abs(opener.right - (await picker()).right)).toBeLessThan(10);
    await page.keyboard.press("Escape");
    await panel.getByLabel("Topic").press("Escape");
    await page.locator(".members:focus").waitFor();
    await openAccount(page);
    await page.getByLabel("Theme").click();
    await page.getByRole("menuitemradio", { name: "System", checked: true }).waitFor();
    await hasNoViolations(page);
    await page.keyboard.press("Escape");
    await page.locator(".modal .select:focus").waitFor();
    const background = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
    const light = await background();
    await page.getByLabel("Theme").click();
    await page.getByRole("menuitemradio", { name: "Dark" }).click();
    await expect.poll(background).not.toBe(light);
    expect([...inga.modals, ...inga.complaints]).toEqual([]);
    await Promise.all([stage.dismiss(inga), hugo.close()]);
  });

  test("search remembers, input methods keep their keys, and the layout follows zoom and font size", {
    tags: "slow",
  }, async ({ expect }) => {
    const client = await named("zoomer", "Zed Oomer");
    const roomId = await stage.enter(client, "loupe");
    for (const text of ["lens one", "lens two"]) await client.send(roomId, text);
    const { page, context } = await stage.browserOf(client, {
      room: "loupe",
      browser: stage.browser,
    });
    const field = page.getByRole("dialog").getByRole("combobox");
    for (const [keys, text] of [
      ["Control+k", "loupe"],
      ["Control+Shift+F", "lens"],
    ] as const) {
      await page.keyboard.press(keys);
      await page
        .getByRole("dialog", { name: text === "lens" ? "Search messages" : "Search" })
        .waitFor();
      await field.fill(text);
      await page.getByRole("option").first().waitFor();
      await compose(field);
      expect(await field.count()).toBe(1);
      if (text === "loupe") await page.keyboard.press("Escape");
    }
    await page.getByRole("option", { name: "Zed Oomer lens one" }).click();
    await page.keyboard.press("Control+Shift+F");
    await page.getByRole("option", { name: "lens one", selected: true }).waitFor();
    await page.getByRole("option", { name: "lens two" }).hover();
    const colours = await page
      .getByRole("option")
      .evaluateAll((all) => all.map((one) => getComputedStyle(one).backgroundColor));
    expect(new Set(colours).size).toBe(2);
    await page.setViewportSize({ width: 720, height: 450 });
    await page.goto(`${stage.originOf(1)}/r/${roomId}?thread=1`);
    expect((await boxOf(page.getByRole("complementary"))).width).toBeGreaterThan(450);
    const session = await context.newCDPSession(page);
    await session.send("Page.setFontSizes", { fontSizes: { standard: 26 } });
    await expect.poll(() => fontPx(page.locator("body"))).toBeGreaterThan(24);
    const fonts = await page.evaluate(() => getComputedStyle(document.body).fontFamily);
    expect(fonts).toMatch(/Noto Color Emoji.*system-ui/);
    await Promise.all([context.close(), client.close()]);
  });

  test("on a phone, the list has faces, last words and one badge, and Back closes what is on top", {
    tags: "slow",
  }, async ({ expect }) => {
    const [pia, own] = await Promise.all([named("pilar", "Pilar Ruiz"), named("thumb", "Tom")]);
    const roomId = await stage.enter(own, "veranda");
    await stage.enter(pia, "veranda");
    for (const text of ["@thumb lunch?", "At **noon**"]) await pia.send(roomId, text);
    const { room: direct } = await pia.call("openDirect", { username: "thumb" });
    await pia.send(direct?.id ?? 0, "Bring the keys to the shed, and the long ladder too");
    const context = await stage.browser.newContext({
      viewport: PHONE,
      hasTouch: true,
      isMobile: true,
    });
    const { page, complaints } = await Person.in(context, "thumb", stage.originOf(1));
    await signIn(page, "thumb");
    await page.getByRole("heading", { name: "Inbox" }).waitFor();
    await page.getByRole("link", { name: "Home" }).tap();
    const row = page.getByRole("link", { name: "veranda" });
    await row.getByText("Pilar Ruiz: At noon").waitFor();
    await page
      .getByRole("link", { name: /^Pilar Ruiz.*Bring the keys/ })
      .locator(".face")
      .waitFor();
    expect(await row.locator(".badge").allTextContents()).toEqual(["@1 mention"]);
    expect((await boxOf(row)).height).toBeGreaterThanOrEqual(56);
    await isReadable(page, "the list");
    await pia.call("delete", { roomId, seqs: [2] });
    await row.getByText("Message deleted").waitFor();
    // As on iOS, the page never hears of `contextmenu`.
    await page.evaluate(() => addEventListener("contextmenu", (it) => it.stopPropagation(), true));
    await longPress(row, ".name");
    expect(await page.locator(".menu-item:focus").count()).toBe(0);
    await page.getByRole("menuitem", { name: "Add to starred" }).tap();
    await expect.poll(async () => (await own.call("listRooms")).rooms[0]?.starred).toBe(true);
    await row.tap();
    expect(await fontPx(composer(page))).toBeGreaterThanOrEqual(16);
    expect((await boxOf(button(page, "All rooms"))).width).toBeGreaterThanOrEqual(44);
    const back = async (closed: Locator) => {
      await closed.waitFor();
      await page.evaluate(() => history.back());
      await closed.waitFor({ state: "detached" });
      await page.waitForURL(`**/r/${roomId}`);
    };
    await page.locator("button.author").first().tap();
    await back(page.locator(".card"));
    await openMembers(page);
    await page.getByLabel("Actions for Pilar").tap();
    await expect
      .poll(() => boxOf(page.getByRole("menu")))
      .toMatchObject({ width: PHONE.width, bottom: PHONE.height });
    await hasNoViolations(page);
    await back(page.getByRole("menu"));
    await back(page.getByRole("dialog"));
    await page.goBack();
    await row.waitFor();
    expect(complaints).toEqual([]);
    await Promise.all([context.close(), pia.close(), own.close()]);
  });

  test("on a phone, taps reach status, saved messages, groups, forwarding, settings and search", {
    tags: "slow",
  }, async ({ expect }) => {
    const people = await Promise.all([
      named("tapper", "Tara Pohl"),
      named("tap1", "Wanda Ximenes"),
      named("tap2", "Ulf Vestergaard"),
    ]);
    const [own] = people;
    await own.send(await stage.enter(own, "gazebo"), "the spare key is in the teapot");
    const phone = { viewport: PHONE, hasTouch: true, isMobile: true };
    const context = await stage.browser.newContext({ ...ORDINARY, ...phone });
    const { page, complaints } = await Person.in(context, "tapper", stage.originOf(1));
    await signIn(page, "tapper");
    const tap = (name: string) => button(page, name).tap();
    const pick = async (text: string) => {
      await page.getByRole("combobox").fill(text);
      await page.getByRole("option", { name: text }).first().tap();
    };
    await tap("Set a status");
    await page.getByRole("button", { name: "At lunch" }).tap();
    await tap("Save");
    await button(page, "🥪 At lunch").waitFor();

    await tap("New conversation");
    for (const name of ["Wanda Xim", "Ulf Vest"]) await pick(name);
    await tap("Start conversation");
    const group = page.getByRole("heading", { name: "Wanda Ximenes" });
    await group.waitFor();
    await tap("All rooms");

    await page.getByRole("link", { name: "gazebo" }).tap();
    await actOn(page.locator(".message"), "Save for later", "touch");
    await tap("All rooms");
    await page.getByRole("link", { name: "Later" }).tap();
    await page.getByRole("button", { name: /#gazebo.*teapot/ }).tap();
    await actOn(page.locator(".message.target"), "Forward", "touch");
    await pick("Wanda Xim");
    await tap("Forward");
    await tap("Open");
    await group.waitFor();
    await delivered(page, "teapot");
    await choose(page, { name: "map.txt", mimeType: "text/plain", buffer: Buffer.from("x") });
    await tap("Send");
    await delivered(page, "map.txt");
    await tap("Back");
    await page.getByRole("link", { name: "Home" }).tap();
    await page.getByRole("link", { name: "map.txt" }).locator("[data-icon=attach]").waitFor();

    await tap("Search");
    await pick("teapot");
    await page.getByRole("option", { name: "#gazebo" }).tap();
    await page.locator(".message.target").waitFor();
    await tap("Room options");
    await page.getByRole("menuitem", { name: "Room settings" }).tap();
    await page.getByLabel("Topic").fill("Out of the rain");
    await tap("Save");
    await page.getByText("Room updated.").waitFor();
    await tap("Close");
    // The way back leads over the hits.
    await tap("All rooms");
    await tap("Close");

    await tap("Account");
    await tap("Sign out");
    await page.getByText("This removes Tara Pohl's data").waitFor();
    expect(complaints).toEqual([]);
    await Promise.all([context, ...people].map((one) => one.close()));
  });

  test("a part that never loads although the server answers leads to an offer to reload", {
    tags: "slow",
  }, async () => {
    const { page, context } = await Person.arrive(stage.browser, "stuck", "about:blank");
    await context.route(/sign-in-page|sw\.js/, (route) => route.abort());
    await page.goto(stage.originOf(1));
    await page.getByText("Part of Parley didn't load.").waitFor();
    await button(page, "Reload page").waitFor();
    await context.close();
  });
});
