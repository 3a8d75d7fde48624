// Typing, presence and links work between people whose pages come from different nodes.
import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { until } from "../../harness/until.ts";
import { inTurns } from "../sdk-person.ts";
import { stageForFile } from "../stage.ts";
import { composer, say, textIn } from "../steps/composer.ts";
import { delivered, messageList } from "../steps/messages.ts";
import { openDirectory } from "../steps/search.ts";
import { openAccount, servingNode, signIn } from "../steps/shell.ts";
import { recordSpeech } from "../steps/speech.ts";

const stage = stageForFile({ nodes: 2 });

const line = (page: Page) => page.locator(".typing bdi");

const turnAway = (page: Page) => page.evaluate(() => dispatchEvent(new Event("blur")));

/** Records every text of the typing line, however brief. */
async function recordLine(page: Page): Promise<() => Promise<readonly string[]>> {
  await page.evaluate(() => {
    const said: string[] = [];
    Object.assign(window, { saidByLine: said });
    const shown = document.querySelector(".typing bdi");
    if (shown === null) throw new Error("there is no line");
    new MutationObserver(() => said.push(shown.textContent ?? "")).observe(shown, {
      characterData: true,
      childList: true,
      subtree: true,
    });
  });
  return () => page.evaluate(() => (window as unknown as { saidByLine: string[] }).saidByLine);
}

/** Keeps typing, because a signal may be lost. */
async function typeUntilShown(from: Page, to: Page, text: string): Promise<void> {
  for (;;) {
    await composer(from).pressSequentially("…");
    const isShown = await line(to)
      .filter({ hasText: text })
      .waitFor({ timeout: 3_500 })
      .then(
        () => true,
        () => false,
      );
    if (isShown) return;
  }
}

describe("people at different nodes", () => {
  test("a member at another node sees who types until the text is there, and nothing moves", async () => {
    const [uma, vic] = await Promise.all([
      stage.member("uma", { room: "workshop" }),
      stage.member("vic", { node: 2, room: "workshop" }),
    ]);
    // A signed-in page may connect to any node.
    while ((await servingNode(vic.page)) === (await servingNode(uma.page))) await vic.page.reload();
    const before = await composer(vic.page).boundingBox();
    const speech = await recordSpeech(vic.page);
    const ofUma = await recordLine(uma.page);
    await typeUntilShown(uma.page, vic.page, "uma is typing…");
    await expect.poll(speech).toContain("uma is typing…");
    expect(await composer(vic.page).boundingBox()).toEqual(before);
    await composer(uma.page).press("Enter");
    await line(vic.page).filter({ hasNotText: "typing" }).waitFor({ state: "attached" });
    await delivered(uma.page, "…");
    // Once more: shown, and not said again.
    await typeUntilShown(uma.page, vic.page, "uma is typing…");
    expect((await speech()).filter((said) => said.includes("typing"))).toHaveLength(1);
    // Without a text or another key it ends by itself.
    await line(vic.page).filter({ hasNotText: "typing" }).waitFor({ state: "attached" });
    expect(await ofUma()).toEqual([]);

    // Vic keeps it to himself: his keys show nowhere, his text does.
    await openAccount(vic.page);
    await vic.page.getByLabel("Show when I'm typing").uncheck();
    await vic.page.keyboard.press("Escape");
    await composer(vic.page).pressSequentially("unseen");
    await composer(vic.page).press("Enter");
    await uma.page.getByText("unseen", { exact: true }).waitFor();
    expect(await ofUma()).toEqual([]);
  });

  test("who comes and goes is seen beside their names, at whatever node they are", async () => {
    const [cleo, dan] = await Promise.all([stage.member("cleo"), stage.client("dan")]);
    const nav = cleo.page.getByRole("navigation");
    await openDirectory(cleo.page);
    await cleo.page.getByPlaceholder("Search by name").fill("dan");
    await cleo.page.getByRole("button", { name: "@dan, online" }).waitFor();
    await cleo.page.keyboard.press("Enter");
    await composer(cleo.page).waitFor();
    await nav.getByRole("link", { name: "dan online" }).waitFor();
    await cleo.page.locator(".topic", { hasText: "online" }).waitFor();
    await dan.close();
    await nav.locator('.presence[data-online="false"]').waitFor();
    await cleo.page.locator(".topic", { hasText: /^last seen \d/ }).waitFor();
    await stage.returningClient("dan");
    await nav.getByRole("link", { name: "dan online" }).waitFor();
  });

  test("a long history opens at its end; who writes further up is taken there; a link leads to one message, on any node", async () => {
    const client = await stage.client("ella");
    const roomId = await stage.enter(client, "archive");
    const earlier = Array.from({ length: 150 }, (_, at) => `message ${at + 1}`);
    await inTurns(earlier, (text) => client.send(roomId, text));
    const ella = await stage.browserOf(client, { room: "archive" });
    await ella.page.getByText("message 150", { exact: true }).waitFor();
    // Send the last few from the page.
    for (let at = 151; at <= 160; at += 1) await say(ella.page, `message ${at}`);
    await delivered(ella.page, "message 160");
    await ella.page.reload();
    await ella.page.getByText("message 160", { exact: true }).waitFor();
    const scroller = messageList(ella.page);
    // The newest message stays visible as the composer grows.
    const belowPx = () =>
      scroller.evaluate(({ scrollHeight, scrollTop, clientHeight }) =>
        Math.round(scrollHeight - scrollTop - clientHeight),
      );
    const before = await scroller.boundingBox();
    await composer(ella.page).fill("one\ntwo\nthree\nfour");
    expect((await scroller.boundingBox())?.height).toBeLessThan(before?.height ?? 0);
    await expect.poll(belowPx).toBe(0);
    await composer(ella.page).fill("");
    await until(async () => {
      await scroller.evaluate((element) => {
        element.scrollTop = 0;
      });
      return await ella.page.getByText("message 1", { exact: true }).isVisible();
    }, "the first message");
    // Sending while scrolled up jumps to the new message.
    await say(ella.page, "message 161");
    await delivered(ella.page, "message 161");
    await scroller.evaluate((element) => {
      element.scrollTop = 0;
    });
    await ella.page.getByRole("button", { name: "Jump to latest" }).click();
    await ella.page.getByText("message 160", { exact: true }).waitFor();
    // A permalink works on any node, even after signing in, and so does Back.
    const room = new URL(ella.page.url()).pathname;
    const target = ella.page.locator(".message.target", { hasText: "message 20" });
    await ella.page.goto(`${stage.originOf(1)}${room}/20`);
    await target.waitFor();
    await ella.page.goto(`${stage.originOf(2)}${room}/20`);
    await signIn(ella.page, "ella");
    await target.waitFor();
    await ella.page.goBack();
    await target.waitFor();
    expect(ella.page.url()).toBe(`${stage.originOf(1)}${room}/20`);
    await ella.page.goBack();
    await ella.page.getByText("message 161", { exact: true }).waitFor();
  });

  test("a link to a message shows that message only to those who may read it", async () => {
    const author = await stage.client("linker");
    const open = await stage.enter(author, "linked");
    const closed =
      (await author.call("createRoom", { name: "sealed", visibility: 2 })).room?.id ?? 0;
    await author.send(open, "for everybody");
    await author.send(closed, "for nobody else");
    await author.send(open, [closed, open].map((id) => `${stage.originOf(2)}/r/${id}/1`).join(" "));
    const [own, other] = [
      await stage.browserOf(author, { room: "linked" }),
      await stage.member("clicker", { room: "linked" }),
    ];
    const shownTo =
      ({ page }: typeof own) =>
      () =>
        page.locator(".linked-message").allTextContents();
    const [first, second] = ["for nobody else", "for everybody"].map((it) =>
      expect.stringContaining(it),
    );
    await expect.poll(shownTo(own)).toEqual([first, second]);
    await expect.poll(shownTo(other)).toEqual([second]);
  });

  test("a draft follows the account with its file, and two offline versions are both kept", {
    tags: "extra",
  }, async () => {
    const desk = await stage.member("nomad", { room: "caravan" });
    const phone = await stage.returns("nomad", { room: "caravan", node: 2 });
    const texts = () => Promise.all([desk, phone].map(({ page }) => textIn(composer(page))));
    await composer(desk.page).fill("Dear all,");
    await expect.poll(texts).toEqual(["Dear all,", "Dear all,"]);

    for (const [{ context, page }, line] of [
      [desk, "the plan"],
      [phone, "the date"],
    ] as const) {
      await context.setOffline(true);
      await composer(page).fill(`Dear all,\n${line}`);
    }
    await phone.page
      .getByText(/offline/i)
      .first()
      .waitFor();
    await desk.context.setOffline(false);
    await turnAway(desk.page);
    await phone.context.setOffline(false);
    const both = expect.stringMatching(/^Dear all,\nthe (plan\nthe date|date\nthe plan)$/);
    await expect.poll(texts).toEqual([both, both]);

    await composer(phone.page).press("Control+Home");
    await composer(desk.page).press("Control+End");
    await desk.page.keyboard.type("!");
    await turnAway(desk.page);
    await expect.poll(() => textIn(composer(phone.page))).toMatch(/!$/);
    await phone.page.keyboard.type("Hi. ");
    await expect.poll(() => textIn(composer(phone.page))).toMatch(/^Hi\. Dear/);

    const contract = {
      name: "contract.txt",
      mimeType: "text/plain",
      buffer: Buffer.from("Signed"),
    };
    await desk.page.locator(".composer input[type=file]").setInputFiles(contract);
    await phone.page.locator(".uploads", { hasText: "contract.txt" }).waitFor();

    await composer(phone.page).press("Enter");
    await delivered(desk.page, "the plan");
    await desk.page.getByRole("button", { name: "Save contract.txt" }).waitFor();
    await desk.page.locator(".uploads").waitFor({ state: "detached" });
    await expect.poll(texts).toEqual(["", ""]);
  });
});
