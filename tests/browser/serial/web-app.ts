import { ServerFrame } from "@parley/protocol";
import type { Page } from "playwright-core";
import { describe, test } from "vitest";
import { sameStateEverywhere } from "../../harness/oracle.ts";
import { until } from "../../harness/until.ts";
import { CHROMIUM, hasNoViolations, Person } from "../chromium.ts";
import { OWNER, sdkPerson } from "../sdk-person.ts";
import { composer, editor, say, textIn } from "../steps/composer.ts";
import { bodies, delivered } from "../steps/messages.ts";
import {
  chooseOption,
  openCluster,
  openConsole,
  openFirstRoom,
  servingNode,
} from "../steps/shell.ts";
import { fromRowMenu, fromSidebarMenu } from "../steps/sidebar.ts";
import { chooseLarge, saved, sendFiles } from "../with-files.ts";
import { stage } from "./stage.ts";

describe.skipIf(CHROMIUM === undefined)(
  "the web app",
  { timeout: 300_000, concurrent: false },
  () => {
    test("from the link to the first message: two fields, three clicks; axe finds nothing", async ({
      expect,
    }) => {
      const ada = await Person.arrive(stage.browser, "ada", "about:blank");
      const counted = await ada.countClicks();
      await ada.page.goto(stage.originOf(1));
      await hasNoViolations(ada.page);
      await ada.signUp();
      await openFirstRoom(ada.page);
      await say(ada.page, "Hello, **world**");
      await delivered(ada.page, "Hello, world");
      // The click that opens #general is spared if another test has left messages in a room.
      const isFirst = (await ada.page.locator(".message[data-seq]").count()) === 1;
      expect(counted.clicks).toBe(isFirst ? 3 : 2);
      await expect.poll(() => ada.page.locator(".message strong").textContent()).toBe("world");
      await hasNoViolations(ada.page);
      await openCluster(ada.page);
      await ada.page.getByRole("dialog").waitFor();
      await hasNoViolations(ada.page);
      expect(ada.complaints).toEqual([]);
      await stage.dismiss(ada);
    });

    test("the owner closes the door: the page says so instead of showing a form that fails", {
      tags: "slow",
    }, async ({ expect }) => {
      const owner = await stage.returns(OWNER);
      const settings = async (choice: string) => {
        await openConsole(owner.page, "Sign-in");
        await chooseOption(owner.page.getByLabel("Who can sign up"), choice);
        if (choice === "Anyone")
          await owner.page.getByRole("button", { name: "Open sign-ups" }).click();
        const toast = owner.page.getByText("Sign-up setting saved.");
        await toast.waitFor();
        await toast.waitFor({ state: "detached" });
        await owner.page.keyboard.press("Escape");
      };
      await settings("No one");
      const late = await stage.arrive("late", 2);
      await late.page.getByText("Sign-ups are closed.").waitFor();
      expect(await late.page.getByRole("button", { name: "Create an account" }).count()).toBe(0);
      await settings("Anyone");
      await late.page.reload();
      await late.signUp();
      expect([...owner.complaints, ...late.complaints]).toEqual([]);
      await stage.dismiss(owner, late);
    });

    test("P7: the node that serves the page dies while somebody types: not a letter lost, nothing in the way", async ({
      expect,
    }) => {
      const [bea, carl] = await Promise.all([
        stage.member("bea", { node: 2, room: "harbour", hasWorker: true }),
        stage.member("carl", { node: 3, room: "harbour" }),
      ]);
      await say(bea.page, "before");
      await carl.page.getByText("before", { exact: true }).waitFor();
      // The worker can't be installed once its node is dead.
      await bea.page.evaluate(() => navigator.serviceWorker.ready.then(() => {}));
      const serving = await servingNode(bea.page);
      expect(serving).toBeGreaterThan(0);
      const text = "typed while the server dies, letter by letter, and then sent";
      const half = Math.floor(text.length / 2);
      await composer(bea.page).pressSequentially(text.slice(0, half));
      stage.cluster.kill(serving);
      await composer(bea.page).pressSequentially(text.slice(half));
      expect(await textIn(composer(bea.page))).toBe(text);
      await composer(bea.page).press("Enter");
      await delivered(bea.page, text);
      await carl.page.getByText(text, { exact: true }).waitFor();
      expect(bea.modals).toEqual([]);
      expect(await bea.page.locator(".message.unsent").count()).toBe(0);
      // The node that served the page is dead: a reload still shows it, and goes on with another.
      await bea.page.reload();
      await bea.page.getByText(text, { exact: true }).waitFor();
      await say(bea.page, "after the reload");
      await delivered(bea.page, "after the reload");
      await carl.page.getByText("after the reload", { exact: true }).waitFor();
      expect((await bodies(carl.page)).map((body) => body.trim())).toEqual([
        "before",
        text,
        "after the reload",
      ]);
      expect([...bea.complaints, ...carl.complaints]).toEqual([]);
      await stage.cluster.restart(serving);
      await stage.dismiss(bea, carl);
    });

    test("a page that moves does not ask about its push again, and has help from its new node", {
      tags: "slow",
    }, async ({ expect, onTestFinished }) => {
      await stage.cluster.heal();
      const { page, context } = await stage.member("idris", { room: "pier", hasWorker: true });
      onTestFinished(() => context.close());
      const answered: (string | undefined)[] = [];
      page.on("websocket", (socket) =>
        socket.on("framereceived", ({ payload }) => {
          const { replies } = ServerFrame.decode(Buffer.from(payload));
          answered.push(...replies.map(({ result }) => result?.$case));
        }),
      );
      await page.reload();
      await expect.poll(() => answered).toContain("getPush");
      const write = (text: string) => say(page, text).then(() => delivered(page, text));
      await write("before");
      const serving = await servingNode(page);
      stage.cluster.kill(serving);
      onTestFinished(() => stage.cluster.heal());
      answered.length = 0;
      await write("after");
      const opened = context.waitForEvent("page");
      await fromSidebarMenu(page, "Help");
      await (await opened).getByRole("heading", { name: "The Parley manual" }).waitFor();
      expect(answered).not.toContain("getPush");
    });

    test("P7: the node that serves the page is stopped instead: its silence is noticed, and what was typed meanwhile is sent elsewhere", {
      tags: "slow",
    }, async ({ expect }) => {
      // It may have been killed just now.
      const isReady = async () =>
        (await fetch(`${stage.originOf(2)}/readyz`).catch(() => undefined))?.status === 200;
      await until(isReady, "node 2 to be ready");
      const [amy, ben] = await Promise.all([
        stage.member("amy", { node: 2, room: "silence" }),
        sdkPerson(stage.cluster, "ben"),
      ]);
      const roomId = await stage.enter(ben, "silence");
      await say(amy.page, "before");
      await delivered(amy.page, "before");
      const serving = await servingNode(amy.page);
      const text = "typed while the server hangs, letter by letter";
      await composer(amy.page).pressSequentially(text.slice(0, 20));
      stage.cluster.signal(serving, "SIGSTOP");
      try {
        await composer(amy.page).pressSequentially(text.slice(20));
        expect(await textIn(composer(amy.page))).toBe(text);
        await composer(amy.page).press("Enter");
        await delivered(amy.page, text);
        expect(await servingNode(amy.page)).not.toBe(serving);
      } finally {
        stage.cluster.signal(serving, "SIGCONT");
      }
      expect(amy.modals).toEqual([]);
      // His node may be the one that was stopped, and hear of it a moment later.
      const read = async () =>
        (await ben.call("history", { roomId })).messages.map(({ body }) => body);
      await expect.poll(read).toEqual(["before", text]);
      expect(amy.complaints).toEqual([]);
      await Promise.all([stage.dismiss(amy), ben.close()]);
    });

    test("P2, P3, P6: without a majority two tabs go on writing; when it is back, everything is there, in order, once", {
      tags: "slow",
    }, async ({ expect }) => {
      const dora = await stage.member("dora", { room: "waiting room" });
      const one = dora.page;
      const two = await dora.tab(one.url());
      await composer(two).waitFor();
      await say(one, "zero");
      await delivered(one, "zero");
      await sameStateEverywhere(stage.cluster);
      stage.cluster.kill(2);
      stage.cluster.kill(3);
      await one.locator('.pill:not([data-kind="online"])').waitFor();
      // An edit can't wait in the outbox. It fails quickly and keeps its text.
      await composer(one).press("ArrowUp");
      const change = editor(one);
      await change.fill("nought");
      await change.press("Enter");
      await one.getByText("too many servers are down").waitFor({ timeout: 10_000 });
      expect(await textIn(change)).toBe("nought");
      await change.press("Escape");
      await fromRowMenu(two, "waiting room", "Add to starred");
      const refusal = two.getByRole("navigation").getByRole("alert");
      await refusal.getByText("too many servers are down").waitFor({ timeout: 10_000 });
      expect(await two.getByRole("heading", { name: "Starred" }).count()).toBe(0);
      await refusal.getByRole("button", { name: "OK" }).click();
      for (let at = 1; at <= 10; at += 1) {
        await say(one, `one ${at}`);
        await say(two, `two ${at}`);
      }
      // Both tabs show all that waits; the page stays as it is over a reload.
      await until(async () => (await one.locator(".message.unsent").count()) === 20, "20 in one");
      await until(async () => (await two.locator(".message.unsent").count()) === 20, "20 in two");
      await two.reload();
      await until(async () => (await two.locator(".message.unsent").count()) === 20, "20 again");
      for (const page of [one, two]) {
        await page
          .getByText(/^Servers unreachable since \d.* 20 messages will be sent later\.$/)
          .waitFor();
      }
      await Promise.all([stage.cluster.restart(2), stage.cluster.restart(3)]);
      await until(async () => (await one.locator(".message.unsent").count()) === 0, "all sent");
      const expected = ["zero"];
      for (let at = 1; at <= 10; at += 1) expected.push(`one ${at}`, `two ${at}`);
      const shown = async (page: Page) => (await bodies(page)).map((body) => body.trim());
      await until(async () => (await shown(two)).length === expected.length, "all in two");
      await expect.poll(() => shown(one)).toEqual(expected);
      await expect.poll(() => shown(two)).toEqual(expected);
      expect(dora.modals).toEqual([]);
      expect(dora.complaints).toEqual([]);
      await stage.dismiss(dora);
    });

    test("P2, P6: every server dies; what is written stays, and is there once when they are back, but for what was taken back", {
      tags: "slow",
    }, async ({ expect }) => {
      const edgar = await stage.member("edgar", { node: 3, room: "cellar", hasWorker: true });
      const { page } = edgar;
      await say(page, "lights on");
      await delivered(page, "lights on");
      await page.evaluate(() => navigator.serviceWorker.ready.then(() => {}));
      for (const { id } of stage.cluster.nodes) stage.cluster.kill(id);
      await page.getByText("Reconnecting…").waitFor();
      await say(page, "never mind");
      await say(page, "lights off");
      // Even the reload finds the page, the history and what waits, without a single server.
      await page.reload();
      await page.getByText("lights on", { exact: true }).waitFor();
      await page.locator(".message.unsent", { hasText: "lights off" }).waitFor();
      const mistake = page.locator(".message.unsent", { hasText: "never mind" });
      await mistake.getByRole("button", { name: "Cancel" }).click();
      await mistake.getByText("will be deleted").waitFor();
      for (const { id } of stage.cluster.nodes) await stage.cluster.restart(id);
      await delivered(page, "lights off");
      await page.locator(".message", { hasText: "never mind" }).waitFor({ state: "detached" });
      const shown = (await bodies(page)).map((body) => body.trim());
      expect(shown).toEqual(["lights on", "lights off"]);
      // The service worker leaves the node's other paths alone.
      await page.goto(`${stage.originOf(3)}/livez`);
      expect(await page.locator("body").textContent()).toContain('"live":true');
      expect(edgar.modals).toEqual([]);
      expect(edgar.complaints).toEqual([]);
      await stage.dismiss(edgar);
    });

    test("P2, P7: servers die while a large file is on its way: it arrives whole, once", {
      tags: "slow",
    }, async ({ expect }) => {
      const large = Buffer.alloc(6 * 1024 * 1024, "all of it ");
      const [fred, gwen] = await Promise.all([
        stage.member("fred", { room: "parcels" }),
        stage.member("gwen", { node: 2, room: "parcels" }),
      ]);
      const { page } = fred;
      await chooseLarge(page, stage.cluster, "large.bin", large);
      const bar = page.locator(".uploads progress");
      await until(
        async () => Number(await bar.getAttribute("value").catch(() => "1")) > 0,
        "some of it to be there",
      );
      stage.cluster.kill(1);
      // It is sent once the file is there.
      await sendFiles(page);
      const files = gwen.page.getByRole("button", { name: "Save large.bin" });
      await files.first().waitFor();
      expect((await saved(gwen.page, "large.bin")).equals(large)).toBe(true);
      expect(await files.count()).toBe(1);
      await stage.cluster.restart(1);
      await stage.dismiss(fred, gwen);
    });
  },
);
