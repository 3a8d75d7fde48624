// What people do by habit: on two devices, with their sidebar, and with single keys.
import type { Page } from "playwright-core";
import { describe, test } from "vitest";
import { CHROMIUM, hasNoViolations } from "../../chromium.ts";
import { stage } from "../../parallel.ts";
import { createRooms, sdkPerson } from "../../sdk-person.ts";
import { composer, say, textIn } from "../../steps/composer.ts";
import { delivered } from "../../steps/messages.ts";
import { openAccount } from "../../steps/shell.ts";

const SLOW = { tags: "slow" } as const;

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const item = (page: Page, name: string) => page.getByRole("menuitem", { name });
const turnAway = (page: Page) => page.evaluate(() => dispatchEvent(new Event("blur")));

describe.skipIf(CHROMIUM === undefined)("habits", { timeout: 300_000, concurrent: true }, () => {
  test("a draft follows the account, and two offline versions are both kept", async ({
    expect,
  }) => {
    const desk = await stage.member("nomad", { room: "caravan" });
    const phone = await stage.returns("nomad", { room: "caravan", node: 2 });
    const texts = () => Promise.all([desk, phone].map(({ page }) => textIn(composer(page))));
    await composer(desk.page).fill("Dear all,");
    await expect.poll(texts).toEqual(["Dear all,", "Dear all,"]);

    for (const [{ context, page }, line] of [
      [desk, "the plan"],
      [phone, "the date"],
    ] as const) {
      await context.setOffline(true);
      await composer(page).fill(`Dear all,\n${line}`);
    }
    await phone.page
      .getByText(/offline/i)
      .first()
      .waitFor();
    await desk.context.setOffline(false);
    await turnAway(desk.page);
    await phone.context.setOffline(false);
    const both = expect.stringMatching(/^Dear all,\nthe (plan\nthe date|date\nthe plan)$/);
    await expect.poll(texts).toEqual([both, both]);

    await composer(phone.page).press("Control+Home");
    await composer(desk.page).press("Control+End");
    await desk.page.keyboard.type("!");
    await turnAway(desk.page);
    await expect.poll(() => textIn(composer(phone.page))).toMatch(/!$/);
    await phone.page.keyboard.type("Hi. ");
    expect(await textIn(composer(phone.page))).toMatch(/^Hi\. Dear/);

    await composer(phone.page).press("Enter");
    await delivered(desk.page, "the plan");
    await expect.poll(texts).toEqual(["", ""]);
    await Promise.all([desk.context.close(), phone.context.close()]);
  });

  test("rooms are sorted into a section, whose deletion is undone", SLOW, async ({ expect }) => {
    const client = await sdkPerson(stage.cluster, "sorter");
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
    await Promise.all([stage.dismiss(person), client.close()]);
  });

  test("a pause and being away hold everywhere, and others see them", SLOW, async ({ expect }) => {
    const [resting, asking] = await Promise.all([
      sdkPerson(stage.cluster, "dormouse"),
      sdkPerson(stage.cluster, "hatter"),
    ]);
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
    await Promise.all([stage.dismiss(person, other), resting.close(), asking.close()]);
  });

  test("single keys act on a message, and short commands shape one", SLOW, async ({ expect }) => {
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

    await composer(page).fill("- some **bold** words and `code` here\n".repeat(150));
    await composer(page).press("Control+a");
    await composer(page).press("Delete");
    expect(await textIn(composer(page))).toBe("");

    await last.locator(".body").click();
    await page.keyboard.type("test");
    expect(await textIn(composer(page))).toBe("test");
    const onLast = async (key: string) => {
      await page.getByRole("log").first().focus();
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
    await stage.dismiss(person);
  });

  test("a typed reaction waits for emoji that load slowly", SLOW, async () => {
    const person = await stage.member("tortoise", { room: "slow-lane", browser: stage.browser });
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
    await person.context.close();
  });
});
