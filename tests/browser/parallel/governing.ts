// Who may what, by the buttons: two people, a room and an account, from the first invitation to their end.
import { RoomVisibility } from "@parley/client";
import type { Page } from "playwright-core";
import { describe, test } from "vitest";
import { until } from "../../harness/dev-cluster.ts";
import { CHROMIUM, hasNoViolations } from "../chromium.ts";
import { stage } from "../parallel.ts";
import { sdkPerson, sdkReturns } from "../sdk-person.ts";

const press = (page: Page, name: string) =>
  page.getByRole("dialog").getByRole("button", { name, exact: true }).click();
const openMembers = (page: Page) => page.getByRole("button", { name: /^👥|\d+ member/ }).click();
const account = (page: Page) => page.getByRole("button", { name: "Account", exact: true }).click();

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
      await pat.page.getByLabel("Invite by username").fill("qui");
      await pat.page.locator('datalist option[value="quill"]').waitFor({ state: "attached" });
      await pat.page.getByLabel("Invite by username").fill("quill");
      await press(pat.page, "Invite");
      await pat.page.getByText("quill is in.").waitFor();
      const role = pat.page.getByLabel("What quill is in this room");
      await role.selectOption("admin");
      await pat.page.getByText("@quill, admin").waitFor();
      await quill.page.getByRole("link", { name: "council" }).click();
      await openMembers(quill.page);
      await quill.page.getByText("Change the room").click();
      await quill.page.getByRole("dialog").getByLabel("Name", { exact: true }).fill("senate");
      await quill.page
        .getByRole("dialog")
        .getByLabel(/What is it about/)
        .fill("laws and roads");
      await hasNoViolations(quill.page);
      await press(quill.page, "Save");
      await quill.page.getByText("The room is changed.").waitFor();
      for (const { page } of [pat, quill]) {
        await page.locator("h1", { hasText: "senate" }).waitFor();
        await page.getByText("laws and roads").first().waitFor();
      }
      await quill.page
        .getByRole("dialog")
        .getByLabel(/What is it about/)
        .fill("");
      await press(quill.page, "Save");
      await pat.page.getByText("laws and roads").first().waitFor({ state: "detached" });
      await role.selectOption("member");
      await pat.page.getByText("@quill, admin").waitFor({ state: "detached" });
      await press(pat.page, "Ban");
      await pat.page.getByText("quill was banned.").waitFor();
      await quill.page.getByText("pat banned you from senate.").waitFor();
      await quill.page.getByRole("link", { name: "senate" }).waitFor({ state: "detached" });
      const banned = pat.page.getByRole("dialog").getByText("Banned", { exact: true });
      await banned.press("Enter");
      await pat.page.getByRole("button", { name: "Invite again" }).press("Enter");
      await quill.page.getByRole("link", { name: "senate" }).waitFor();
      await banned.waitFor({ state: "detached" });
      await press(pat.page, "Delete the room");
      await pat.page.getByRole("link", { name: "senate" }).waitFor({ state: "detached" });
      expect(pat.modals).toEqual([
        "Ban quill from this room until an admin invites them again?",
        "Delete #senate and everything in it, for everybody?",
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
      await owner.page.getByRole("link", { name: "crypt" }).click();
      const thyme = await stage.member("thyme", { node: 2 });
      await sage.call("inviteMember", { roomId, username: "thyme" });
      await thyme.page.getByRole("link", { name: "crypt" }).click();
      await thyme.page.getByText("What was said before you came in").waitFor();
      const { message } = await sage.send(roomId, "welcome, thyme", { replyToSeq: 60 });
      await thyme.page.getByText("welcome, thyme").waitFor();
      await sage.call("react", { roomId, seq: 60, emoji: "🎉", add: true });
      await thyme.page.getByText("Answers message 60").waitFor();
      await hasNoViolations(thyme.page);
      expect(await thyme.page.locator(".message").count()).toBe(1);
      await sage.send(roomId, "as I said, @thyme", { threadRootSeq: 5 });
      await thyme.page.getByRole("link", { name: "A thread that began before (1 new)" }).click();
      const thread = thyme.page.getByRole("complementary");
      await thread.getByText("as I said, @thyme").waitFor();
      await thread.getByText("What was said before you came in").waitFor();
      await hasNoViolations(thyme.page);
      await thread.getByRole("button", { name: "Close the thread" }).click();
      await thyme.page.reload();
      await thyme.page.getByText("welcome, thyme").waitFor();
      await thyme.page.getByText("What was said before you came in").waitFor();
      expect(message.seq).toBe(61);

      await openMembers(owner.page);
      await owner.page.getByText("Change the room").click();
      await owner.page.getByLabel("Whoever comes in sees what was said before").check();
      await press(owner.page, "Save");
      await owner.page.getByText("The room is changed.").waitFor();
      await thyme.page.getByText("before 59").waitFor();
      await thyme.page.getByText("What was said before you came in").waitFor({ state: "detached" });
      await owner.page.getByLabel("What thyme is in this room").selectOption("owner");
      await owner.page.getByRole("dialog").getByText("@thyme, owner").waitFor();
      // Then for everybody, which is asked first.
      await owner.page.getByLabel("Private: only invited people see it").uncheck();
      await press(owner.page, "Save");
      const finds = await sdkPerson(stage.cluster, "caraway");
      const open = () => finds.call("listRooms", { public: true, pattern: "crypt" });
      await until(async () => (await open()).rooms.length === 1, "everybody finds it");
      await finds.close();
      expect(owner.modals).toEqual(["Let everybody find #crypt and read it from its beginning?"]);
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
      await account(page);
      await page.getByLabel("Name that others see").fill("Rosa of the hill");
      await page.getByRole("button", { name: "Change" }).first().click();
      await page.getByText("The name is changed.").waitFor();
      const scheme = () => page.evaluate(() => getComputedStyle(document.body).colorScheme);
      await page.getByLabel("Colours").selectOption("dark");
      expect(await scheme()).toBe("dark");
      await page.reload();
      await account(page);
      expect(await scheme()).toBe("dark");
      await page.getByLabel("Colours").selectOption("as on this device");
      expect(await scheme()).toBe("light dark");
      await press(page, "End it");
      await page.getByText("It is ended.").waitFor();
      await until(() => elsewhere.account === undefined, "the other device to be signed out");
      await page.getByLabel("Password now").fill("a long password");
      await page.getByLabel("New password").fill("another long password");
      await page.getByRole("button", { name: "Change" }).nth(1).click();
      await page.getByText("The password is changed").waitFor();
      await page.getByText("Delete the account").click();
      const password = page.getByRole("dialog").getByLabel("Password", { exact: true });
      await password.fill("a wrong password");
      await press(page, "Delete my account");
      await page.getByRole("alert").waitFor();
      await password.fill("another long password");
      await press(page, "Delete my account");
      await page.getByLabel("Username").fill("rosa");
      await page.getByLabel("Password").fill("another long password");
      await page.getByRole("button", { name: "Sign in" }).click();
      await page.getByRole("alert").waitFor();
      // Signing out, too, leaves nothing of the chat in the browser.
      const kept = await page.evaluate(async () => ({
        databases: (await indexedDB.databases()).map(({ name }) => name),
        keys: Object.keys(localStorage).filter(
          (key) => key.includes("sign-in") || key.includes("draft"),
        ),
      }));
      expect(kept).toEqual({ databases: [], keys: [] });
      expect(rosa.modals).toEqual(Array(2).fill("Delete your account for good?"));
      expect(rosa.complaints).toEqual([]);
      await Promise.all([stage.dismiss(rosa), elsewhere.close()]);
    });
  },
);
