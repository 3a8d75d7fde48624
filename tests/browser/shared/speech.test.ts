// What the page gives a screen reader. orca.test.ts checks that a real one says it.
import { uploadFile } from "@parley/client/files";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { inTurns } from "../sdk-person.ts";
import { stageForFile } from "../stage.ts";
import { composer, say } from "../steps/composer.ts";
import { delivered, messageList } from "../steps/messages.ts";
import { scrollBy } from "../steps/reading.ts";
import { recordSpeech } from "../steps/speech.ts";

const stage = stageForFile();

const row = (page: Page, name: string | RegExp) => page.getByRole("article", { name, exact: true });

async function stepTo(page: Page, key: string, seq: number): Promise<void> {
  const focused = page.locator(`.message[data-seq="${seq}"]:focus`);
  const step = () => page.keyboard.press(key).then(() => focused.count());
  await expect.poll(step, { interval: 0 }).toBe(1);
}

/** A listener and a writer, who share a room. */
async function pair(name: string) {
  const listener = await stage.client(name);
  const writer = await stage.client(`${name}-pal`);
  const roomId = await stage.enter(writer, `${name}-room`);
  await listener.call("joinRoom", { roomId });
  const open = async (path = `/r/${roomId}`) => (await stage.browserOf(listener, { path })).page;
  const fill = () => inTurns(Array.from({ length: 60 }), () => writer.send(roomId, "old"));
  const unreadSeqs = async () => {
    const { summary } = await listener.call("listInbox", { summaryOnly: true });
    return (summary?.unread ?? []).flatMap((item) => item.unreadSeqs);
  };
  return { listener, writer, roomId, open, fill, unreadSeqs };
}

test("a row is named by its state, its author and its text, also without a header", async () => {
  const { listener, writer, roomId, open } = await pair("nora");
  const first = (await writer.send(roomId, "first")).message.seq;
  await writer.call("edit", { roomId, seq: first, body: "first!" });
  const seq = (await writer.send(roomId, "second, in **bold**")).message.seq;
  await listener.call("markRead", { roomId, seq });
  await writer.send(roomId, "@nora third");
  const inbox = await open("/inbox");
  await row(inbox, /^unread.*nora-pal.*third/).waitFor();
  const page = await open();
  await row(page, /^nora-pal: first! .*edited/).waitFor();
  await row(page, "nora-pal: second, in bold").waitFor();
  await row(page, /^unread, nora-pal: .*third$/).waitFor();
  await say(page, "mine");
  await row(page, /^nora: mine/).waitFor();
  await row(inbox, /^(?!unread).*nora-pal.*third/).waitFor();
  const speech = await recordSpeech(page);
  const file = { clientFileId: "plan", name: "plan.png", bytes: Buffer.of(0) };
  const files = [await uploadFile(writer, file)];
  await writer.send(roomId, "> ship it today\n\nno, ~~Monday~~ Tuesday", { files });
  const said = "nora-pal: “ship it today” no, ~Monday~ Tuesday 📎 plan.png";
  await expect.poll(() => row(page, new RegExp(`${said}$`)).count()).toBe(1);
  await expect.poll(speech).toContain(said);
});

test("Chromium keeps names and words apart in a row of the inbox, at every width", async () => {
  const { listener, writer, roomId, open } = await pair("nell");
  const third = await stage.client("nell-third");
  await stage.enter(third, "nell-room");
  const threadRootSeq = (await listener.send(roomId, "topic")).message.seq;
  await writer.send(roomId, "one", { threadRootSeq });
  await third.send(roomId, "two", { threadRootSeq });
  const page = await open("/inbox");
  const tools = await page.context().newCDPSession(page);
  // Playwright works names out by itself, so it misses the spaces that the browser drops.
  const name = async () => {
    const { nodes } = await tools.send("Accessibility.getFullAXTree");
    const names = nodes.filter(({ role }) => role?.value === "article").map(({ name }) => name);
    return names.map((one) => `${one?.value}`.replace(/\p{Cf}/gu, "")).join("|");
  };
  await tools.send("Accessibility.enable");
  const apart = /nell-third\s+#nell-room topic nell-pal\s+one nell-third\s+two/;
  for (const width of [1700, 700, 1700]) {
    await page.setViewportSize({ width, height: 900 });
    await page.locator(".item").waitFor();
    // The name follows the layout, which follows the width in the next frame.
    await page.evaluate(() => new Promise(requestAnimationFrame));
    expect(await name()).toMatch(apart);
  }
});

test("each arrival is spoken once, and scrolling, one's own words and mere talk are not", async () => {
  const { listener, writer, roomId, open, fill } = await pair("olga");
  const otherId = await stage.enter(writer, "olga-other");
  await listener.call("joinRoom", { roomId: otherId });
  const directId = (await writer.call("openDirect", { username: "olga" })).room?.id ?? 0;
  const troll = await stage.client("olga-troll");
  await stage.enter(troll, "olga-room");
  await listener.call("block", { username: "olga-troll", blocked: true });
  await fill();
  const page = await open();
  const speech = await recordSpeech(page);
  await say(page, "mine");
  await delivered(page, "mine");
  await scrollBy(messageList(page), -600);
  await troll.send(roomId, "blocked");
  await writer.send(otherId, "talk elsewhere");
  const seq = (await writer.send(roomId, "soup")).message.seq;
  await writer.send(roomId, "in a closed thread", { threadRootSeq: seq });
  await writer.send(roomId, "@olga bread");
  await writer.send(otherId, "@olga tea");
  await writer.send(directId, "a minute?");
  await expect
    .poll(speech)
    .toEqual([
      "olga-pal: soup",
      "olga-pal: @olga bread",
      "olga-pal in #olga-other: @olga tea",
      "olga-pal: a minute?",
    ]);
  // Any other live region around a message or its pop-up would speak it again.
  await page.locator(".notice-link").waitFor();
  const live = page.locator("[role=log], [role=status], [aria-live]:not([aria-live=off])");
  expect(await live.locator(".message, .notice-link").count()).toBe(0);
});

test("P17: a spoken mention stays unread until the keyboard has led to it", async () => {
  const { writer, roomId, open, fill, unreadSeqs } = await pair("pia");
  await fill();
  const page = await open();
  await say(page, "mine");
  await delivered(page, "mine");
  await messageList(page).focus();
  await stepTo(page, "ArrowUp", 20);
  const speech = await recordSpeech(page);
  const seq = (await writer.send(roomId, "@pia look")).message.seq;
  await inTurns(Array.from({ length: 30 }), () => writer.send(roomId, "later"));
  await expect.poll(speech).toContain("pia-pal: @pia look");
  // The pop-up comes once the page has given up waiting for the mention to be shown.
  await page.locator(".notice-link").waitFor();
  expect(await unreadSeqs()).toEqual([seq]);
  await stepTo(page, "ArrowDown", seq);
  await row(page, /^unread, pia-pal: .*look$/)
    .and(page.locator(":focus"))
    .waitFor();
  await expect.poll(unreadSeqs).toEqual([]);
});

test("P17: each mention that ↓ leads to is read, also where “Jump to latest” floats", async () => {
  const { writer, roomId, open, fill, unreadSeqs } = await pair("paul");
  await fill();
  const page = await open();
  await say(page, "mine");
  await delivered(page, "mine");
  await messageList(page).focus();
  await stepTo(page, "ArrowUp", 20);
  const seqs: number[] = [];
  for (let count = 0; count < 8; count++) {
    // Code is as wide as the list, so its last line reaches the button.
    const body = `@paul\n\`\`\`\n${`${"wide ".repeat(40)}\n`.repeat(3)}\`\`\``;
    seqs.push((await writer.send(roomId, body)).message.seq);
  }
  await fill();
  for (const seq of seqs) {
    await stepTo(page, "ArrowDown", seq);
    await expect.poll(unreadSeqs).not.toContain(seq);
  }
});

test("going from a thread to its room by Ctrl+K leaves the focus in the field", async () => {
  const { writer, roomId, open } = await pair("quin");
  await writer.send(roomId, "a topic");
  const page = await open();
  await row(page, /a topic$/).waitFor();
  await messageList(page).focus();
  await stepTo(page, "ArrowUp", 1);
  await page.keyboard.press("t");
  await page.locator(".thread-panel [data-field]:focus").waitFor();
  await page.keyboard.press("Control+k");
  await page.getByRole("option", { name: "quin-room" }).waitFor();
  await page.keyboard.type("quin-room");
  await page.getByRole("option", { name: "quin-room", selected: true }).waitFor();
  await page.keyboard.press("Enter");
  await page.locator(".thread-panel").waitFor({ state: "detached" });
  await page.locator(".composer [data-field]:focus").waitFor();
});

test("the editor says when a format changes, but not when the cursor moves or on sending", async () => {
  const { page } = await stage.member("rita", { room: "rita-room" });
  await composer(page).and(page.locator(".ProseMirror")).click();
  const speech = await recordSpeech(page);
  await page.keyboard.press("Control+b");
  await page.keyboard.type("loud");
  await page.keyboard.press("Control+b");
  await page.keyboard.type(" soft");
  await page.keyboard.press("Home");
  await page.keyboard.press("End");
  await page.keyboard.press("Control+i");
  await page.keyboard.type("er");
  await page.keyboard.press("Enter");
  await delivered(page, "softer");
  await page.keyboard.type("- item");
  await expect.poll(speech).toEqual(["Bold on", "Bold off", "Italic on", "Bulleted list on"]);
  await page.getByRole("button", { name: "Formatting" }).click();
  await page.getByRole("button", { name: /^Bulleted list/ }).click();
  await expect.poll(speech).toContain("Bulleted list off");
});
