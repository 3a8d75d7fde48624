// On dead, flapping or corrupt connections nothing is lost or duplicated, and the page says why.

import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { DirectNode } from "../../harness/direct-node.ts";
import { seededRandom } from "../../harness/seeded-random.ts";
import { SEED } from "../../harness/soak.ts";
import { until } from "../../harness/until.ts";
import { hasNoViolations, isReadable, type Person, PHONE, VIEWPORT } from "../chromium.ts";
import { inTurns } from "../sdk-person.ts";
import { stageForFile } from "../stage.ts";
import { composer, composerItem, say, textIn } from "../steps/composer.ts";
import { bodies, cachedBodies, delivered, messageList, outboxBodies } from "../steps/messages.ts";
import {
  connected,
  openCluster,
  openMembers,
  openSignOut,
  servingNode,
  signIn,
} from "../steps/shell.ts";
import { roomRow } from "../steps/sidebar.ts";
import { choose, diagram, saved, sendFiles } from "../with-files.ts";
import { BadNetwork } from "./bad-network.ts";

const stage = stageForFile({ nodes: 3 });

/** Matches the SDK. */
const CATCH_UP_EVENTS_MAX = 2_000;
const texts = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, at) => `${prefix} ${at + 1}.`);

const ownNetwork = () => BadNetwork.open(stage.cluster, seededRandom(SEED));

/** In a room of their own, on the first node, and with a network of their own. */
async function arrive(
  name: string,

  hasWorker = false,
): Promise<[Person, BadNetwork]> {
  const network = await ownNetwork();
  const { browser } = network;
  return [await stage.member(name, { browser, room: `room of ${name}`, hasWorker }), network];
}

/** Each message is on the page and in the cluster once, in order. */
async function isWhole(person: Person, written: readonly string[]): Promise<void> {
  const { page } = person;
  await delivered(page, written.at(-1) ?? "");
  await until(async () => (await page.locator(".message.unsent").count()) === 0, "none unsent");
  const signIn = await page.evaluate(() => localStorage.getItem("parley:sign-in"));
  const { token } = JSON.parse(signIn ?? "{}") as { readonly token: string };
  const roomId = Number(/\/r\/(\d+)/.exec(page.url())?.[1]);
  const node = new DirectNode(stage.cluster.node(2).grpc, token);
  const read = async () => (await node.wholeHistory(roomId)).map(({ body }) => body);
  await until(async () => (await read()).length >= written.length, "node 2 to catch up");
  const stored = await read();
  node.close();
  expect(stored).toEqual(written);
  const shown = await bodies(page);
  expect(shown).toEqual(written.slice(-shown.length));
  expect(person.modals).toEqual([]);
}

/** Signs in as someone else in a browser that holds unsent text. */
async function unsentOfEarlier(page: Page): Promise<void> {
  await signIn(page, "ottar");
  const entry = page.getByRole("link", { name: "Later 1 not sent" });
  await entry.waitFor();
  await isReadable(page, "something unsent of an earlier sign-in");
  await page.setViewportSize(PHONE);
  await isReadable(page, "something unsent of an earlier sign-in, on a phone");
  await page.setViewportSize(VIEWPORT);
  await entry.click();
  await page.setViewportSize(PHONE);
  await page.getByText("From another account or cluster").waitFor();
  await isReadable(page, "what is unsent of an earlier sign-in, on a phone");
  await page.setViewportSize(VIEWPORT);
  await isReadable(page, "what is unsent of an earlier sign-in");
}

describe(`hard times, PARLEY_SEED=${SEED}`, () => {
  test("P1, P2, P3: the network goes away in the middle of sending, and comes back", async () => {
    const [hana, network] = await arrive("hana");
    const { page } = hana;
    const written = texts("word", 10);
    for (const text of written.slice(0, 4)) await say(page, text);
    await page.evaluate(() => {
      navigator.storage.persist = async () => document.body.toggleAttribute("data-persisted");
    });
    await network.setOffline(hana.context, true);
    for (const text of written.slice(4)) await say(page, text);
    await page.getByText("You're offline.").waitFor();
    await page.getByText(/messages will be sent later/).waitFor();
    // On a phone, too, where the rooms are out of sight.
    await page.setViewportSize({ width: 390, height: 780 });
    await page.getByText(/messages will be sent later/).waitFor();
    await page.setViewportSize(VIEWPORT);
    await expect.poll(() => page.locator(".message.unsent").count()).toBeGreaterThanOrEqual(6);
    await page.locator("body[data-persisted]").waitFor();
    // A draft is no message; it stays where it is.
    await composer(page).fill("not yet");
    await network.setOffline(hana.context, false);
    await isWhole(hana, written);
    await connected(page);
    await expect.poll(() => textIn(composer(page))).toBe("not yet");
  });

  test("P5: more was said meanwhile than is told one by one: the newest is in sight", async () => {
    const herald = await stage.client("herald");
    const roomId = await stage.enter(herald, "room of hiro");
    const tell = (prefix: string, count: number) =>
      inTurns(texts(prefix, count), (text) => herald.send(roomId, text), 200);
    await tell("before", 100);
    const [hiro, network] = await arrive("hiro");
    const { page } = hiro;
    await page.getByText("before 100.", { exact: true }).waitFor();
    network.trouble = "dead";
    await page.getByText("Reconnecting…").waitFor();
    await tell("after", CATCH_UP_EVENTS_MAX + 1);
    network.trouble = "pass";
    await page.getByText(`after ${CATCH_UP_EVENTS_MAX + 1}.`, { exact: true }).waitFor();
    const belowPx = () =>
      messageList(page).evaluate(({ scrollHeight, scrollTop, clientHeight }) =>
        Math.round(scrollHeight - scrollTop - clientHeight),
      );
    await expect.poll(belowPx).toBe(0);
  });

  test("P2, P3: the line is cut every second while 50 messages are written", {
    tags: "extra",
  }, async () => {
    const [hugo, network] = await arrive("hugo");
    const { lines } = network;
    for (const line of lines) line.cutEvery(1_000);
    const written = texts("line", 50);
    for (const text of written) await say(hugo.page, text);
    const cuts = () => lines.reduce((sum, line) => sum + line.cuts, 0);
    await until(() => cuts() >= 3, "three cuts");
    // With the line as bad as before.
    await delivered(hugo.page, "line 50.");
    for (const line of lines) line.cutEvery(undefined);
    await isWhole(hugo, written);
  });

  const TOLD = {
    random: /sent an invalid response|can't be reached/,
    truncated: /sent an invalid response|can't be reached/,
    broken: /sent an invalid response|closed the connection|can't be reached|timed out/,
    html: /can't be reached/,
  } as const;

  test("P2, P7: what comes is no word of Parley's, from one node, then from all: said, and nothing is lost", async () => {
    const [heidi, network] = await arrive("heidi");
    const { page } = heidi;
    const written: string[] = [];
    const write = async (text: string) => {
      written.push(text);
      await say(page, text);
    };
    for (const trouble of ["random", "truncated", "broken", "html"] as const) {
      await connected(page);
      network.lineOf(await servingNode(page)).trouble = trouble;
      await write(`past one that is ${trouble}.`);
      await delivered(page, `past one that is ${trouble}.`);
      await expect.poll(() => outboxBodies(page)).toEqual([]);
      const spoilt = network.lines.map((one) => one.spoilt);
      network.trouble = trouble;
      await write(`kept from all that are ${trouble}.`);
      await page.getByText("Reconnecting… 1 message will be sent later.").waitFor();
      await until(
        () => network.lines.every((one, at) => one.spoilt > (spoilt[at] ?? 0)),
        "all to lie",
      );
      await openCluster(page);
      await page.getByRole("dialog").getByText(TOLD[trouble]).first().waitFor();
      await page.keyboard.press("Escape");
      network.trouble = "pass";
      await delivered(page, `kept from all that are ${trouble}.`);
    }
    await isWhole(heidi, written);
  });

  test("a network that answers everything with its own page: a reload shows the chat, and a newcomer is told", async () => {
    const [hope, network] = await arrive("hope", true);
    const { page } = hope;
    await say(page, "from before");
    await until(async () => (await cachedBodies(page)).includes("from before"), "its caching");
    await expect.poll(() => outboxBodies(page)).toEqual([]);
    await page.evaluate(() => navigator.serviceWorker.ready.then(() => {}));
    network.trouble = "html";
    await page.reload();
    await page.locator(".message", { hasText: "from before" }).waitFor();
    await page.getByText(/^Connecting…/).waitFor();
    await say(page, "written in the hotel");
    await page.getByText("1 message will be sent later").waitFor();
    await page.reload();
    await page.locator(".message.unsent", { hasText: "written in the hotel" }).waitFor();
    network.trouble = "pass";
    await isWhole(hope, ["from before", "written in the hotel"]);
    await openSignOut(page);
    await page.getByRole("dialog").getByRole("button", { name: "Sign out" }).click();
    await page.getByLabel("Username").waitFor();
    network.trouble = "html";
    await page.getByText("Can't reach any server. Retrying").waitFor();
    network.trouble = "pass";
    await until(
      async () => (await page.getByText("Can't reach any server").count()) === 0,
      "a server to be reached",
    );
  });

  test("no server, what waits or is not taken, and what an earlier sign-in in this browser has left unsent", {
    tags: "extra",
  }, async () => {
    const [ottar, ragna] = [await stage.client("ottar"), await stage.client("ragna")];
    const { room: direct } = await ottar.call("openDirect", { username: "ragna" });
    await ottar.send(direct?.id ?? 0, "only for you");
    await ottar.call("block", { username: "ragna", blocked: true });
    const roomId = await stage.enter(ragna, "room of ragna");
    await ragna.send(roomId, "look: https://example.org and `this`");
    const network = await ownNetwork();
    const { browser } = network;
    const one = await stage.browserOf(ragna, { browser });
    const { page } = one;
    await page
      .locator(".sidebar")
      .getByRole("link", { name: /^ottar/ })
      .click();
    await page.getByText("only for you").waitFor();
    await say(page, "does that arrive?");
    await page.locator(".message.failed").waitFor();
    await isReadable(page, "a message that is not taken");
    await page.getByRole("link", { name: /^room of ragna/ }).click();
    await page.getByText("look: ").waitFor();
    // The same person in another browser, who will be signed in there no more.
    const earlier = await stage.returns("ragna", {
      browser,
      path: `/r/${roomId}`,
      hasWorker: true,
    });
    await earlier.page.getByText("look: ").waitFor();
    await earlier.page.evaluate(() => navigator.serviceWorker.ready.then(() => {}));

    network.trouble = "refused";
    await say(page, "it waits");
    await page.locator(".message.unsent", { hasText: "it waits" }).waitFor();
    await page.getByText("Reconnecting… 1 message will be sent later.").waitFor();
    await isReadable(page, "no server");
    await openCluster(page);
    await page.getByRole("dialog").waitFor();
    await isReadable(page, "the cluster without a server");
    await page.keyboard.press("Escape");
    await openSignOut(page);
    await page.getByRole("dialog").getByLabel("Unsent messages").waitFor();
    await isReadable(page, "signing out with something unsent");
    await page.keyboard.press("Escape");
    await page.setViewportSize(PHONE);
    await isReadable(page, "no server, on a phone");
    await earlier.page.getByText(/^Reconnecting/).waitFor();
    await say(earlier.page, "never sent");
    await earlier.page.evaluate(() => localStorage.removeItem("parley:sign-in"));
    await earlier.page.reload();
    await earlier.page.getByLabel("Username").waitFor();
    network.trouble = "pass";
    await delivered(page, "it waits");
    expect(one.modals).toEqual([]);
    await unsentOfEarlier(earlier.page);
  });
});

describe("without a network", () => {
  test("the page says so, keeps people's names, and loads what failed when it is back", {
    tags: "extra",
  }, async () => {
    const [tom, own] = await Promise.all([stage.client("tunneller"), stage.client("commuter")]);
    await tom.call("updateProfile", { displayName: "Tom Okafor" });
    const beyond = await stage.enter(tom, "beyond the tunnel");
    await tom.send(beyond, "never opened before");
    await stage.enter(own, "beyond the tunnel");
    const { message } = await tom.send(await stage.enter(tom, "tunnel"), "mind the gap");
    const network = await ownNetwork();
    const person = await stage.browserOf(own, {
      room: "tunnel",
      browser: network.browser,
      hasWorker: true,
    });
    const { page, context } = person;
    const map = await diagram(page, "map.png");
    await tom.call("setAvatar", { data: map.buffer });
    await choose(page, map);
    await sendFiles(page);
    await page.getByRole("img", { name: "map.png" }).waitFor();
    await tom.send(message.roomId, "doors closing");
    await delivered(page, "doors closing");
    await expect.poll(() => cachedBodies(page)).toContain("doors closing");
    await page.locator(".author", { hasText: "Tom Okafor" }).first().waitFor();
    await page.waitForFunction(() => navigator.serviceWorker.controller !== null);

    await network.setOffline(context, true);
    await page.locator(".pill", { hasText: "You're offline." }).waitFor();
    await page.getByRole("button", { name: "Room options" }).click();
    await page.getByRole("menuitem", { name: "Add to starred" }).click();
    await page.getByRole("alert").getByText("You're offline. Try again once").waitFor();
    await page.reload();
    await page.locator(".author", { hasText: "Tom Okafor" }).first().waitFor();
    await openMembers(page);
    const tab = await person.tab(`${stage.originOf(1)}/r/${beyond}`);
    const failed = page.getByRole("button", { name: /map\.png.*Try again/ });
    await failed.waitFor();
    await page.locator(".side-panel").getByRole("alert").waitFor();
    await tab.getByRole("main").getByRole("button", { name: "Try again" }).waitFor();
    expect(await page.locator(".pill").textContent()).toBe("You're offline.");
    await expect.poll(() => failed.textContent()).toContain("You're offline.");
    const inbox = await person.tab(`${stage.originOf(1)}/inbox`);
    await inbox.getByText("Can't check for new items right now.").waitFor();

    await network.setOffline(context, false);
    await page.getByRole("img", { name: "map.png" }).waitFor();
    await page.locator(".people li", { hasText: "@tunneller" }).locator("img").waitFor();
    await expect.poll(() => page.getByRole("alert").count()).toBe(0);
    await tab.getByText("never opened before").waitFor();
  });

  test("a picture that fails while the page is connected can be retried", async () => {
    const person = await stage.member("retrier", { room: "second thoughts" });
    const { page } = person;
    await choose(page, await diagram(page, "once.png"));
    await page.getByRole("listitem").locator("img").waitFor();
    // A message that waits for its upload would draw the picture once more.
    await (await composerItem(page, "Send later"))
      .and(page.locator(":not([data-disabled])"))
      .waitFor();
    await page.keyboard.press("Escape");
    // The first download fails at its last step.
    await page.evaluate(() => {
      const { createObjectURL } = URL;
      URL.createObjectURL = () => {
        URL.createObjectURL = createObjectURL;
        throw new Error("out of memory");
      };
    });
    await sendFiles(page);
    const again = page.getByRole("button", { name: /Couldn't load this.*Try again/ });
    await again.waitFor();
    await hasNoViolations(page);
    await again.press("Enter");
    await page.locator(":focus").getByRole("img", { name: "once.png" }).waitFor();
  });

  test("a page that has not heard from any node yet does not shut the others out of the next load", async () => {
    const { page } = await stage.member("hasty", { hasWorker: true });
    await connected(page);
    await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
    // As right after a first sign-in: no list of nodes is stored, and none answers in time.
    await page.addInitScript(() => localStorage.removeItem("parley:servers"));
    await page.routeWebSocket(/./, () => {});
    for (let load = 0; load < 3; load += 1) {
      const policy = (await page.reload())?.headers()["content-security-policy"];
      for (const node of [2, 3]) expect(policy).toContain(stage.originOf(node));
      expect(policy).toContain("media-src blob: ");
      await page.locator(".pill", { hasText: "Connecting" }).waitFor();
    }
  });

  test("a page whose files are missing, as under a proxy's path, says so", async () => {
    const { page } = await stage.arrive("a visitor", { path: "about:blank" });
    await page.route("**/assets/*", (route) => route.fulfill({ status: 404 }));
    await page.goto(stage.originOf(1));
    expect(await page.getByText("a host name of its own").isVisible()).toBe(true);
  });

  test("a quote and an upload that failed offline go on by themselves", {
    tags: "extra",
  }, async () => {
    const own = await stage.client("spelunker");
    const roomId = await stage.enter(own, "cavern");
    await own.send(roomId, "Who has the rope?");
    await inTurns(Array.from({ length: 200 }), () => own.send(roomId, "drip"));
    await stage.enter(own, "daylight");
    const network = await ownNetwork();
    const place = { room: "cavern", browser: network.browser, hasWorker: true };
    const { page, context } = await stage.browserOf(own, place);
    const quote = page.locator(".message .quote");
    await page.locator(".message").first().waitFor();
    await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
    // The reply is stored while its room is closed, so that nothing asks for what it quotes.
    await roomRow(page, "daylight").click();
    await page.getByRole("heading", { name: "daylight" }).waitFor();
    await own.send(roomId, "I found it", { replyToSeq: 1 });
    await expect.poll(() => cachedBodies(page)).toContain("I found it");

    await network.setOffline(context, true);
    await page.locator(".pill", { hasText: "You're offline." }).waitFor();
    await roomRow(page, "cavern").click();
    await quote.waitFor();
    await choose(page, { name: "map.txt", mimeType: "text/plain", buffer: Buffer.from("north") });
    await composer(page).fill("the way out");
    await composer(page).press("Enter");
    // The quote was asked for before the upload began, so it has failed by now too.
    await page.locator(".uploads").getByText("You're offline.").waitFor();
    expect(await quote.textContent()).not.toContain("rope");
    await hasNoViolations(page);

    await network.setOffline(context, false);
    await quote.getByText("Who has the rope?").waitFor();
    expect(String(await saved(page, "map.txt"))).toBe("north");
    const { messages } = await own.call("history", { roomId, afterSeq: 202, consistency: 2 });
    expect(messages).toMatchObject([{ body: "the way out", attachments: [{ name: "map.txt" }] }]);
  });
});
