// Pictures, statuses, profiles and group conversations.
import { crc32 } from "node:zlib";
import { invitePath, newSecret, type ParleyClient } from "@parley/client";
import type { Locator, Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { hasNoViolations, isReadable } from "../chromium.ts";
import { createRooms, inTurns, OWNER } from "../sdk-person.ts";
import { stageForFile } from "../stage.ts";
import { say, textIn } from "../steps/composer.ts";
import { actOn, messageList } from "../steps/messages.ts";
import { listPanel, lookFor } from "../steps/search.ts";
import {
  actOnMember,
  chooseOption,
  choosePicture,
  confirming,
  fillSignUp,
  openAccount,
  openMembers,
  openTab,
} from "../steps/shell.ts";

const stage = stageForFile();

const GONE = { state: "detached" } as const;
const button = (within: Page | Locator, name: string) =>
  within.getByRole("button", { name, exact: true });
const alert = (page: Page, hasText: string) =>
  page.getByRole("alert").filter({ hasText }).waitFor();

async function named(username: string, displayName: string): Promise<ParleyClient> {
  const client = await stage.client(username);
  await client.call("updateProfile", { displayName });
  return client;
}

/** Three squares from left to right: red, green and blue. */
async function stripes(page: Page, type: string, side = 100): Promise<Buffer> {
  const url = await page.evaluate(
    ({ type, side }) => {
      const canvas = Object.assign(document.createElement("canvas"), {
        width: 3 * side,
        height: side,
      });
      for (const [at, fillStyle] of ["red", "lime", "blue"].entries()) {
        const context = canvas.getContext("2d");
        if (context) Object.assign(context, { fillStyle }).fillRect(at * side, 0, side, side);
      }
      return canvas.toDataURL(type);
    },
    { type, side },
  );
  return Buffer.from(url.split(",")[1] ?? "", "base64");
}

/** The width and the main colour of a canvas or an image. */
function looks(picture: Locator): Promise<string> {
  return picture.evaluate((image: HTMLImageElement) => {
    const context = new OffscreenCanvas(1, 1).getContext("2d");
    context?.drawImage(image, 0, 0, 1, 1);
    const at = context?.getImageData(0, 0, 1, 1).data.findIndex((value) => value > 200) ?? -1;
    return `${image.naturalWidth ?? image.width} ${["red", "green", "blue"][at]}`;
  });
}

/** An EXIF segment that says: turn a quarter clockwise. */
const TURNED = "ffe100224578696600004d4d002a00000008000101120003000000010006000000000000";

describe("people", () => {
  test("a picture is dragged into place, made small, shown on messages and removed", async () => {
    const pia = await stage.member("piamaria", { room: "portraits" });
    const { page } = pia;
    await say(page, "that's me");
    await openAccount(page);
    await choosePicture(page, await stripes(page, "image/png", 600));
    await page.locator("canvas").hover();
    await page.mouse.down();
    await page.mouse.move(1_100, 300);
    await page.mouse.up();
    await button(page, "Save").click();
    await expect.poll(() => looks(page.locator(".message .avatar img"))).toBe("256 red");
    await button(page, "Remove picture").click();
    await expect.poll(() => page.locator(".avatar img").count()).toBe(0);
    await expect.poll(() => page.locator(".message .avatar").textContent()).toBe("P");
  });

  test("bad pictures are explained, and a turned photo is cropped by keys and fingers", async () => {
    const pat = await stage.member("patrizia");
    const { page, context } = pat;
    await openAccount(page);
    const png = await stripes(page, "image/png");
    const bomb = Buffer.from(png);
    for (const at of [16, 20]) bomb.writeUInt32BE(32_000, at);
    bomb.writeUInt32BE(crc32(bomb.subarray(12, 29)), 29);
    for (const [bytes, why] of [
      [Buffer.from('<svg width="9" height="9"/>'), "Can't read this file"],
      [bomb, "too large"],
      [png.subarray(0, 33), "Can't read this file"],
      [Buffer.from("\0\0\0\x18ftypheic\0\0\0\0mif1heic"), "HEIC"],
      [Buffer.alloc(0), "Can't read this file"],
    ] as const) {
      await choosePicture(page, bytes);
      await alert(page, why);
    }
    // Cancelling the file picker or the crop leaves the settings open.
    await page.locator(".own-picture input").dispatchEvent("cancel");
    await choosePicture(page, png);
    await page.getByRole("application").press("Escape");
    const jpeg = await stripes(page, "image/jpeg", 1_400);
    await choosePicture(
      page,
      Buffer.concat([jpeg.subarray(0, 2), Buffer.from(TURNED, "hex"), jpeg.subarray(2)]),
    );
    const canvas = page.locator("canvas");
    await expect.poll(() => looks(canvas)).toBe("512 green");
    await isReadable(page, "cropping");
    for (const key of [...Array(25).fill("ArrowUp"), "+"]) await page.keyboard.press(key);
    await expect.poll(() => page.getByRole("slider").inputValue()).toBe("1.1");
    const { x = 0, y = 0 } = (await canvas.boundingBox()) ?? {};
    const devtools = await context.newCDPSession(page);
    for (const [type, apart] of [
      ["touchStart", 30],
      ["touchMove", 60],
      ["touchEnd", 60],
    ] as const) {
      const touchPoints = [-apart, apart].map((by, id) => ({ id, x: x + 120 + by, y: y + 120 }));
      await devtools.send("Input.dispatchTouchEvent", { type, touchPoints });
    }
    await expect.poll(() => page.getByRole("slider").inputValue()).toBe("2.2");
    await button(page, "Save").press("Enter");
    await expect.poll(() => looks(page.locator(".me img"))).toBe("256 blue");
  });

  test("others' pictures, status and deactivation show live, and the owner removes a picture", async () => {
    const [owner, pim] = await Promise.all([stage.returningClient(OWNER), named("pim", "🇳🇱 Pim")]);
    await pim.send(await stage.enter(pim, "likenesses"), "hoi");
    const reader = await stage.browserOf(owner, { room: "likenesses" });
    const { page } = reader;
    await expect.poll(() => page.locator(".message .avatar").textContent()).toBe("🇳🇱");
    await openMembers(page, 2);
    const data = await stripes(page, "image/png");
    const pictures = () => page.locator(".avatar img").count();
    for (const [length, shown] of [
      [data.length, 2],
      [40, 0],
      [data.length, 2],
    ]) {
      await pim.call("setAvatar", { data: data.subarray(0, length) });
      await expect.poll(pictures).toBe(shown);
    }
    await pim.call("setStatus", { emoji: "🚲", text: "Cycling", durationMs: 3_600_000 });
    await expect.poll(() => page.getByRole("img", { name: "Cycling" }).count()).toBe(2);
    await page.locator(".message .author").click();
    await page.locator(".card .status", { hasText: /🚲 CyclingUntil/ }).waitFor();
    await isReadable(page, "a card");
    await confirming(page, () => button(page, "Remove picture").click());
    await expect.poll(pictures).toBe(0);
    await owner.call("setAccountActive", { username: "pim", active: false });
    for (const place of [".message", ".people", ".card"])
      await page.locator(place).getByText("deactivated").waitFor();
    await isReadable(page, "deactivated");
    await owner.call("deleteRoom", { roomId: Number(page.url().split("/").at(-1)) });
  });

  test("a forward keeps its lines, and one to somebody deactivated says so", async () => {
    const [owner, fatima] = await Promise.all([
      stage.returningClient(OWNER),
      stage.client("fatima"),
      stage.client("gideon"),
    ]);
    await fatima.send(await stage.enter(fatima, "listings"), "one\r\ntwo\u2028three");
    await fatima.call("openDirect", { username: "gideon" });
    await owner.call("setAccountActive", { username: "gideon", active: false });
    const person = await stage.browserOf(fatima, { room: "listings" });
    const { page } = person;
    await actOn(page.locator(".message"), "Forward");
    await page.getByRole("option", { name: "gideon" }).click();
    await page.getByRole("dialog").getByText("gideon is deactivated").waitFor();
    await page.keyboard.type("Seen this?");
    await page.keyboard.press("Enter");
    await expect.poll(() => button(page, "Forward").isDisabled()).toBe(true);
    await owner.call("setAccountActive", { username: "gideon", active: true });
    await button(page, "Forward").click();
    await button(page, "Open").click();
    const forward = page.locator(".message[data-seq]", { hasText: "Seen this?" });
    await expect
      .poll(() => forward.locator("blockquote").textContent())
      .toMatch(/one\ntwo\nthree$/);
  });

  test("a status is set from a preset, stands beside the name and vanishes at its end", async () => {
    const client = await stage.client("stanislav");
    const stan = await stage.browserOf(client, { room: "whereabouts" });
    const { page } = stan;
    await say(page, "back soon");
    await button(page, "Set a status").click();
    await page.getByRole("button", { name: "At lunch" }).click();
    await button(page, "Save").click();
    const mark = messageList(page).getByRole("img", { name: "🥪 At lunch" });
    await mark.waitFor();
    await client.call("setStatus", { emoji: "🥪", text: "At lunch", durationMs: 700 });
    await mark.waitFor(GONE);
  });

  test("a status takes any emoji, needs an end within a year, and can be cleared", async () => {
    const stella = await stage.member("stellan");
    const { page } = stella;
    await button(page, "Set a status").click();
    await page.getByLabel("What's your status?").fill("Launching");
    await button(page, "Choose an emoji").click();
    await page.getByRole("searchbox").fill("rocket");
    await page.getByRole("gridcell", { name: /^rocket$/i }).click();
    await chooseOption(page.getByLabel("Clear after"), "Custom");
    const end = page.getByLabel("Date and time");
    const tomorrow = await end.inputValue();
    for (const never of ["9999-01-01T00:00", "2001-01-01T00:00", ""]) {
      await end.fill(never);
      await button(page, "Save").click();
      await alert(page, "at most a year from now");
    }
    await isReadable(page, "setting a status");
    await end.fill(tomorrow);
    await end.press("Enter");
    await button(page, "New conversation").click();
    await page.getByRole("combobox").pressSequentially("stellan\n\n");
    await page.locator(".topic").getByText("Launching").waitFor();
    await say(page, "- [x] fuel\n- [ ] crew");
    const tick = (item: Element) => getComputedStyle(item, "::after").clipPath;
    await page.locator(".task-done").waitFor();
    await expect.poll(() => page.locator(".task-done").evaluate(tick)).toContain("polygon");
    await page.setViewportSize({ width: 390, height: 720 });
    await page.locator(".topic").getByText("Launching").waitFor();
    await page.setViewportSize({ width: 1_280, height: 720 });
    await button(page, "🚀 Launching").click();
    await button(page, "Clear status").click();
    await button(page, "Set a status").waitFor();
  });

  test("a saved message is marked, and the list leads back to it", async () => {
    const sava = await stage.member("sava", { room: "keepsakes" });
    const { page } = sava;
    await say(page, "the door code");
    await actOn(page.locator(".message"), "Save for later");
    await page.locator(".message .saved").waitFor();
    await page.getByRole("link", { name: "Later", exact: true }).click();
    await page.getByRole("button", { name: /#keepsakes.*the door code/ }).click();
    await actOn(page.locator(".message.target"), "Remove from saved");
    await page.locator(".message .saved").waitFor(GONE);
  });

  test("the saved list has pages, follows other devices and opens threads", async () => {
    const client = await stage.client("hoarder");
    const roomId = await stage.enter(client, "hoard");
    const hoarder = await stage.browserOf(client);
    const { page } = hoarder;
    await page.getByRole("link", { name: "Later", exact: true }).click();
    await page.getByText("Messages that you save").waitFor();
    for (let seq = 1; seq <= 52; seq += 1) {
      await client.send(roomId, `find ${seq}.`, { threadRootSeq: seq === 2 ? 1 : 0 });
      await client.call("saveMessage", { roomId, seq, saved: true });
    }
    const rows = page.locator(".saved-list li");
    await button(rows.filter({ hasText: "find 52." }), "Remove from saved").press("Enter");
    await page.getByText("find 52.").waitFor(GONE);
    await button(page, "Show older").click();
    await expect.poll(() => rows.count()).toBe(51);
    await isReadable(page, "saved messages");
    await client.call("edit", { roomId, seq: 3, body: "a better find" });
    await rows.getByText("a better find").waitFor();
    await rows.getByText("find 2.").click();
    await page.locator(".thread-panel .target .saved").waitFor();
  });

  test("a group is started by display names, with the keyboard", async () => {
    const others = [await named("grp1", "Odile Quérin"), await named("grp2", "Yusuf Zorlu")];
    const host = await stage.member("grp0");
    const { page } = host;
    await button(page, "New conversation").press("Enter");
    await page.getByRole("combobox").pressSequentially("grp0,queri\nzorl\nno-such-one\n\n");
    await alert(page, "no-such-one");
    await page.keyboard.press("Backspace");
    await page.keyboard.press("Enter");
    const name = "Odile Quérin, Yusuf Zorlu";
    await page.getByRole("heading", { name }).waitFor();
    await expect
      .poll(() => page.getByRole("link", { name }).locator(".avatar").allTextContents())
      .toEqual(["O", "Y"]);
    await say(page, "just us");
    await expect
      .poll(async () => (await others[1]?.call("listRooms"))?.rooms[0]?.unreadCount)
      .toBe(1);
  });

  test("a group stops at ten, follows new names, and is in the switcher, search and forwarding", {
    tags: "extra",
  }, async () => {
    const others = await inTurns([..."0123456789"], (at) => named(`rower${at}`, `Oar ${at}`), 1);
    const cox = await stage.member("cox", { room: "boathouse" });
    const { page } = cox;
    const field = page.getByRole("combobox");
    await say(page, "regatta at nine");
    await button(page, "New conversation").click();
    for (let at = 0; at < 9; at += 1) {
      await field.fill("oar");
      await page.getByRole("option", { name: `Oar ${at}` }).click();
    }
    await page.getByText("Groups hold 10 people").waitFor();
    await isReadable(page, "a full group");
    await others[8]?.call("block", { username: "cox", blocked: true });
    await button(page, "Start conversation").click();
    await alert(page, "You can't add rower8");
    await button(page, "Remove Oar 8").click();
    await field.fill("rower9");
    await button(page, "Start conversation").click();
    await openMembers(page, 10);
    await expect.poll(() => page.locator(".people li").count()).toBe(10);
    await hasNoViolations(page);
    await others[0]?.call("updateProfile", { displayName: "Stroke" });
    const group = page.getByRole("option", { name: "Stroke, Oar 1" });
    await page.getByRole("link", { name: "boathouse" }).click();
    await actOn(page.locator(".message"), "Forward");
    await group.click();
    await button(page, "Forward").click();
    await button(page, "Open").click();
    await page.getByRole("heading", { name: "Stroke, Oar 1" }).waitFor();
    await page.locator(".message a.time").waitFor();
    await button(page, "Search this room").click();
    await field.fill(`${await textIn(field)}regatta`);
    await group.locator("mark").waitFor();
    expect(await page.getByRole("option").count()).toBe(1);
    await group.click();
    await button(listPanel(page), "Close").click();
    await lookFor(page, "oar 5 stroke");
    await group.locator(".pair").waitFor();
  });

  test("a new browser links a reused name to the room that had it at the time", async () => {
    const client = await stage.client("renamer");
    const roomId = await stage.enter(client, "signposts");
    const [shed = 0] = await createRooms(client, ["old shed"]);
    await client.send(roomId, "see #old-shed");
    await client.call("updateRoom", { roomId: shed, name: "pavilion" });
    const reader = await stage.member("latecomer2", { room: "signposts" });
    const links = () => reader.page.locator(".room-link").allTextContents();
    await expect.poll(links).toEqual(["#pavilion"]);
    await createRooms(client, ["old shed"]);
    await client.send(roomId, "now see #old-shed");
    await expect.poll(links).toEqual(["#pavilion", "#old shed"]);
  });
});

const ON_A_MAC =
  "Mozilla/5.0 (Macintosh; Intel Mac OS X 14.7; rv:140.0) Gecko/20100101 Firefox/140.0";

describe("profiles", () => {
  test("somebody is greeted, signs up in another time zone, and has a card and a named sign-in", {
    tags: "extra",
  }, async () => {
    const host = await stage.client("concierge");
    const secret = newSecret();
    await host.call("createInvite", { roomId: await stage.enter(host, "foyer"), secret });
    const abroad = { timezoneId: "Asia/Kathmandu", userAgent: ON_A_MAC };
    const { page } = await stage.arrive("maya", { device: abroad, path: invitePath(secret) });
    await page.locator(".greeting", { hasText: "concierge invited you to #foyer." }).waitFor();
    expect(await page.locator(".notice").count()).toBe(0);
    await hasNoViolations(page);
    await fillSignUp(page, "mgurung");
    await page.getByLabel("Display name").fill("Maya Gurung");
    await page.getByRole("button", { name: "Create account" }).click();
    await say(page, "namaste");
    await openAccount(page);
    await page.getByLabel("Job title").fill("Head of support");
    await page.keyboard.press("Enter");
    await page.getByText("Job title updated.").waitFor();
    await openTab(page, "Security");
    await page.locator("li", { hasText: /Firefox on macOS.*This device/ }).waitFor();
    await stage.returningClient("mgurung");
    await page.getByRole("button", { name: "End session" }).waitFor();

    const reader = await stage.browserOf(host, { room: "foyer" });
    const card = reader.page.locator(".card");
    await reader.page.locator("button.author", { hasText: "Maya Gurung" }).press("Enter");
    await card.getByText("Head of support").waitFor();
    await expect.poll(() => card.locator(".avatar").textContent()).toBe("MG");
    const clock = new Intl.DateTimeFormat("en-US", {
      timeStyle: "short",
      timeZone: abroad.timezoneId,
    });
    const minutes = (text: string | null) => /\d+:\d\d/.exec(text ?? "")?.[0];
    const shown = async () => minutes(await card.getByText("local time").textContent());
    await expect.poll(async () => (await shown()) === minutes(clock.format())).toBe(true);
    const widthOf = async (name: string) =>
      (await card.getByRole("button", { name }).boundingBox())?.width ?? 0;
    expect(await widthOf("Message")).toBeGreaterThan(3 * (await widthOf("Block")));
    await isReadable(reader.page, "a card");
    await reader.page.keyboard.press("Escape");

    await openTab(page, "General");
    await page.getByLabel("Show my local time").uncheck();
    await page.getByText("Your local time is hidden.").waitFor();
    await openMembers(reader.page);
    await actOnMember(reader.page, "mgurung", "View profile");
    await card.getByText("Head of support").waitFor();
    expect(await card.getByText("local time").count()).toBe(0);
  });

  test("every avatar colour is readable, and nothing is offered that a deactivated account can't get", async () => {
    const [owner, boss] = await Promise.all([
      stage.returningClient(OWNER),
      ...["foreman", "leaver1", "leaver2"].map((name) => stage.client(name)),
    ]);
    if (boss === undefined) throw new Error("nobody signed up");
    const roomId = await stage.enter(boss, "works");
    await boss.call("inviteMember", { roomId, username: "leaver1" });
    const person = await stage.browserOf(boss, { room: "works" });
    const { page } = person;
    await openMembers(page, 2);
    const row = page.locator(".people li", { hasText: "@leaver1" });
    await row.waitFor();
    for (const username of ["leaver1", "leaver2"])
      await owner.call("setAccountActive", { username, active: false });
    await row.getByText("deactivated").waitFor();
    await row.getByRole("button").click();
    await expect
      .poll(() => page.getByRole("menuitem").allTextContents())
      .toEqual(["View profile", "Block", "Remove", "Ban"]);
    await page.getByRole("menuitem", { name: "View profile" }).click();
    await page.locator(".card").getByText("deactivated").waitFor();
    await expect.poll(() => page.locator(".card button").allTextContents()).toEqual(["Block"]);
    await page.keyboard.press("Escape");
    await page.getByLabel("Add people by name").fill("leaver");
    await expect.poll(() => page.getByRole("option", { name: "deactivated" }).count()).toBe(2);
    expect(await page.getByRole("option", { name: "Add" }).count()).toBe(0);

    // Axe skips what is hidden from screen readers, so the twelve are shown to it as plain text.
    await page.locator(".side-panel h1").evaluate((heading) => {
      const all = document.createElement("p");
      all.className = "row-buttons";
      for (let hue = 0; hue < 12; hue += 1) {
        const one = Object.assign(document.createElement("span"), {
          className: "avatar",
          textContent: "WM",
        });
        one.dataset.hue = `${hue}`;
        all.append(one);
      }
      heading.parentElement?.after(all);
    });
    await hasNoViolations(page);
  });
});
