// What somebody meets first in a room: its events, people's names, a message's menu, and help.
import { uploadFile } from "@parley/client/files";
import { TAGS } from "@parley/languages";
import { catalogueOf } from "@parley/languages/read";
import { expect, test } from "vitest";
import { hasNoViolations, TOUCH_PHONE } from "../chromium.ts";
import { OWNER } from "../sdk-person.ts";
import { stageForFile } from "../stage.ts";
import { composer, say } from "../steps/composer.ts";
import { actOn, delivered } from "../steps/messages.ts";
import { lookFor } from "../steps/search.ts";
import { fullyLoaded, openAccount } from "../steps/shell.ts";

const stage = stageForFile();

test("today's events stand under Today, names have two spellings, and ? leads to help", async () => {
  const { page, context } = await stage.member("ada", { room: "lobby" });
  for (const [username, displayName] of Object.entries({ jm: "Jörg Müller", tt: "田中　太郎" })) {
    const colleague = await stage.client(username);
    await colleague.call("updateProfile", { displayName });
    await stage.enter(colleague, "lobby");
  }
  await say(page, "welcome");
  await delivered(page, "welcome");
  await expect
    .poll(() => page.locator(".day, .room-event time").allTextContents())
    .toEqual(["Today", expect.stringMatching(/^\d+:\d+/)]);

  for (const [typed, name] of Object.entries({ Mueller: /Müller/, 田中太郎: /田中\s太郎/ })) {
    await composer(page).fill(`@${typed}`);
    await page.getByRole("option", { name }).waitFor();
    await composer(page).fill("");
    await lookFor(page, typed);
    await page.getByRole("dialog").getByRole("option", { name }).waitFor();
    await page.keyboard.press("Escape");
  }

  await page.getByRole("button", { name: "Sidebar options" }).press("Enter");
  await page.getByRole("menuitem", { name: "Keyboard shortcuts" }).waitFor();
  await hasNoViolations(page);
  const opened = context.waitForEvent("page");
  await page.getByRole("menuitem", { name: "Help" }).press("Enter");
  await (await opened).getByRole("heading", { name: "The Parley manual" }).waitFor();
});

test("a long press offers a quote in every language", { tags: "extra" }, async () => {
  const client = await stage.client("ben");
  const roomId = await stage.enter(client, "quotes");
  // Long enough that the finger is not near the time, which is a link, in either direction.
  await client.send(roomId, "Who has the key to the storeroom?");
  for (const locale of TAGS) {
    const device = { ...TOUCH_PHONE, locale };
    const { page, context } = await stage.browserOf(client, { path: `/r/${roomId}`, device });
    await actOn(page.locator(".message"), catalogueOf(locale)["message.quote"] ?? "", "touch");
    await page.locator(".composer").getByText("Who has the key").waitFor();
    await context.close();
  }
});

test("a pause that is chosen before any server has answered holds for the account", async () => {
  const client = await stage.client("cy");
  const { page } = await stage.browserOf(client, { room: "quiet" });
  let isReachable = false;
  await page.routeWebSocket(/./, (socket) =>
    isReachable ? socket.connectToServer() : socket.close(),
  );
  await page.reload();
  await fullyLoaded(page);
  await page.getByRole("button", { name: "Availability" }).click();
  await page.getByRole("menuitem").first().click();
  isReachable = true;
  await expect
    .poll(async () => (await client.call("getNotifications")).settings?.pausedUntilMs ?? 0)
    .toBeGreaterThan(0);
});

test("the space for files is shown once half of it is used", async () => {
  const owner = await stage.returningClient(OWNER);
  await owner.call("setAccountFileQuota", { bytes: 8 * 2 ** 20 });
  const client = await stage.client("dee");
  await uploadFile(client, {
    clientFileId: "a",
    name: "a.bin",
    bytes: new Uint8Array(5 * 2 ** 20),
  });
  const { page } = await stage.browserOf(client);
  await openAccount(page);
  await page.getByText("of 8 MB").locator(".meter > span").waitFor();
});
