// With extreme input the page explains the limit, loses nothing and stays usable.
// `npm run bench:journeys` takes the times.
import { describe, expect, test } from "vitest";
import { until } from "../../harness/until.ts";
import { hasNoViolations } from "../chromium.ts";
import { createRooms } from "../sdk-person.ts";
import { stageForFile } from "../stage.ts";
import { composer, say, textIn } from "../steps/composer.ts";
import { delivered } from "../steps/messages.ts";
import { openDirectory } from "../steps/search.ts";
import { fullyLoaded } from "../steps/shell.ts";

const stage = stageForFile();

const ROOMS = 1_000;

describe("far too much", () => {
  test("a megabyte of lines is pasted: it is said to be too long, kept over a reload, and typing goes on", {
    tags: "extra",
  }, async () => {
    const pam = await stage.member("pam", { room: "vault" });
    const { page } = pam;
    const lines = Array.from({ length: 1 << 16 }, (_, at) => `line ${at}`.padEnd(15, "."));
    const paste = `${lines.join("\n")}!`;
    expect(paste.length).toBe(1 << 20);
    await pam.context.grantPermissions(["clipboard-read", "clipboard-write"]);
    const clipboard = () => page.evaluate(() => navigator.clipboard.readText());
    const fillClipboard = (text: string) =>
      page.evaluate((wanted) => navigator.clipboard.writeText(wanted), text);
    await fillClipboard(paste);
    await composer(page).fill("look: ");
    await composer(page).press("Control+v");
    const said = page.getByText("1,048,576 of 16,384 bytes");
    await said.waitFor();
    await hasNoViolations(page);
    await composer(page).pressSequentially("too much");
    await expect.poll(() => textIn(composer(page))).toBe("look: too much");
    await page.reload();
    await said.waitFor();
    await expect.poll(() => textIn(composer(page))).toBe("look: too much");
    await composer(page).press("Enter");
    await delivered(page, "look: too much");
    await fillClipboard("");
    await page.getByRole("button", { name: "Copy text" }).click();
    await until(async () => (await clipboard()) === paste, "all of it to be copied");
    await page.getByRole("button", { name: "Discard" }).click();
    await said.waitFor({ state: "detached" });
    // Moderately long text stays in the field.
    await fillClipboard("many words ".repeat(2_000));
    await composer(page).press("Control+v");
    await page.getByText("22,000 of 16,384 bytes").waitFor();
    await expect
      .poll(() => page.getByRole("button", { name: "Send", exact: true }).isDisabled())
      .toBe(true);
    await composer(page).press("Enter");
    await expect.poll(() => textIn(composer(page))).toBe("many words ".repeat(2_000));
    await page.reload();
    await page.getByText("22,000 of 16,384 bytes").waitFor();
    await expect.poll(() => textIn(composer(page))).toBe("many words ".repeat(2_000));
    await expect.poll(() => page.locator(".message").count()).toBe(1);
  });

  test("ten thousand emoji are too many for a message and stay; as many as fit are sent, and seen whole", async () => {
    const [quin, rex] = await Promise.all([
      stage.member("quin", { room: "party" }),
      stage.member("rex", { room: "party" }),
    ]);
    const { page } = quin;
    await composer(page).fill("🎉".repeat(10_000));
    await composer(page).press("Enter");
    await page.getByText(/40,000 of 16,384 bytes/).waitFor();
    await expect.poll(() => textIn(composer(page))).toBe("🎉".repeat(10_000));
    const most = "🎉".repeat(4_096);
    await say(page, most);
    await delivered(page, most);
    const seen = rex.page.locator(".message .body p");
    await seen.waitFor();
    await expect.poll(() => seen.textContent()).toBe(most);
    const width = await rex.page.evaluate(
      () => document.documentElement.scrollWidth - document.documentElement.clientWidth,
    );
    expect(width).toBe(0);
  });

  test("a thousand rooms: sidebar, switcher and directory find each", {
    tags: "extra",
  }, async () => {
    const client = await stage.client("stan");
    await createRooms(
      client,
      Array.from({ length: ROOMS }, (_, at) => `room ${String(at).padStart(4, "0")}`),
    );
    const stan = await stage.browserOf(client);
    const { page } = stan;
    const links = page.locator(".sidebar a.room");
    await page.getByRole("link", { name: "room 0000" }).waitFor();
    // Each once; whoever is new is in #general, too.
    await until(async () => (await links.count()) >= ROOMS, "all of them");
    const names = await links.allTextContents();
    expect(names.filter((name) => name.includes("room "))).toHaveLength(ROOMS);
    await page.reload();
    await page.getByRole("link", { name: "room 0000" }).waitFor();
    await fullyLoaded(page);
    await page.keyboard.press("Control+k");
    await page.getByRole("dialog").waitFor();
    for (const key of "0777") await page.keyboard.press(key);
    const fitting = page.getByRole("option", { name: "room 0" });
    await until(async () => (await fitting.count()) === 1, "one that fits");
    await page.keyboard.press("Enter");
    await page.getByRole("heading", { name: "room 0777" }).waitFor();
    const rowTop = async () => (await links.filter({ hasText: "room 0777" }).boundingBox())?.y;
    await expect.poll(rowTop).toBeLessThan(page.viewportSize()?.height ?? 0);
    // News from many of them at once, while one writes.
    const roomId = Number(/\/r\/(\d+)/.exec(page.url())?.[1]);
    const elsewhere = Array.from({ length: 100 }, (_, at) => roomId - 1 - at);
    const told = Promise.all(elsewhere.map((id) => client.send(id, "@stan, news").catch(String)));
    await say(page, "meanwhile");
    await delivered(page, "meanwhile");
    await told;
    await openDirectory(page);
    await page.getByPlaceholder("Search by name").fill("room 09");
    await page.getByRole("dialog").getByRole("button", { name: "room 0900" }).waitFor();
  });
});
