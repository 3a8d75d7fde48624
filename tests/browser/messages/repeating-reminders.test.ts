// Typed times in each language, and reminders that repeat.
import { type Language, TAGS } from "@parley/languages";
import { catalogueOf } from "@parley/languages/read";
import type { Locator } from "playwright-core";
import { expect, test } from "vitest";
import { hasNoViolations, TOUCH_PHONE } from "../chromium.ts";
import { optionsFor } from "../language-options.ts";
import { OWNER } from "../sdk-person.ts";
import { stageForFile } from "../stage.ts";
import { composer, say, textIn } from "../steps/composer.ts";
import { chooseOption, confirming } from "../steps/shell.ts";
import { cutOff, type TextKey } from "../steps/tour.ts";

const stage = stageForFile();

/** A time that Parley does not read, and "every Monday at 9". */
const TYPED: Record<Language, [string, string]> = {
  en: ["every other friday", "every Monday at 9am"],
  de: ["morgen viertel nach 8", "jeden Montag um 9"],
  es: ["a las 8 menos cuarto", "cada lunes a las 9"],
  fr: ["demain soir", "tous les lundis à 9h"],
  pl: ["w przyszły piątek", "co poniedziałek o 9"],
  "pt-BR": ["semana que vem", "toda segunda às 9h"],
  ar: ["الساعة 8 إلا ربع", "كل يوم الاثنين الساعة 9"],
  ja: ["来週の月曜", "毎週月曜9時"],
  "zh-Hans": ["明天下午", "每周一9点"],
};

for (const language of TAGS) {
  test(
    `in ${language}, /remind asks or repeats, and Later stops it`,
    optionsFor(language),
    async () => {
      const isTouch = TAGS.indexOf(language) % 2 === 1;
      const client = await stage.client(`rita-${language.toLowerCase()}`);
      const device = { locale: language, timezoneId: "Asia/Tokyo", ...(isTouch && TOUCH_PHONE) };
      const { page } = await stage.browserOf(client, { room: "routines", device });
      const dialog = page.getByRole("dialog");
      const press = (within: Locator, key: TextKey) => {
        const button = within.getByRole("button", {
          name: catalogueOf(language)[key] ?? key,
          exact: true,
        });
        return isTouch ? button.tap() : button.press("Enter");
      };
      const enter = async (line: string) => {
        await composer(page).fill(line);
        await press(page.locator(".composer"), "composer.send");
      };
      const [unread, weekly] = TYPED[language];

      await enter(`/remind ${unread} xyz`);
      await dialog.locator("p", { hasText: unread }).waitFor();
      expect(await dialog.locator("[type=datetime-local]").inputValue()).toBe("");
      await press(dialog, "app.close");

      await enter(`/remind ${weekly} xyz`);
      expect(await dialog.locator("[type=time]").inputValue()).toBe("09:00");
      expect(await cutOff(page)).toEqual([]);
      await press(dialog, "later.setReminder");
      await dialog.waitFor({ state: "detached" });
      expect((await client.call("listLater", { consistency: 2 })).items).toMatchObject([
        {
          text: "xyz",
          roomId: 0,
          repeat: { daysOfWeek: [1], minute: 540, timeZone: "Asia/Tokyo" },
        },
      ]);

      await enter("/later");
      await press(page.locator(".later-card"), "later.stop");
      await press(page.getByRole("alertdialog"), "later.stop");
      await expect.poll(async () => (await client.call("listLater", {})).items).toEqual([]);
    },
  );
}

test("a member reminds a room, and its admin stops that", async () => {
  const admin = await stage.client("rosa");
  await admin.call("updateProfile", { displayName: "Rosalind Berg" });
  const roomId = await stage.enter(admin, "rent");
  const member = await stage.client("rolf");
  const { page } = await stage.browserOf(member, { room: "rent" });
  const dialog = page.getByRole("dialog");
  await composer(page).fill("/remind @rosa tomorrow at 10am to sign");
  await composer(page).press("Enter");
  await page.getByRole("alert").getByText("only yourself or this room").waitFor();
  expect(await textIn(composer(page))).toContain("to sign");

  await say(page, `/remind @room tomorrow at 10am cake for @Rosalind Berg and @${OWNER} too`);
  await dialog.getByRole("button", { name: "Set reminder" }).press("Enter");
  await page.getByText(/^1 message scheduled/).waitFor();
  await page.getByText("isn't here, and won't be notified.").waitFor();
  await say(page, "/remind pay up, @Rosalind Berg insists");
  await chooseOption(dialog.getByRole("button", { name: "For", exact: true }), "#rent");
  await chooseOption(dialog.getByRole("button", { name: "Repeat" }), "Weekly");
  await dialog.getByLabel("Time").fill("08:30");
  await dialog.getByLabel("Time").press("Enter");
  await dialog.getByText("Choose at least one day.").waitFor();
  await hasNoViolations(page);
  await chooseOption(dialog.getByRole("button", { name: "Repeat" }), "Monthly");
  await dialog.getByLabel("Day of the month").fill("31");
  await dialog.getByText("it comes on the last day").waitFor();
  await dialog.getByLabel("Time").press("Enter");
  await page.getByText(/^Reminder set: Every month on day 31 at 8:30/).waitFor();

  const { items } = await member.call("listLater", { consistency: 2 });
  expect(items.filter(({ text }) => text.includes("@rosa "))).toHaveLength(2);
  const id = items.find(({ repeat }) => repeat)?.id ?? 0;
  await page
    .getByRole("navigation")
    .getByRole("link", { name: /^Later/ })
    .click();
  await admin.call("setRoomRules", { roomId, archived: true });
  await member.call("rescheduleLater", { id, dueAtMs: Date.now() });
  await page.getByText("Not sent: the room is archived.").waitFor();

  const other = (await stage.browserOf(admin, { path: `/r/${roomId}` })).page;
  await other
    .getByRole("button", { name: catalogueOf("en")["room.more"] ?? "", exact: true })
    .click();
  await other.getByRole("menuitem", { name: "Repeating reminders" }).click();
  await other.locator(".later-card", { hasText: "pay up" }).getByText("Set by rolf").waitFor();
  await hasNoViolations(other);
  await confirming(other, () => other.getByRole("button", { name: "Stop" }).press("Enter"));
  await other.getByText("This room has no repeating reminders.").waitFor();
  await page.getByRole("region", { name: "Repeating reminders" }).waitFor({ state: "detached" });
});
