import { LIMITS } from "@parley/protocol";
import type { Page } from "playwright-core";
import { describe, test } from "vitest";
import { until } from "../../../harness/until.ts";
import { CHROMIUM, hasNoViolations } from "../../chromium.ts";
import { stage } from "../../parallel.ts";
import { sdkReturns } from "../../sdk-person.ts";
import { composer, editor, say } from "../../steps/composer.ts";
import { actOn, delivered } from "../../steps/messages.ts";
import { openSignOut } from "../../steps/shell.ts";
import { choose } from "../../with-files.ts";

/** Database names and local storage values. */
const kept = (page: Page) =>
  page.evaluate(async () => {
    const databases = await indexedDB.databases();
    const names = databases.map(({ name = "" }) => name.replace(/:.*/, ""));
    return [...names, ...Object.values(localStorage)].join();
  });

describe.skipIf(CHROMIUM === undefined)(
  "signing out",
  { timeout: 300_000, concurrent: true },
  () => {
    test("shows what was written and not sent, drafts too, and then leaves nothing behind", async ({
      expect,
    }) => {
      const lasse = await stage.member("lasse", { room: "pantry" });
      const { page } = lasse;
      await say(page, "said");
      await delivered(page, "said");
      // A draft that fits a message soon reaches the account, and is then no loss.
      const draft = "half a thought".padEnd(LIMITS.bodyBytesMax / 2, "…");
      await composer(page).fill(draft);
      await until(async () => (await kept(page)).includes("parley-cache"), "a cache");
      await openSignOut(page);
      const dialog = page.getByRole("dialog");
      await expect.poll(() => dialog.getByLabel("Unsent messages").inputValue()).toBe(draft);
      await hasNoViolations(page);
      await dialog.getByRole("button", { name: "Discard and sign out" }).click();
      await page.getByLabel("Username").waitFor();
      await expect.poll(() => kept(page)).not.toMatch(/parley-|thought|lasse/);
      expect(lasse.modals).toEqual([]);
      expect(lasse.complaints).toEqual([]);
      await stage.dismiss(lasse);
    });

    test("warns of unsent files and unsaved edits", { tags: "slow" }, async ({ expect }) => {
      const odile = await stage.member("odile", { room: "larder door" });
      const { page } = odile;
      await say(page, "tpyo");
      await delivered(page, "tpyo");
      await choose(page, { name: "plan.txt", mimeType: "text/plain", buffer: Buffer.from("plan") });
      await expect.poll(() => kept(page)).toContain("plan.txt");
      await actOn(page.locator(".message", { hasText: "tpyo" }), "Edit");
      await editor(page).fill("typo");
      await openSignOut(page);
      await page.getByText("1 unsent file will be discarded: plan.txt").waitFor();
      expect(await page.getByLabel("Unsent messages").inputValue()).toBe("typo");
      await page.getByRole("button", { name: "Discard and sign out" }).click();
      await page.getByLabel("Username").waitFor();
      await stage.dismiss(odile);
    });

    test("elsewhere takes what was read from here as well; what was not sent stays", {
      tags: "slow",
    }, async ({ expect }) => {
      const mara = await stage.member("mara", { room: "pantry" });
      const { page } = mara;
      await say(page, "a secret");
      await delivered(page, "a secret");
      await composer(page).fill("half a thought");
      await until(async () => (await kept(page)).includes("parley-cache"), "a cache");
      const elsewhere = await sdkReturns(stage.cluster, "mara");
      const { sessions } = await elsewhere.call("listSessions", {});
      const here = sessions.find(({ current }) => !current);
      await elsewhere.call("revokeSession", { sessionId: here?.id ?? 0 });
      await elsewhere.close();
      await page.getByText("You were signed out. Unsent messages are saved.").waitFor();
      await expect.poll(() => kept(page)).not.toContain("parley-cache");
      expect(await kept(page)).toContain("half a thought");
      expect(mara.complaints).toEqual([]);
      await stage.dismiss(mara);
    });
  },
);
