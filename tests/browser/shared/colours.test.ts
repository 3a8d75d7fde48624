// Runs axe on every view, in both themes and on a phone.
import { invitePath, newSecret, type ParleyClient, passwordPath } from "@parley/client";
import { uploadFile } from "@parley/client/files";
import type { Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasNoViolations, isReadable, PHONE, VIEWPORT } from "../chromium.ts";
import { createRooms, OWNER, sdkPerson, sdkReturns } from "../sdk-person.ts";
import { stageForFile } from "../stage.ts";
import { composer, editor } from "../steps/composer.ts";
import { actOn } from "../steps/messages.ts";
import { openDirectory } from "../steps/search.ts";
import {
  confirming,
  fromRoomMenu,
  openAccount,
  openCluster,
  openMembers,
  openRoomSettings,
  openShortcuts,
  openSignOut,
  openTab,
  signIn,
} from "../steps/shell.ts";

const stage = stageForFile();

const PNG = Buffer.from(
  "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==",
  "base64",
);
const FORMATTED =
  "A **bold** word, [a link](https://example.org), `code`, ~~gone~~.\n\n> quoted\n\n- one\n- two\n\n| a | b |\n| - | - |\n| 1 | 2 |";
const CODE = "```ts\nconst a: number = 1; // why\n```\n\n```diff\n- old\n+ new\n```";

/** SDK clients that fill the rooms. */
let people: {
  readonly owner: ParleyClient;
  readonly otto: ParleyClient;
  readonly rolf: ParleyClient;
};
let gallery: number;
let gable: number;

/** Creates every kind of message, some unread. */
async function fillRooms(): Promise<void> {
  const { owner, otto, rolf } = people;
  [gallery = 0, gable = 0] = await createRooms(owner, ["gallery", "gable"]);
  for (const client of [otto, rolf]) {
    for (const roomId of [gallery, gable]) await client.call("joinRoom", { roomId });
  }
  const { message: root } = await owner.send(gallery, FORMATTED);
  const { message: code } = await owner.send(gallery, CODE);
  const { message: wrong } = await owner.send(gallery, "wrong");
  const { message: gone } = await owner.send(gallery, "gone");
  await owner.call("edit", { roomId: gallery, seq: wrong.seq, body: "right", expectedVersion: 0 });
  await owner.call("delete", { roomId: gallery, seqs: [gone.seq] });
  await owner.call("pin", { roomId: gallery, seq: code.seq, pinned: true });
  await owner.call("markRead", { roomId: gallery, seq: gone.seq });
  await owner.call("block", { username: "rolf", blocked: true });
  await owner.call("setRoomPreference", { roomId: gable, starred: true, muted: true });
  await rolf.send(gallery, "from somebody who is blocked");
  await otto.send(gallery, "an answer", { replyToSeq: root.seq });
  await otto.send(gallery, "in the thread", { threadRootSeq: root.seq });
  await otto.send(gallery, "and *once* more", { threadRootSeq: root.seq });
  for (const [client, emoji] of [
    [otto, "🎉"],
    [owner, "🎉"],
    [otto, "👀"],
  ] as const)
    await client.call("react", { roomId: gallery, seq: root.seq, emoji, add: true });
  const files = [
    await uploadFile(otto, { clientFileId: "1", name: "dot.png", bytes: PNG }),
    await uploadFile(otto, { clientFileId: "2", name: "notes.txt", bytes: Buffer.from("notes") }),
  ];
  await otto.send(gallery, "files", { files });
  await otto.send(gallery, "@owner, look: https://example.org and `this`");
  const { message: here } = await otto.send(gable, "@owner, here too");
  await owner.call("pin", { roomId: gable, seq: here.seq, pinned: true });
  const { room: direct } = await otto.call("openDirect", { username: "owner" });
  await otto.send(direct?.id ?? 0, "only for you");
}

async function paste(field: Locator, text: string): Promise<void> {
  await field.evaluate((element, pasted) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", pasted);
    const init = { bubbles: true, cancelable: true, clipboardData };
    element.dispatchEvent(new ClipboardEvent("paste", init));
  }, text);
}

function row(page: Page, text: string): Locator {
  return page.locator(".room-page .message", { hasText: text });
}

describe("colours", () => {
  beforeAll(async () => {
    const owner = await sdkReturns(stage.cluster, OWNER);
    const [otto, rolf] = await Promise.all([
      sdkPerson(stage.cluster, "otto"),
      sdkPerson(stage.cluster, "rolf"),
    ]);
    people = { owner, otto, rolf };
    await fillRooms();
  });

  afterAll(async () => {
    await Promise.all(Object.values(people ?? {}).map((client) => client.close()));
  });

  test("who is not in yet: signing in, making an account, a password link, and the welcome", async () => {
    const nora = await stage.arrive("nora");
    const { page } = nora;
    await isReadable(page, "signing in");
    await signIn(page, OWNER, "a wrong password");
    await page.getByRole("alert").waitFor();
    await isReadable(page, "a refused sign-in");
    await page.getByRole("button", { name: "Create an account" }).click();
    await isReadable(page, "a new account");
    await page.reload();
    await nora.signUp();
    await openRoomSettings(page);
    await confirming(page, () => page.getByRole("button", { name: "Leave room" }).click());
    await page.getByRole("button", { name: "Open #general" }).waitFor();
    await page.getByRole("heading", { name: "Welcome" }).waitFor();
    await isReadable(page, "the welcome");
    await page.setViewportSize(PHONE);
    await isReadable(page, "the welcome on a phone");
    const tab = await nora.tab(`${stage.originOf(1)}${passwordPath(newSecret())}`);
    await tab.getByLabel("New password").fill("another long password");
    await tab.getByRole("button", { name: "Set password" }).click();
    await tab.getByRole("alert").waitFor();
    await isReadable(tab, "a password link that does not count");
  });

  test("a room with every sort of message, what is done with them, and a thread; at a desk and on a phone", async () => {
    const owner = await stage.returns(OWNER);
    const { page } = owner;
    await page.getByRole("link", { name: /^gallery/ }).waitFor();
    await isReadable(page, "the welcome with rooms");
    await page.getByRole("link", { name: /^gallery/ }).click();
    await row(page, "look: ").waitFor();
    await page.locator(".unread-line").waitFor();
    await page.getByRole("img", { name: "dot.png" }).waitFor();
    await page.locator(".hljs-addition").waitFor();
    await isReadable(page, "a room");
    await row(page, "an answer").hover();
    await isReadable(page, "what can be done with a message");
    await row(page, "an answer").locator("a.time").click();
    await page.locator(".message.target").waitFor();
    await isReadable(page, "the message of the address");
    await actOn(row(page, "an answer"), "Quote");
    await page.getByText("Replying to otto").waitFor();
    await composer(page).pressSequentially("@o");
    await page.getByRole("option", { name: "otto" }).waitFor();
    await isReadable(page, "an answer, and names for it");
    await composer(page).fill("");
    await actOn(row(page, "right"), "Edit");
    await editor(page).waitFor();
    await isReadable(page, "a message that is edited");
    await editor(page).press("Escape");
    await page
      .locator('.room-page input[type="file"]')
      .setInputFiles([{ name: "chosen.txt", mimeType: "text/plain", buffer: Buffer.from("text") }]);
    await page.getByRole("button", { name: "Remove chosen.txt" }).waitFor();
    await composer(page).fill("far too long ".repeat(2_000));
    await page.getByText(/of 16,384 bytes/).waitFor();
    await isReadable(page, "a chosen file, and too long a text");
    await composer(page).fill("");
    await page.getByRole("button", { name: "Remove chosen.txt" }).click();
    await paste(composer(page), "far too long to be shortened in the field ".repeat(2_000));
    await page.getByRole("button", { name: "Discard" }).waitFor();
    await isReadable(page, "a text that is kept beside the field");
    await page.setViewportSize(PHONE);
    await isReadable(page, "a text that is kept beside the field, on a phone");
    await page.setViewportSize(VIEWPORT);
    await page.getByRole("button", { name: "Discard" }).click();
    const typing = setInterval(() => people.otto.typing(gallery), 1_000);
    try {
      await page.locator(".typing bdi", { hasText: "otto is typing" }).waitFor();
      await isReadable(page, "somebody is typing");
    } finally {
      clearInterval(typing);
    }
    await actOn(row(page, "right"), "Select");
    await page.getByRole("toolbar", { name: "Selected messages" }).waitFor();
    await isReadable(page, "messages that are chosen");
    await page.getByRole("button", { name: "Done" }).click();
    await page.getByRole("link", { name: /2 replies.*2 for you/ }).click();
    const panel = page.getByRole("complementary");
    await panel.getByText("in the thread").waitFor();
    await isReadable(page, "a thread");
    await page.setViewportSize(PHONE);
    await isReadable(page, "a thread on a phone");
    await panel.getByRole("button", { name: "Close thread" }).click();
    await composer(page).waitFor();
    await isReadable(page, "a room on a phone");
    await page.getByRole("button", { name: "Back", exact: true }).click();
    await page.getByRole("link", { name: "Home" }).click();
    await page.getByRole("link", { name: /^gallery/ }).waitFor();
    await isReadable(page, "the rooms on a phone");
    await page.goto(`${stage.originOf(1)}/r/9999`);
    await page.getByText("You're not in that room.").waitFor();
    await isReadable(page, "the rooms on a phone, and why they are shown");
    expect(owner.modals).toEqual([]);
  });

  test("every dialog", { tags: "extra" }, async () => {
    const secret = newSecret();
    const { otto } = people;
    const [ottoman = 0] = await createRooms(otto, ["ottoman"]);
    await otto.call("createInvite", { roomId: ottoman, secret, ttlMs: 0 });
    // Another test needs the gallery to stay unread.
    const owner = await stage.returns(OWNER, { path: `/r/${gable}` });
    const { page } = owner;
    await row(page, "here too").waitFor();
    const nav = page.getByRole("navigation");
    const dialog = page.getByRole("dialog");
    const titles = new Set<string | null>();
    const look = async (what: string) => {
      titles.add(
        (await dialog.getAttribute("aria-label")) ??
          (await dialog.getByRole("heading").first().textContent()),
      );
      await isReadable(page, what);
      await page.setViewportSize(PHONE);
      await hasNoViolations(page, `${what} on a phone`);
      await page.setViewportSize(VIEWPORT);
      // In a search field with text, Escape would only clear it.
      await page.keyboard.press("Escape");
      await dialog.waitFor({ state: "detached" });
    };
    const open = (name: string, exact = true) => nav.getByRole("button", { name, exact }).click();

    await open("Search", false);
    await dialog.getByRole("option").first().waitFor();
    await look("the switcher");
    await page.keyboard.press("Control+Shift+F");
    await dialog.getByRole("combobox").waitFor();
    await isReadable(page, "what a search can be");
    await dialog.getByRole("combobox").fill("look");
    await dialog.getByRole("option").first().waitFor();
    await look("what is found");
    await open("New room", false);
    await dialog.getByLabel("Name", { exact: true }).fill("Gallery");
    await dialog.getByRole("button", { name: "Create room" }).click();
    await dialog.getByRole("alert").waitFor();
    await look("a new room that is refused");
    await openDirectory(page);
    await dialog.getByPlaceholder("Search by name").fill("otto");
    await dialog.getByText("ottoman").waitFor();
    await dialog.getByText("@otto").waitFor();
    await look("the directory");
    await openCluster(page);
    await dialog.getByRole("cell", { name: "leader" }).waitFor();
    await look("the cluster");
    await openAccount(page);
    await dialog.getByRole("button", { name: "Unblock" }).waitFor();
    await isReadable(page, "general settings");
    await openTab(page, "Security");
    await isReadable(page, "security settings");
    await look("the account");
    await openSignOut(page);
    await look("signing out");
    await fromRoomMenu(page, "Pins");
    await dialog.getByRole("listitem").waitFor();
    await look("the pins");
    await openMembers(page, 3);
    await dialog.getByText("@otto").waitFor();
    await dialog.getByText("Invite links").click();
    await dialog.getByRole("button", { name: "Create link" }).click();
    await dialog.getByLabel("Invite link", { exact: true }).waitFor();
    await look("the members");
    await openShortcuts(page);
    await look("the keys");
    await page.getByRole("button", { name: "Emoji", exact: true }).click();
    await dialog.getByRole("gridcell").first().waitFor();
    await look("the emoji");
    await page.goto(`${stage.originOf(1)}${invitePath(secret)}`);
    await dialog.getByRole("button", { name: "Join" }).waitFor();
    await look("an invite");
    expect(titles.size).toBe(12);
    expect(owner.modals).toEqual([]);
  });
});
