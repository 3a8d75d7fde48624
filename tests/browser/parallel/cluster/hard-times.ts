// On dead, flapping or corrupt connections nothing is lost or duplicated, and the page says why.
import type { Page } from "playwright-core";
import { afterAll, describe, expect, type TestContext, test } from "vitest";
import { DirectNode } from "../../../harness/direct-node.ts";
import { seededRandom } from "../../../harness/seeded-random.ts";
import { until } from "../../../harness/until.ts";
import { BadNetwork } from "../../bad-network.ts";
import { CHROMIUM, isReadable, type Person, PHONE, VIEWPORT } from "../../chromium.ts";
import { stage } from "../../parallel.ts";
import { inTurns, sdkPerson } from "../../sdk-person.ts";
import { composer, say, textIn } from "../../steps/composer.ts";
import { bodies, cachedBodies, delivered } from "../../steps/messages.ts";
import { connected, openCluster, openSignOut, servingNode, signIn } from "../../steps/shell.ts";

/** Matches the SDK. */
const CATCH_UP_EVENTS_MAX = 2_000;
const SEED = Number(process.env.PARLEY_SEED ?? Math.floor(Math.random() * 1e9));
const texts = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, at) => `${prefix} ${at + 1}.`);

/** Networks that are free for reuse. */
const calm: BadNetwork[] = [];

/** For one test alone: nobody else is in trouble. */
async function ownNetwork(onTestFinished: TestContext["onTestFinished"]): Promise<BadNetwork> {
  const network = calm.pop() ?? (await BadNetwork.open(stage.cluster, seededRandom(SEED)));
  onTestFinished(async () => {
    await network.calm();
    calm.push(network);
  });
  return network;
}

/** In a room of their own, on the first node, and with a network of their own. */
async function arrive(
  name: string,
  onTestFinished: TestContext["onTestFinished"],
  hasWorker = false,
): Promise<[Person, BadNetwork]> {
  const network = await ownNetwork(onTestFinished);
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
  expect(person.complaints).toEqual([]);
  expect(person.modals).toEqual([]);
}

/** Signs in as someone else in a browser that holds unsent text. */
async function unsentOfEarlier(page: Page): Promise<void> {
  await signIn(page, "ottar");
  await page.getByText("1 unsent message from an earlier").waitFor();
  await isReadable(page, "something unsent of an earlier sign-in");
  await page.setViewportSize(PHONE);
  await isReadable(page, "something unsent of an earlier sign-in, on a phone");
  await page.getByRole("button", { name: "Show", exact: true }).first().click();
  await page.getByLabel("Unsent text").waitFor();
  await isReadable(page, "what is unsent of an earlier sign-in, on a phone");
  await page.setViewportSize(VIEWPORT);
  await isReadable(page, "what is unsent of an earlier sign-in");
}

describe.skipIf(CHROMIUM === undefined)(
  `hard times, PARLEY_SEED=${SEED}`,
  { timeout: 300_000, concurrent: true },
  () => {
    afterAll(() => Promise.all(calm.map((network) => network.close())));

    test("P1, P2, P3: the network goes away in the middle of sending, and comes back", async ({
      expect,
      onTestFinished,
    }) => {
      const [hana, network] = await arrive("hana", onTestFinished);
      const { page } = hana;
      const written = texts("word", 10);
      for (const text of written.slice(0, 4)) await say(page, text);
      await page.evaluate(() => {
        navigator.storage.persist = async () => document.body.toggleAttribute("data-persisted");
      });
      // Going offline ends open connections.
      network.trouble = "refused";
      await hana.context.setOffline(true);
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
      network.trouble = "pass";
      await hana.context.setOffline(false);
      await isWhole(hana, written);
      await connected(page);
      expect(await textIn(composer(page))).toBe("not yet");
    });

    test("P5: more was said meanwhile than is told one by one: the newest is in sight", {
      tags: "slow",
    }, async ({ expect, onTestFinished }) => {
      const herald = await sdkPerson(stage.cluster, "herald");
      const roomId = await stage.enter(herald, "room of hiro");
      const tell = (prefix: string, count: number) =>
        inTurns(texts(prefix, count), (text) => herald.send(roomId, text), 200);
      await tell("before", 100);
      const [hiro, network] = await arrive("hiro", onTestFinished);
      const { page } = hiro;
      await page.getByText("before 100.", { exact: true }).waitFor();
      network.trouble = "dead";
      await page.getByText("Reconnecting…").waitFor();
      await tell("after", CATCH_UP_EVENTS_MAX + 1);
      await herald.close();
      network.trouble = "pass";
      await page.getByText(`after ${CATCH_UP_EVENTS_MAX + 1}.`, { exact: true }).waitFor();
      const belowPx = () =>
        page
          .getByRole("log")
          .evaluate(({ scrollHeight, scrollTop, clientHeight }) =>
            Math.round(scrollHeight - scrollTop - clientHeight),
          );
      await expect.poll(belowPx).toBe(0);
      expect(hiro.complaints).toEqual([]);
    });

    test("P2, P3: the line is cut every second while 50 messages are written", {
      tags: "slow",
    }, async ({ onTestFinished }) => {
      const [hugo, network] = await arrive("hugo", onTestFinished);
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

    test("P2, P7: what comes is no word of Parley's, from one node, then from all: said, and nothing is lost", {
      tags: "slow",
    }, async ({ onTestFinished }) => {
      const [heidi, network] = await arrive("heidi", onTestFinished);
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

    test("a network that answers everything with its own page: a reload shows the chat, and a newcomer is told", {
      tags: "slow",
    }, async ({ onTestFinished }) => {
      const [hope, network] = await arrive("hope", onTestFinished, true);
      const { page } = hope;
      await say(page, "from before");
      await until(async () => (await cachedBodies(page)).includes("from before"), "its caching");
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
      tags: "slow",
    }, async ({ onTestFinished }) => {
      const [ottar, ragna] = [
        await sdkPerson(stage.cluster, "ottar"),
        await sdkPerson(stage.cluster, "ragna"),
      ];
      const { room: direct } = await ottar.call("openDirect", { username: "ragna" });
      await ottar.send(direct?.id ?? 0, "only for you");
      await ottar.call("block", { username: "ragna", blocked: true });
      const roomId = await stage.enter(ragna, "room of ragna");
      await ragna.send(roomId, "look: https://example.org and `this`");
      const network = await ownNetwork(onTestFinished);
      const { browser } = network;
      const one = await stage.browserOf(ragna, { browser });
      await Promise.all([ottar.close(), ragna.close()]);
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
      expect(one.complaints).toEqual([]);
      await unsentOfEarlier(earlier.page);
      expect(earlier.complaints).toEqual([]);
    });
  },
);
