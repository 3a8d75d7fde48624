// Nodes die or hang under an open page.

import { ServerFrame } from "@parley/protocol";
import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { sameStateEverywhere } from "../../harness/oracle.ts";
import { seededRandom } from "../../harness/seeded-random.ts";
import { until } from "../../harness/until.ts";
import { hasNoViolations } from "../chromium.ts";
import { OWNER } from "../sdk-person.ts";
import { stageForFile } from "../stage.ts";
import { composer, editor, say, textIn } from "../steps/composer.ts";
import { bodies, cachedBodies, delivered, outboxBodies, storedOn } from "../steps/messages.ts";
import { connected, openCluster, servingNode } from "../steps/shell.ts";
import { fromRowMenu, fromSidebarMenu } from "../steps/sidebar.ts";
import { chooseLarge, saved, sendFiles } from "../with-files.ts";
import { BadNetwork } from "./bad-network.ts";

const stage = stageForFile({ nodes: 3 });

describe("the web app", () => {
  test("P7: the node that serves the page dies while somebody types: not a letter lost, nothing in the way", async () => {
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
    await expect.poll(() => textIn(composer(bea.page))).toBe(text);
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
  });

  test("a page that moves does not ask about its push again, and has help from its new node", async () => {
    const { page, context } = await stage.member("idris", { room: "pier", hasWorker: true });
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
    answered.length = 0;
    await write("after");
    const opened = context.waitForEvent("page");
    await fromSidebarMenu(page, "Help");
    await (await opened).getByRole("heading", { name: "The Parley manual" }).waitFor();
    expect(answered).not.toContain("getPush");
  });

  test("P7: the node that serves the page is stopped instead: its silence is noticed, and what was typed meanwhile is sent elsewhere", async () => {
    const [amy, ben] = await Promise.all([
      stage.member("amy", { node: 2, room: "silence" }),
      stage.client("ben"),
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
      await expect.poll(() => textIn(composer(amy.page))).toBe(text);
      await composer(amy.page).press("Enter");
      await delivered(amy.page, text);
      await expect.poll(() => servingNode(amy.page)).not.toBe(serving);
    } finally {
      stage.cluster.signal(serving, "SIGCONT");
    }
    expect(amy.modals).toEqual([]);
    // His node may be the one that was stopped, and hear of it a moment later.
    const read = async () =>
      (await ben.call("history", { roomId })).messages.map(({ body }) => body);
    await expect.poll(read).toEqual(["before", text]);
  });

  test("P2, P3, P6: without a majority two tabs go on writing; when it is back, everything is there, in order, once", async () => {
    const dora = await stage.member("dora", { room: "waiting room" });
    const one = dora.page;
    const two = await dora.tab(one.url());
    await composer(two).waitFor();
    await say(one, "zero");
    await delivered(one, "zero");
    await expect.poll(() => outboxBodies(one)).toEqual([]);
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
    await expect.poll(() => textIn(change)).toBe("nought");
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
  });

  test("P2, P6: every server dies; what is written stays, and is there once when they are back, but for what was taken back", async () => {
    const edgar = await stage.member("edgar", { node: 3, room: "cellar", hasWorker: true });
    const { page } = edgar;
    await say(page, "lights on");
    await delivered(page, "lights on");
    await expect.poll(() => cachedBodies(page)).toContain("lights on");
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
    await expect.poll(() => page.locator("body").textContent()).toContain('"live":true');
    expect(edgar.modals).toEqual([]);
  });

  test("P2, P7: servers die while a large file is on its way: it arrives whole, once", async () => {
    const large = Buffer.alloc(6 * 1024 * 1024, "all of it ");
    const [fred, gwen] = await Promise.all([
      stage.member("fred", { room: "parcels" }),
      stage.member("gwen", { node: 2, room: "parcels" }),
    ]);
    const { page } = fred;
    const serving = await servingNode(page);
    await chooseLarge(page, stage.cluster, "large.bin", large);
    await page.locator('.uploads li:not(:has(progress[value="0"]))').waitFor();
    stage.cluster.kill(serving);
    // It is sent once the file is there.
    await sendFiles(page);
    const files = gwen.page.getByRole("button", { name: "Save large.bin" });
    await files.first().waitFor();
    expect((await saved(gwen.page, "large.bin")).equals(large)).toBe(true);
    expect(await files.count()).toBe(1);
  });
});

const row = (page: Page, node: number) =>
  page
    .getByRole("dialog")
    .locator("tbody tr")
    .nth(node - 1);

/** Cuts the page's connections until it has tried the node `lost`, whose line refuses. */
async function tryInVain(page: Page, network: BadNetwork, lost: number): Promise<void> {
  const { refusals } = network.lineOf(lost);
  const hasTried = () => network.lineOf(lost).refusals > refusals;
  while (!hasTried()) {
    const left = await servingNode(page);
    network.lineOf(left).cut();
    await until(async () => hasTried() || (await servingNode(page)) !== left, "another node");
  }
}

describe("the cluster as a page sees it", () => {
  test("a node that is well but not reached from here is named in the view, and to the owner in the pill; while one is dead, the view and the ticks say so, on each device", {
    tags: "extra",
  }, async () => {
    const network = await BadNetwork.open(stage.cluster, seededRandom(1));
    const noam = await stage.member("noam", { browser: network.browser, room: "disks" });
    const { page } = noam;
    await say(page, "on all");
    await storedOn(page, "on all", 3, 3);
    await connected(page);
    const serving = await servingNode(page);
    const lost = (serving % 3) + 1;
    network.lineOf(lost).trouble = "refused";
    await tryInVain(page, network, lost);
    await openCluster(page);
    await row(page, lost)
      .getByText(/^(follower|leader), unreachable from here$/)
      .waitFor();
    await expect.poll(() => page.locator(".pill").textContent()).toBe("Connected");
    await hasNoViolations(page);
    const owner = await stage.returns(OWNER, { browser: network.browser, node: serving });
    const named = owner.page.locator(".pill", { hasText: `can't reach node ${lost}` });
    // Both pages share the lines, so a refusal does not say whose it was.
    const isNamed = async () => {
      if (await named.isVisible()) return true;
      await tryInVain(owner.page, network, lost);
      return named.waitFor({ timeout: 5_000 }).then(
        () => true,
        () => false,
      );
    };
    await until(isNamed, "the owner to be told");

    stage.cluster.kill(lost);
    await row(page, lost).getByText("offline", { exact: true }).waitFor();
    await named.waitFor({ state: "detached" });
    const others = [1, 2, 3].filter((node) => node !== lost);
    // The one that died may have led: another one is elected.
    await expect
      .poll(async () => {
        const texts = await Promise.all(others.map((node) => row(page, node).textContent()));
        return texts.map((text) => /leader|follower/.exec(text ?? "")?.[0]).sort();
      })
      .toEqual(["follower", "leader"]);

    // P1: the replica count is also shown after a reload and on another device.
    await page.keyboard.press("Escape");
    await say(page, "on two");
    await storedOn(page, "on two", 2, 3);
    await page.reload();
    await storedOn(page, "on two", 2, 3);
    const path = new URL(page.url()).pathname;
    const again = await stage.returns("noam", { node: others[1] ?? 0, path });
    await storedOn(again.page, "on two", 2, 3);

    network.lineOf(lost).trouble = "pass";
    await stage.cluster.waitDead(lost);
    await stage.cluster.restart(lost);
    for (const one of [page, again.page]) {
      await storedOn(one, "on two", 3, 3);
      await storedOn(one, "on all", 3, 3);
    }
    await openCluster(page);
    await row(page, lost)
      .getByText(/^(follower|leader)$/)
      .waitFor();
  });
});
