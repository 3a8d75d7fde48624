import { describe, test } from "vitest";
import { until } from "../../../harness/until.ts";
import { CHROMIUM, hasNoViolations, PATIENCE_MS } from "../../chromium.ts";
import { stage } from "../../parallel.ts";
import { createRooms, inTurns, sdkPerson } from "../../sdk-person.ts";
import { composer, editor, say, textIn } from "../../steps/composer.ts";
import { actOn, bodies, delivered, refusedEarlier } from "../../steps/messages.ts";
import {
  actOnMember,
  confirming,
  openAccount,
  openFirstRoom,
  openMembers,
  signIn,
  signUp,
} from "../../steps/shell.ts";

describe.skipIf(CHROMIUM === undefined)("every day", { timeout: 300_000, concurrent: true }, () => {
  test("a long history opens at its end; who writes further up is taken there; a link leads to one message, on any node", async ({
    expect,
  }) => {
    const client = await sdkPerson(stage.cluster, "ella");
    const roomId = await stage.enter(client, "archive");
    const earlier = Array.from({ length: 150 }, (_, at) => `message ${at + 1}`);
    await inTurns(earlier, (text) => client.send(roomId, text));
    const ella = await stage.browserOf(client, { room: "archive" });
    await client.close();
    await ella.page.getByText("message 150", { exact: true }).waitFor();
    // Send the last few from the page.
    for (let at = 151; at <= 160; at += 1) await say(ella.page, `message ${at}`);
    await delivered(ella.page, "message 160");
    await ella.page.reload();
    await ella.page.getByText("message 160", { exact: true }).waitFor();
    const scroller = ella.page.getByRole("log");
    // The newest message stays visible as the composer grows.
    const belowPx = () =>
      scroller.evaluate(({ scrollHeight, scrollTop, clientHeight }) =>
        Math.round(scrollHeight - scrollTop - clientHeight),
      );
    const before = await scroller.boundingBox();
    await composer(ella.page).fill("one\ntwo\nthree\nfour");
    expect((await scroller.boundingBox())?.height).toBeLessThan(before?.height ?? 0);
    await expect.poll(belowPx).toBe(0);
    await composer(ella.page).fill("");
    await until(async () => {
      await scroller.evaluate((element) => {
        element.scrollTop = 0;
      });
      return await ella.page.getByText("message 1", { exact: true }).isVisible();
    }, "the first message");
    // Sending while scrolled up jumps to the new message.
    await say(ella.page, "message 161");
    await delivered(ella.page, "message 161");
    await scroller.evaluate((element) => {
      element.scrollTop = 0;
    });
    await ella.page.getByRole("button", { name: "Jump to latest" }).click();
    await ella.page.getByText("message 160", { exact: true }).waitFor();
    // A permalink works on any node, even after signing in, and so does Back.
    const room = new URL(ella.page.url()).pathname;
    const target = ella.page.locator(".message.target", { hasText: "message 20" });
    await ella.page.goto(`${stage.originOf(1)}${room}/20`);
    await target.waitFor();
    await ella.page.goto(`${stage.originOf(2)}${room}/20`);
    await signIn(ella.page, "ella");
    await target.waitFor();
    await ella.page.goBack();
    await target.waitFor();
    expect(ella.page.url()).toBe(`${stage.originOf(1)}${room}/20`);
    await ella.page.goBack();
    await ella.page.getByText("message 161", { exact: true }).waitFor();
    await stage.dismiss(ella);
  });

  test("edit, delete, an input method's Enter, and drafts that survive", async ({ expect }) => {
    const finn = await stage.member("finn", { node: 2, room: "workbench" });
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
    await page.getByRole("button", { name: "Pins" }).click();
    await page.getByRole("dialog").getByText("first").click();
    await page.locator(".message.target", { hasText: "first" }).waitFor();
    await page.keyboard.press("Escape");
    await actOn(page.locator(".message"), "Reply");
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
    expect(await textIn(composer(page))).toBe("にほん\n");
    await page.reload();
    await composer(page).waitFor();
    await expect.poll(() => textIn(composer(page))).toBe("にほん\n");
    await composer(page).fill("");
    await confirming(page, () => actOn(page.locator(".message").first(), "Delete"));
    await page.locator(".quote", { hasText: "(deleted)" }).waitFor();
    expect(await bodies(page)).toEqual(["an answer"]);
    expect(finn.complaints).toEqual([]);
    await stage.dismiss(finn);
  });

  test("Ctrl-K and a few letters open any room; someone who is removed is told by whom, in every tab, and nothing of the room is kept but what was not sent", {
    tags: "slow",
  }, async ({ expect }) => {
    const client = await sdkPerson(stage.cluster, "gus");
    await createRooms(client, ["alpha", "beta", "gamma"]);
    const [gus, hal] = await Promise.all([
      stage.browserOf(client),
      stage.member("hal", { node: 2 }),
    ]);
    await client.close();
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
    await hal.page.getByText("1 mention").waitFor();
    await hal.page.getByRole("navigation").getByRole("link", { name: "beta" }).click();
    await hal.page.locator(".message.for-me").waitFor();
    await until(async () => (await hal.page.locator(".badge.mention").count()) === 0, "it read");
    await refusedEarlier(hal.page, "never sent");
    const again = await hal.tab(hal.page.url());
    await again.locator(".message.failed").waitFor();
    await composer(again).fill("half a thought");
    const drafts = () =>
      again.evaluate(() => Object.values(localStorage).filter((text) => text.includes("thought")));
    expect(await drafts()).toContain("half a thought");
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
      await page.getByText("1 unsent message for a room you're no longer in").waitFor();
    }
    await expect.poll(drafts).toEqual([]);
    await again.getByRole("button", { name: "Show", exact: true }).click();
    await expect.poll(() => again.getByLabel("Unsent text").inputValue()).toBe("never sent");
    await hasNoViolations(again);
    await again.getByRole("button", { name: "Discard all" }).click();
    const banner = hal.page.getByText("1 unsent message for a room");
    await until(async () => (await banner.count()) === 0, "it forgotten in both tabs");
    await gus.page.getByText("hal was removed.").waitFor();
    await gus.page.keyboard.press("Escape");
    await openAccount(gus.page, "Security");
    await gus.page.getByText("This device").waitFor();
    await hasNoViolations(gus.page);
    expect(hal.complaints).toEqual([]);
    await stage.dismiss(gus, hal);
  });

  test("on a phone: the rooms, or one of them; Enter breaks the line, a long press shows what can be done with a message", async ({
    expect,
  }) => {
    const viewport = { width: 380, height: 700 };
    const context = await stage.browser.newContext({ viewport, hasTouch: true, isMobile: true });
    context.setDefaultTimeout(PATIENCE_MS);
    const page = await context.newPage();
    await page.goto(stage.originOf(1));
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
    await context.close();
  });
});
