// Polls, by keyboard and by touch.
import { TAGS } from "@parley/languages";
import { catalogueOf } from "@parley/languages/read";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { hasNoViolations, isReadable, TOUCH_PHONE } from "../chromium.ts";
import { optionsFor } from "../language-options.ts";
import { OWNER } from "../sdk-person.ts";
import { stageForFile } from "../stage.ts";
import { composer, fromComposerMenu, say } from "../steps/composer.ts";
import { confirming } from "../steps/shell.ts";
import { cutOff } from "../steps/tour.ts";

const stage = stageForFile();

const button = (page: Page, name: string) => page.getByRole("button", { name });
const buttonIn = (page: Page, part: string, name: string) =>
  page.locator(part).getByRole("button", { name });
const counts = (page: Page) => expect.poll(() => page.locator(".poll-option b").allTextContents());
const chosen = (page: Page) =>
  expect.poll(() => page.locator('.poll [aria-pressed="true"] bdi').allTextContents());

test("a poll is created, answered and closed by keyboard, and follows other devices", async () => {
  const paula = await stage.client("paula");
  await stage.enter(paula, "canteen");
  const piet = await stage.client("piet");
  await piet.call("updateProfile", { displayName: "Peter Smit" });
  const at = { roomId: await stage.enter(piet, "canteen"), seq: 1 };
  const { page } = await stage.browserOf(paula, { path: `/r/${at.roomId}` });
  await composer(page).fill("/poll Lunch? | Pizza | Sushi --anonymous");
  await page.keyboard.press("Enter");
  await page.getByRole("alert").getByText("Leave out --anonymous.").waitFor();
  await composer(page).fill(`/poll Where shall we have lunch? @Peter Smit and @${OWNER} pay.`);
  await page.keyboard.press("Enter");
  await page.getByLabel("Question").press("Enter");
  await page.keyboard.type("Pizza\nSushi\n<b>Salad</b>\n");
  await page.keyboard.press("Escape");
  await say(page, "/poll ");
  await page.getByLabel("Option 4").waitFor();
  await buttonIn(page, ".poll-dialog", "Create poll").press("Enter");

  await page.getByRole("group", { name: "Where shall we have lunch? @Peter Smit and" }).waitFor();
  await page.getByText("isn't in this room, and wasn't notified.").waitFor();
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await button(page, "Pizza 0 votes").press("Space");
  await page.keyboard.press("Tab");
  await page.keyboard.press("Space");
  await piet.call("vote", { ...at, options: [1] });
  await counts(page).toEqual(["1", "1", "0"]);
  await chosen(page).toEqual(["Sushi"]);
  await paula.call("vote", { ...at, options: [3] });
  await chosen(page).toEqual(["<b>Salad</b>"]);
  await page.reload();
  await chosen(page).toEqual(["<b>Salad</b>"]);
  await isReadable(page, "a poll");

  await button(page, "Show votes").press("Enter");
  await page.locator(".poll-voters section", { hasText: "Pizza" }).getByText("piet").waitFor();
  await hasNoViolations(page, "the voters");
  await page.keyboard.press("Escape");
  await confirming(page, () => button(page, "Close poll").press("Enter"));
  await page.getByText("Final results").waitFor();
  expect(await button(page, "Pizza").isDisabled()).toBe(true);
});

test("a poll closes on time without an event, and a bot keeps its /poll", async () => {
  const owner = await stage.returningClient(OWNER);
  const roomId = await stage.enter(owner, "apps");
  const botId = (await owner.call("createBot", { name: "polly" })).account?.id ?? 0;
  await owner.call("updateBot", { botId, commands: { commands: [{ name: "poll", about: "" }] } });
  await owner.call("inviteMember", { roomId, username: "polly" });
  const { page } = await stage.member("pia", { room: "apps" });
  await composer(page).fill("/poll Tea?");
  await page.keyboard.press("Enter");
  // The bot has no app that could answer.
  await page.getByText("The bot didn't answer.").waitFor();

  await page.clock.install();
  await owner.call("createPoll", {
    roomId,
    question: "Now?",
    options: ["Yes", "No"],
    closesAtMs: Date.now() + 3_600_000,
  });
  await page.getByText("Open until").waitFor();
  await page.context().setOffline(true);
  await page.clock.fastForward(3_700_000);
  await page.getByText("Final results").waitFor();
});

for (const language of TAGS) {
  test(`in ${language}, an anonymous poll works on a phone`, optionsFor(language), async () => {
    const said = (key: string) => catalogueOf(language)[key] ?? key;
    const checksAccessibility = language === "de" || language === "ar";
    const client = await stage.client(`voter-${language}`);
    const path = `/r/${await stage.enter(client, language)}`;
    const { page } = await stage.browserOf(client, {
      path,
      device: { ...TOUCH_PHONE, locale: language },
    });
    await fromComposerMenu(page, said("poll.create"));
    await page.getByRole("textbox", { name: said("poll.question") }).tap();
    await page.keyboard.type("?\nA\nB");
    await page.getByRole("switch", { name: said("poll.multiple") }).tap();
    await page.getByRole("switch", { name: said("poll.anonymousHint") }).tap();
    await page
      .getByLabel(said("poll.closesAt"))
      .fill(new Date(Date.now() + 3 * 86_400_000).toISOString().slice(0, 16));
    expect(await cutOff(page)).toEqual([]);
    if (checksAccessibility) await hasNoViolations(page, "a new poll");
    await buttonIn(page, ".poll-dialog", said("poll.create")).tap();
    await page.locator(".poll-option").first().tap();
    await page.locator(".poll-option").last().press("Enter");
    await counts(page).toEqual(["1", "1"]);
    await page.getByText(`${said("poll.chooseMany")} · ${said("poll.anonymous")}`).waitFor();
    expect(await button(page, said("poll.showVoters")).count()).toBe(0);
    expect(await cutOff(page)).toEqual([]);
    if (checksAccessibility) await hasNoViolations(page, "a poll on a phone");
  });
}
