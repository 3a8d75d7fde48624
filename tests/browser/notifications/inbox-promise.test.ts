// P17 in real pages, in each language, while a node is down. The simulator has its checker.
import { TAGS } from "@parley/languages";
import { catalogueOf } from "@parley/languages/read";
import { expect, test } from "vitest";
import { hasNoViolations, TOUCH_PHONE } from "../chromium.ts";
import { createRooms, inTurns } from "../sdk-person.ts";
import { stageForFile } from "../stage.ts";

const stage = stageForFile({ nodes: 3 });

test.for(["keyboard", "touch"])(
  "P17 by %s: each mention is a row that opens itself",
  async (name) => {
    const isTouch = name === "touch";
    const own = await stage.client(name);
    const other = await stage.client(`${name}pal`);
    const [roomId = 0] = await createRooms(other, [`sales-${name}`]);
    await own.call("joinRoom", { roomId });
    await own.call("setNotifications", { keywords: ["outage"] });
    await other.send(roomId, `@${name} can you approve the Acme discount?`);
    await inTurns(Array.from({ length: 40 }), () => other.send(roomId, "chatter\n.\n."));
    await other.send(roomId, `@${name} please cancel the old contract`, { threadRootSeq: 2 });
    await other.send(roomId, "An outage in the shop", { threadRootSeq: 3 });
    await other.send(roomId, `@${name} Globex must be signed by 5 pm`);
    const device = isTouch ? TOUCH_PHONE : { viewport: { width: 1440, height: 900 } };
    const { page } = await stage.browserOf(own, { path: "/mentions", device });
    const row = (hasText: string, isUnread: boolean) =>
      page.locator(`.item[data-unread=${isUnread}]`, { hasText });
    const open = async (hasText: string) => {
      await (isTouch ? row(hasText, true).tap() : row(hasText, true).press("Enter"));
      await page.locator(".message.target", { hasText }).waitFor();
      await row(hasText, false).waitFor({ state: "attached" });
      await page.goBack();
    };
    const hasUnreadRows = async (count: number) => {
      await expect.poll(() => page.locator(".item[data-unread=true]").count()).toBe(count);
      await expect.poll(() => page.title()).toContain(`(${count})`);
    };
    stage.cluster.kill(3);
    await page.reload();
    await hasUnreadRows(4);
    await open("Globex");
    await hasUnreadRows(3);
    await own.call("markRead", { roomId, seq: 44 });
    await hasUnreadRows(2);
    for (const words of ["An outage", "old contract"]) await open(words);

    for (const language of TAGS) {
      const texts = catalogueOf(language);
      const use = (isUnread: boolean, label = "") => {
        const button = row("Acme", isUnread).getByRole("button", { name: label, exact: true });
        return isTouch ? button.tap() : button.press("Enter");
      };
      const done = page.getByText(texts["inbox.done"] ?? "");
      await own.call("setProfileDetails", { language });
      await page.reload();
      await done.waitFor();
      expect(await page.locator(".item").count()).toBe(4);
      await use(false, texts["inbox.unread"]);
      await row("Acme", true).waitFor();
      expect(await done.count()).toBe(0);
      if (language === "ar") await hasNoViolations(page, "the inbox in Arabic");
      await use(true, texts["inbox.read"]);
      await done.waitFor();
    }
  },
);
