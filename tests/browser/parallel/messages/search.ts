import { describe, test } from "vitest";
import { until } from "../../../harness/until.ts";
import { CHROMIUM, hasNoViolations } from "../../chromium.ts";
import { stage } from "../../parallel.ts";
import { inTurns, sdkPerson } from "../../sdk-person.ts";
import { composer, textIn } from "../../steps/composer.ts";
import { actOn } from "../../steps/messages.ts";
import { lookFor } from "../../steps/search.ts";

describe.skipIf(CHROMIUM === undefined)("searching", { timeout: 300_000, concurrent: true }, () => {
  test("words and filters lead to a message in its place, within two clicks and by keyboard alone", {
    tags: "slow",
  }, async ({ expect }) => {
    const client = await sdkPerson(stage.cluster, "noah");
    const roomId = await stage.enter(client, "old papers");
    const papers = Array.from({ length: 60 }, (_, at) => `paper ${at + 1}`);
    await inTurns(["The treaty of **Utrecht**", ...papers], (text) => client.send(roomId, text));
    const [noah, ova] = await Promise.all([
      stage.browserOf(client, { room: "old papers" }),
      sdkPerson(stage.cluster, "ova"),
    ]);
    await client.close();
    await noah.page.getByText("paper 60", { exact: true }).waitFor();
    await stage.enter(ova, "old papers");
    const { message: question } = await ova.send(roomId, "which treaty?");
    await noah.page.locator(".message", { hasText: "which treaty?" }).waitFor();
    const root = noah.page.locator(".message", { hasText: "paper 60" });
    await actOn(root, "Thread");
    await noah.page.getByRole("complementary").locator("[data-field]").fill("a footnote to it");
    await noah.page.keyboard.press("Enter");
    await noah.page.getByRole("complementary").getByText("a footnote to it").first().waitFor();
    await noah.createRoom("aside");
    const { page } = noah;
    const field = page.getByRole("combobox", { name: "Search terms" });
    const hits = page.getByRole("dialog").getByRole("option");

    // An empty search shows its help.
    await page.keyboard.press("Control+Shift+F");
    await page.getByText("Use quotes for an exact phrase").waitFor();
    await hasNoViolations(page);
    // A partial word matches, and hits show no Markdown.
    await field.fill("utr");
    await expect
      .poll(() => hits.allTextContents())
      .toEqual([expect.stringMatching(/noah The treaty of Utrecht$/)]);
    await field.fill("TREATY");
    await until(async () => (await hits.count()) === 2, "both");
    await expect.poll(() => hits.first().locator("mark").textContent()).toBe("treaty");
    await expect
      .poll(() => hits.first().textContent())
      .toMatch(/#old papers Today.*ova which treaty\?/);
    await hasNoViolations(page);
    await page.keyboard.press("Escape");
    await lookFor(page, "treaty from:@noah");
    await page.keyboard.press("Enter");
    await until(async () => (await hits.count()) === 1, "noah's");
    // The second click.
    await hits.first().click();
    await page.locator(".message.target", { hasText: "The treaty of Utrecht" }).waitFor();
    expect(new URL(page.url()).pathname).toMatch(/^\/r\/\d+\/1$/);

    // By keyboard, with a filter half typed in between.
    await page.keyboard.press("Control+Shift+F");
    await page.keyboard.type("pap");
    await until(async () => (await hits.count()) === 50, "something");
    await page.keyboard.type(" from:");
    await page.getByRole("listbox", { name: "Suggestions" }).getByText("ova").waitFor();
    await page.keyboard.type("noa");
    await expect.poll(() => hits.allTextContents()).toEqual([expect.stringContaining("noah")]);
    await page.keyboard.press("Enter");
    expect(await textIn(field)).toBe("pap from:@noah ");
    await page.getByText("50+ results").waitFor();
    await page.getByRole("button", { name: "Show older" }).click();
    await page.getByText("60 results").waitFor();
    expect(await hits.count()).toBe(60);
    await field.focus();
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press("Enter");
    await page.locator(".message.target", { hasText: "paper 59" }).waitFor();

    // A reply leads into its thread.
    await page.keyboard.press("Control+Shift+F");
    await page.keyboard.type("footnote");
    await until(async () => (await hits.count()) === 1, "the reply");
    await page.keyboard.press("Enter");
    const thread = page.getByRole("complementary");
    await thread.locator(".message.target", { hasText: "a footnote to it" }).waitFor();
    await thread.locator("[data-field]").press("Escape");
    await thread.waitFor({ state: "detached" });

    // Search one room. Deleted messages are not found.
    await page.getByRole("button", { name: "Search this room" }).click();
    await expect.poll(() => textIn(field)).toBe('in:"old papers" ');
    await page.keyboard.type("which");
    await until(async () => (await hits.count()) === 1, "ova's");
    await ova.call("delete", { roomId, seqs: [question.seq] });
    await field.fill("treaty");
    await until(async () => (await hits.count()) === 1, "what is left");
    await field.fill("treaty in:nowhere");
    await page.getByText("Can't find a room called “nowhere”").waitFor();
    await page.keyboard.press("Escape");
    await composer(page).waitFor();
    expect(noah.complaints).toEqual([]);
    await Promise.all([stage.dismiss(noah), ova.close()]);
  });
});
