import type { Locator, Page } from "playwright-core";
import { describe, test } from "vitest";
import { CHROMIUM, hasNoViolations, PHONE } from "../../chromium.ts";
import { stage } from "../../parallel.ts";
import { createRooms, inTurns, sdkPerson } from "../../sdk-person.ts";
import { composer, editor, say, textIn } from "../../steps/composer.ts";
import {
  actOn,
  delivered,
  FLICK_MESSAGES_MAX,
  flick,
  longPress,
  storedOn,
} from "../../steps/messages.ts";
import { confirming } from "../../steps/shell.ts";
import { choose, sendFiles } from "../../with-files.ts";

const SLOW = { tags: "slow" };
const row = (page: Page, hasText: string) => page.locator(".message", { hasText });
const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const lines = (count: number) => Array.from({ length: count }, (_, at) => `line ${at + 1}`);

async function select(from: Locator, to = from): Promise<void> {
  await from.page().getByRole("log").focus();
  await from.evaluate((node) => getSelection()?.collapse(node, 0));
  await extendTo(to);
}

const extendTo = (to: Locator) =>
  to.evaluate((node) => getSelection()?.extend(node, node.childNodes.length));

/** Reads the event, because concurrent tests share the clipboard. */
async function copied(page: Page): Promise<readonly string[]> {
  const seen = await page.evaluateHandle(() => {
    const texts: string[] = [];
    window.addEventListener("copy", ({ clipboardData: data }) =>
      texts.push(...["text/plain", "text/html"].map((type) => data?.getData(type) ?? "")),
    );
    return texts;
  });
  await page.keyboard.press("Control+c");
  return await seen.jsonValue();
}

async function photo(page: Page, name: string, width: number, height: number) {
  const url = await page.evaluate(
    (size) => {
      const canvas = Object.assign(document.createElement("canvas"), size);
      const context = canvas.getContext("2d") as CanvasRenderingContext2D;
      context.fillStyle = `hsl(${size.width} 50% 60%)`;
      context.fillRect(0, 0, size.width, size.height * 0.7);
      return canvas.toDataURL("image/jpeg", 0.5);
    },
    { width, height },
  );
  return { name, mimeType: "image/jpeg", buffer: Buffer.from(url.split(",")[1] ?? "", "base64") };
}

describe.skipIf(CHROMIUM === undefined)("messages", { timeout: 300_000, concurrent: true }, () => {
  test("a flick of the wheel keeps the place, wherever the pointer is, and keeps the selection", async ({
    expect,
  }) => {
    const client = await sdkPerson(stage.cluster, "flicker");
    const roomId = await stage.enter(client, "scrolls");
    await inTurns(lines(200), (text) => client.send(roomId, text));
    const reader = await stage.browserOf(client, { room: "scrolls" });
    const { page } = reader;
    await row(page, "line 200").hover();
    await select(row(page, "line 200").locator("p"));
    const first = await flick(page);
    expect(first).toBeLessThan(160);
    expect(first).toBeGreaterThan(180 - FLICK_MESSAGES_MAX);
    await extendTo(page.locator(`[data-seq="${first}"] p`));
    expect((await copied(page))[0]?.match(/line \d+/g)).toEqual(lines(199).slice(first));
    await page.getByRole("button", { name: "Jump to latest" }).hover();
    const second = await flick(page);
    expect(first - second).toBeGreaterThan(20);
    expect(first - second).toBeLessThan(FLICK_MESSAGES_MAX);
    await Promise.all([stage.dismiss(reader), client.close()]);
  });

  test(
    "a long log unfolds in place, and a long thread keeps the place",
    SLOW,
    async ({ expect }) => {
      const client = await sdkPerson(stage.cluster, "logger");
      const roomId = await stage.enter(client, "logs");
      await inTurns(lines(30), (text) => client.send(roomId, text));
      await client.send(roomId, ["```", ...lines(200), "```"].join("\n"));
      const reader = await stage.browserOf(client, { room: "logs" });
      const { page } = reader;
      const box = () => row(page, "line 200").boundingBox();
      await button(page, "Show more").hover();
      const folded = await box();
      expect(folded?.height).toBeLessThan(400);
      await button(page, "Show more").click();
      await hasNoViolations(page);
      expect((await box())?.height).toBeGreaterThan(3_000);
      expect((await box())?.y).toBeCloseTo(folded?.y ?? 0, -1);
      await button(page, "Show less").click();
      await expect.poll(async () => (await box())?.y).toBeGreaterThan(0);
      await inTurns(lines(300), (text) => client.send(roomId, text, { threadRootSeq: 31 }));
      await page.reload();
      await page.getByRole("link", { name: "300 replies" }).click();
      await row(page, "line 300").hover();
      expect(await flick(page, page.getByRole("log").last())).toBeGreaterThan(200);
      await Promise.all([stage.dismiss(reader), client.close()]);
    },
  );

  test(
    "texts are shown and copied as typed, with links to real people and rooms",
    SLOW,
    async ({ expect }) => {
      const client = await sdkPerson(stage.cluster, "mhugo");
      await client.call("updateProfile", { displayName: "Hugo Müller" });
      const roomId = await stage.enter(client, "recipes");
      const [other = 0] = await createRooms(client, ["tea nook"]);
      const reader = await stage.member("mada", { room: "recipes" });
      const { page } = reader;
      const typed = "2*3*4\n\nin C:\\Users\\ann\\.ssh\n4. onions\n7. salt";
      const cells = "City\tQ1\t=Q2\nMünchen\t\t85";
      const names = "@mada. @nobody `@mada` a@mada.example @room: #tea nook, not #fff";
      for (const text of [typed, cells, "🎉", names]) await client.send(roomId, text);
      await row(page, "not #fff").waitFor();
      await actOn(row(page, "onions"), "React with 👍");
      await button(page, "👍, 1").waitFor();
      await expect
        .poll(() => page.locator(".body :is(.mentioned, .room-link)").allTextContents())
        .toEqual(["@mada", "@room", "#tea nook"]);
      await hasNoViolations(page);
      await select(row(page, "onions"), page.locator(".large-emoji"));
      const time = await page.locator(".message time").first().textContent();
      const [text, html] = await copied(page);
      expect(text).toBe(`Hugo Müller ${time}\n${typed}\n${cells.replace("=", "'=")}\n🎉`);
      expect(html).toContain('<li value="7">');
      expect(html).not.toMatch(/class=|button|👍/);
      await select(page.locator(".body tr").last());
      expect(await copied(page)).toEqual([
        "München\t\t85",
        "<table><tr><td>München</td><td></td><td>85</td></tr></table>",
      ]);
      await button(page, "@mada").click();
      await page.getByRole("dialog", { name: "mada" }).press("Escape");
      await page.locator(".body .room-link").click();
      await page.getByRole("button", { name: "Join room" }).click();
      await page.locator(".composer").waitFor();
      await page.getByRole("heading", { name: "tea nook" }).waitFor();
      await client.call("updateRoom", { roomId: other, name: "scullery" });
      await createRooms(client, ["tea nook"]);
      await page.goto(`${stage.originOf(1)}/r/${roomId}`);
      await page.getByRole("log").getByRole("link", { name: "#scullery" }).click();
      await page.getByRole("heading", { name: "scullery" }).waitFor();
      expect(reader.complaints).toEqual([]);
      await Promise.all([stage.dismiss(reader), client.close()]);
    },
  );

  test(
    "the menu edits in place, copies, forwards and deletes, also after a long press",
    SLOW,
    async ({ expect }) => {
      const client = await sdkPerson(stage.cluster, "menno");
      await createRooms(client, ["outpost"]);
      const menno = await stage.browserOf(client, { room: "menus" });
      const { page, context } = menno;
      await context.grantPermissions(["clipboard-read", "clipboard-write"]);
      await choose(page, { name: "map.txt", mimeType: "text/plain", buffer: Buffer.from("north") });
      await say(page, "at noon");
      const { length: nodes } = stage.cluster.nodes;
      await storedOn(page, "at noon", nodes, nodes);
      expect(await page.locator(".tick").count()).toBe(0);
      const message = page.locator(".message");
      await composer(page).fill("a draft");
      await actOn(message, "Edit");
      await message.getByRole("textbox").fill("at **one**");
      await editor(page).press("Enter");
      await page.getByText("(edited)").waitFor();
      expect(await textIn(composer(page))).toBe("a draft");
      const link = `${page.url()}/1`;
      for (const [action, text] of Object.entries({
        "Copy text": "at **one**",
        "Copy link": link,
      })) {
        await actOn(message, action);
        await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toBe(text);
        await page.locator(".toast", { hasText: "Copied." }).getByLabel("Dismiss").click();
      }
      await page.emulateMedia({ colorScheme: "dark" });
      await button(page, "More actions").press("Enter");
      await hasNoViolations(page);
      await page.getByRole("menuitem", { name: "Forward" }).press("Enter");
      await page.getByPlaceholder("Search your conversations").fill("outp");
      await hasNoViolations(page);
      await page.keyboard.press("Enter");
      await page.getByText("To #outpost").waitFor();
      await hasNoViolations(page);
      await page.keyboard.press("Enter");
      await button(page, "Open").click();
      await page.getByRole("heading", { name: "outpost" }).waitFor();
      await delivered(page, "at one");
      await button(page, "Save map.txt").waitFor();
      await page.getByRole("log").getByRole("link", { name: "Forwarded from menno" }).click();
      await page.locator(".message.target").waitFor();
      expect(page.url()).toBe(link);
      await page.setViewportSize(PHONE);
      await longPress(message);
      await hasNoViolations(page);
      const remove = () => page.getByRole("menuitem", { name: "Delete" }).click();
      expect(await confirming(page, remove)).toContain("at one");
      await page.getByText("This message was deleted.").waitFor();
      expect([...menno.complaints, ...menno.modals]).toEqual([]);
      await Promise.all([context.close(), client.close()]);
    },
  );

  test(
    "phone photos form a grid and fill the screen; HEIC and broken ones say so",
    SLOW,
    async ({ expect }) => {
      const person = await stage.member("snapper", { room: "darkroom" });
      const { page } = person;
      const tall = await photo(page, "tall.jpg", 600, 900);
      const wide = await photo(page, "wide.jpg", 900, 600);
      const heic = { ...tall, buffer: Buffer.from("\0\0\0\x18ftypheic\0\0\0\0mif1heic") };
      const cut = {
        ...tall,
        name: "cut.jpg",
        buffer: tall.buffer.subarray(0, tall.buffer.indexOf("ffc4", 0, "hex")),
      };
      await choose(page, { ...heic, name: "a.HEIC" }, { ...heic, name: "b.jpg" }, cut);
      await sendFiles(page);
      await expect.poll(() => page.getByRole("log").getByText("HEIC photo").count()).toBe(2);
      await page.getByText("No preview available.").waitFor();
      await choose(page, { ...tall, name: "alone.jpg" });
      await sendFiles(page);
      await choose(page, await photo(page, "50mp.jpg", 8_160, 6_120), tall, wide);
      await sendFiles(page);
      const image = (name: string) =>
        page.getByRole("log").getByRole("img", { name }).boundingBox();
      await image("50mp.jpg");
      // The list may still be moving to its end between two measurements.
      const isOneRow = async () => (await image("wide.jpg"))?.y === (await image("50mp.jpg"))?.y;
      await expect.poll(isOneRow).toBe(true);
      await button(page, "Show tall.jpg").click();
      const viewer = page.getByRole("dialog");
      await viewer.getByText("2 of 3").waitFor();
      await page.setViewportSize(PHONE);
      await page.keyboard.press("ArrowRight");
      const shown = viewer.getByRole("img", { name: "wide.jpg" });
      await expect.poll(async () => (await shown.boundingBox())?.width).toBe(PHONE.width);
      await button(page, "Zoom in").click();
      expect((await shown.boundingBox())?.width).toBe(900);
      await hasNoViolations(page);
      await button(page, "Previous image").click();
      const devtools = await page.context().newCDPSession(page);
      for (const [type, x] of [
        ["touchStart", 100],
        ["touchMove", 300],
        ["touchEnd", 300],
      ] as const) {
        await devtools.send("Input.dispatchTouchEvent", { type, touchPoints: [{ x, y: 400 }] });
      }
      await viewer.getByRole("img", { name: "50mp.jpg" }).waitFor();
      await page.keyboard.press("Escape");
      expect(person.complaints).toEqual([]);
      await stage.dismiss(person);
    },
  );
});
