import { RoomVisibility } from "@parley/client";
import type { Page } from "playwright-core";
import { describe, test } from "vitest";
import { until } from "../../../harness/until.ts";
import { CHROMIUM, hasNoViolations } from "../../chromium.ts";
import { stage } from "../../parallel.ts";
import { sdkPerson, sdkReturns } from "../../sdk-person.ts";
import {
  actOnMember,
  chooseOption,
  confirming,
  openAccount,
  openMembers,
  openRoomSettings,
  openTab,
  signIn,
} from "../../steps/shell.ts";

const press = (page: Page, name: string) =>
  page.getByRole("dialog").getByRole("button", { name, exact: true }).click();

describe.skipIf(CHROMIUM === undefined)(
  "looking after a room and an account",
  { timeout: 300_000, concurrent: true },
  () => {
    test("invited by name, made an admin, renaming the room, a member again, banned, invited again; and the room is deleted", async ({
      expect,
    }) => {
      const pat = await stage.member("pat", { room: "council" });
      const quill = await stage.member("quill", { node: 2 });
      await openMembers(pat.page);
      await pat.page.getByLabel("Add people by name").fill("qui");
      await pat.page.getByRole("option", { name: "quill" }).click();
      await pat.page.getByText("quill was added.").waitFor();
      await actOnMember(pat.page, "quill", "Make admin");
      await pat.page.getByText("@quill, admin").waitFor();
      await quill.page.getByRole("navigation").getByRole("link", { name: "council" }).click();
      await openRoomSettings(quill.page);
      await quill.page.getByRole("dialog").getByLabel("Name", { exact: true }).fill("senate");
      await quill.page.getByRole("dialog").getByLabel("Topic").fill("laws and roads");
      await hasNoViolations(quill.page);
      await press(quill.page, "Save");
      await quill.page.getByText("Room updated.").waitFor();
      for (const { page } of [pat, quill]) {
        await page.locator(".room-page h1", { hasText: "senate" }).waitFor();
        await page.getByText("laws and roads").first().waitFor();
      }
      await quill.page.getByRole("dialog").getByLabel("Topic").fill("");
      await press(quill.page, "Save");
      await pat.page.getByText("laws and roads").first().waitFor({ state: "detached" });
      await actOnMember(pat.page, "quill", "Make member");
      await pat.page.getByText("@quill, admin").waitFor({ state: "detached" });
      const ban = await confirming(pat.page, () => actOnMember(pat.page, "quill", "Ban"));
      await pat.page.getByText("quill was banned.").waitFor();
      await quill.page.getByText("pat banned you from senate.").waitFor();
      await quill.page
        .getByRole("navigation")
        .getByRole("link", { name: "senate" })
        .waitFor({ state: "detached" });
      const banned = pat.page.getByRole("dialog").getByText("Banned", { exact: true });
      await banned.waitFor();
      await pat.page.getByRole("button", { name: "Invite again" }).press("Enter");
      await quill.page.getByRole("navigation").getByRole("link", { name: "senate" }).waitFor();
      await banned.waitFor({ state: "detached" });
      await openTab(pat.page, "Settings");
      const deletion = await confirming(pat.page, () => press(pat.page, "Delete room"));
      await pat.page
        .getByRole("navigation")
        .getByRole("link", { name: "senate" })
        .waitFor({ state: "detached" });
      expect([ban, deletion]).toEqual([
        "Ban quill from this room? They can't rejoin until an admin invites them.",
        "Delete #senate? All its messages will be deleted for everyone.",
      ]);
      expect([...pat.complaints, ...quill.complaints]).toEqual([]);
      await stage.dismiss(pat, quill);
    });

    test("who comes into a private room sees what is said from then on, until its owner opens the rest", {
      tags: "slow",
    }, async ({ expect }) => {
      const sage = await sdkPerson(stage.cluster, "sage");
      const { room } = await sage.call("createRoom", {
        name: "crypt",
        visibility: RoomVisibility.ROOM_VISIBILITY_PRIVATE,
      });
      const roomId = room?.id ?? 0;
      for (let line = 1; line <= 60; line += 1) await sage.send(roomId, `before ${line}`);
      const owner = await stage.browserOf(sage);
      await owner.page.getByRole("navigation").getByRole("link", { name: "crypt" }).click();
      const thyme = await stage.member("thyme", { node: 2 });
      await sage.call("inviteMember", { roomId, username: "thyme" });
      await thyme.page.getByRole("navigation").getByRole("link", { name: "crypt" }).click();
      await thyme.page.getByText("Messages from before you joined").waitFor();
      const { message } = await sage.send(roomId, "welcome, thyme", { replyToSeq: 60 });
      await thyme.page.getByText("welcome, thyme").waitFor();
      await sage.call("react", { roomId, seq: 60, emoji: "🎉", add: true });
      await thyme.page.getByText("Reply to message 60").waitFor();
      await hasNoViolations(thyme.page);
      expect(await thyme.page.locator(".message").count()).toBe(1);
      await sage.send(roomId, "as I said, @thyme", { threadRootSeq: 5 });
      await thyme.page.getByRole("link", { name: "Earlier thread (1 new)" }).click();
      const thread = thyme.page.getByRole("complementary");
      await thread.getByText("as I said, @thyme").waitFor();
      await thread.getByText("Messages from before you joined").waitFor();
      await hasNoViolations(thyme.page);
      await thread.getByRole("button", { name: "Close thread" }).click();
      await thyme.page.reload();
      await thyme.page.getByText("welcome, thyme").waitFor();
      await thyme.page.getByText("Messages from before you joined").waitFor();
      expect(message.seq).toBe(61);

      await openRoomSettings(owner.page);
      const history = owner.page.getByLabel("Let all members read the full history");
      // A switch never shows what is not stored.
      await history.click();
      await owner.page.getByRole("alertdialog").getByText("Cancel").click();
      expect(await history.isChecked()).toBe(false);
      await confirming(owner.page, () => history.click());
      await owner.page.getByText("Room updated.").waitFor();
      await thyme.page.getByText("before 59").waitFor();
      await thyme.page.getByText("Messages from before you joined").waitFor({ state: "detached" });
      await openTab(owner.page, "Members");
      await confirming(owner.page, () => actOnMember(owner.page, "thyme", "Make owner"));
      await owner.page.getByRole("dialog").getByText("@thyme, owner").waitFor();
      // Making it public asks first.
      await openTab(owner.page, "Settings");
      const isPrivate = owner.page.getByLabel("Private (invite only)");
      const question = await confirming(owner.page, () => isPrivate.click());
      const finds = await sdkPerson(stage.cluster, "caraway");
      const open = () => finds.call("listRooms", { public: true, pattern: "crypt" });
      await until(async () => (await open()).rooms.length === 1, "everybody finds it");
      await finds.close();
      expect(question).toBe("Make #crypt public? Anyone will be able to read its full history.");
      expect([...owner.complaints, ...thyme.complaints]).toEqual([]);
      await sage.close();
      await stage.dismiss(owner, thyme);
    });

    test("another name; a sign-in elsewhere is ended, another password; the account is deleted, and admits nobody", {
      tags: "slow",
    }, async ({ expect }) => {
      const rosa = await stage.member("rosa");
      const elsewhere = await sdkReturns(stage.cluster, "rosa");
      const { page } = rosa;
      await openAccount(page);
      await page.getByLabel("Display name").fill("Rosa of the hill");
      await page.getByRole("button", { name: "Save" }).click();
      await page.getByText("Name updated.").waitFor();
      const scheme = () => page.evaluate(() => getComputedStyle(document.body).colorScheme);
      await chooseOption(page.getByLabel("Theme"), "Dark");
      expect(await scheme()).toBe("dark");
      await page.reload();
      await openAccount(page);
      expect(await scheme()).toBe("dark");
      await chooseOption(page.getByLabel("Theme"), "System");
      expect(await scheme()).toBe("light dark");
      await openTab(page, "Security");
      await confirming(page, () => press(page, "End session"));
      await page.getByText("Session ended.").waitFor();
      await until(() => elsewhere.account === undefined, "the other device to be signed out");
      await page.getByLabel("Current password").fill("a long password");
      await page.getByLabel("New password").fill("another long password");
      await page.getByRole("button", { name: "Change" }).click();
      await page.getByText("Password changed").waitFor();
      const password = page.getByRole("dialog").getByLabel("Password", { exact: true });
      const deleteAccount = () => confirming(page, () => press(page, "Delete my account"));
      await password.fill("a wrong password");
      expect(await deleteAccount()).toBe("Permanently delete your account?");
      await page.getByRole("alert").waitFor();
      await password.fill("another long password");
      expect(await deleteAccount()).toBe("Permanently delete your account?");
      await signIn(page, "rosa", "another long password");
      await page.getByRole("alert").waitFor();
      // Signing out, too, leaves nothing of the chat in the browser.
      const kept = await page.evaluate(async () => ({
        databases: (await indexedDB.databases()).map(({ name }) => name),
        keys: Object.keys(localStorage).filter((key) => /sign-in|draft|names/.test(key)),
      }));
      expect(kept).toEqual({ databases: [], keys: [] });
      expect(rosa.complaints).toEqual([]);
      await Promise.all([stage.dismiss(rosa), elsewhere.close()]);
    });
  },
);
