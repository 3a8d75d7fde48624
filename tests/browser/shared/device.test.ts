// Blocked or full storage, a wrong clock, plain HTTP, older browsers and rendering errors.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { chromium, type Page } from "playwright-core";
import { describe, expect, onTestFinished, test } from "vitest";
import { freePort } from "../../harness/ports.ts";
import { ServerProcess } from "../../harness/server-process.ts";
import { until } from "../../harness/until.ts";
import {
  CHROMIUM_ARGS,
  ELSEWHERE,
  hasNoViolations,
  Person,
  WHOLE_CHROMIUM,
  WHOLE_CHROMIUM_ARGS,
} from "../chromium.ts";
import { stageForFile } from "../stage.ts";
import { composer, editor, say, textIn } from "../steps/composer.ts";
import { bodies, delivered } from "../steps/messages.ts";
import { openAccount, openFirstRoom, openShortcuts, signIn } from "../steps/shell.ts";
import { choose, saved, sendFiles } from "../with-files.ts";

const stage = stageForFile();

/** Fills local storage to the last character, as another program on this origin could. */
const fill = () => {
  let size = 1 << 20;
  for (let at = 0; size > 0; at += 1) {
    try {
      localStorage.setItem(`other:${at}`, "x".repeat(size));
    } catch {
      size >>= 1;
    }
  }
};

const DAY_MS = 24 * 60 * 60 * 1_000;

/** Shifts the page's clock. */
const wrongBy = (ms: number) => {
  const Right = Date;
  class Wrong extends Right {
    constructor(...given: []) {
      if (given.length === 0) super(Right.now() + ms);
      else super(...given);
    }
    static override now() {
      return Right.now() + ms;
    }
  }
  globalThis.Date = Wrong as DateConstructor;
};

async function arrive(name: string, ms: number): Promise<Person> {
  const person = await stage.arrive(name, { path: "about:blank" });
  await person.context.addInitScript(wrongBy, ms);
  await person.page.goto(stage.originOf(1));
  return person;
}

const days = (page: Page) => page.locator(".messages .day").allTextContents();
const times = (page: Page) =>
  page
    .locator(".message time")
    .evaluateAll((all) => all.map((time) => Date.parse((time as HTMLTimeElement).dateTime)));

describe("a device", () => {
  test.skipIf(WHOLE_CHROMIUM === undefined)(
    "storage that is forbidden by the browser's own settings: one signs in, writes and reads, and is told what a reload takes",
    async () => {
      const profile = mkdtempSync(join(tmpdir(), "parley-profile-"));
      onTestFinished(() => rmSync(profile, { recursive: true, force: true, maxRetries: 10 }));
      mkdirSync(join(profile, "Default"));
      const forbidden = { profile: { default_content_setting_values: { cookies: 2 } } };
      writeFileSync(join(profile, "Default", "Preferences"), JSON.stringify(forbidden));
      const context = await chromium.launchPersistentContext(profile, {
        executablePath: WHOLE_CHROMIUM ?? "",
        args: [...CHROMIUM_ARGS, ...WHOLE_CHROMIUM_ARGS],
        viewport: { width: 1200, height: 760 },
      });
      onTestFinished(() => context.close());
      const fay = await Person.in(context, "fay", stage.originOf(1));
      const { page } = fay;
      const refusals = await page.evaluate(async () => {
        const tries = [
          () => localStorage.length,
          () => indexedDB.databases(),
          () => navigator.locks.request("x", () => {}),
        ];
        const results = tries.map(async (attempt) => attempt());
        return (await Promise.allSettled(results)).map(({ status }) => status);
      });
      expect(refusals).toEqual(["rejected", "rejected", "rejected"]);
      await page.getByText("Your browser is blocking storage. You can chat").waitFor();
      await hasNoViolations(page);
      await fay.signUp();
      await openFirstRoom(page);
      await composer(page).waitFor();
      await fay.createRoom("lounge");
      await page.getByText(/closing or reloading this tab will lose/).waitFor();
      await hasNoViolations(page);
      for (const text of ["one", "two", "three"]) await say(page, text);
      await delivered(page, "three");
      expect(await bodies(page)).toEqual(["one", "two", "three"]);
      // The draft survives switching rooms, and leaving the page asks first.
      await composer(page).fill("half a thought");
      for (const room of ["general", "lounge"]) {
        await page.keyboard.press("Control+k");
        await page.keyboard.type(room);
        await page.keyboard.press("Enter");
        await page.getByRole("heading", { name: room }).waitFor();
      }
      await until(async () => (await textIn(composer(page))) === "half a thought", "the draft");
      expect(fay.modals).toEqual([]);
      await page.reload();
      expect(fay.modals.length).toBe(1);
      await signIn(page, "fay");
      await page.locator(".message", { hasText: "three" }).waitFor();
      expect(fay.complaints).toEqual([]);
    },
  );

  test("storage that is full: messages are sent, drafts stay while the page does, and it is all kept again when there is room", async () => {
    const gale = await stage.member("gale", { room: "loft" });
    const { page } = gale;
    await say(page, "with room");
    await delivered(page, "with room");
    const devtools = await gale.context.newCDPSession(page);
    const quota = (quotaSize?: number) =>
      devtools.send("Storage.overrideQuotaForOrigin", {
        origin: stage.originOf(1),
        ...(quotaSize === undefined ? {} : { quotaSize }),
      });
    await quota(1);
    await page.evaluate(fill);
    const banner = page.getByText(/closing or reloading this tab will lose/);
    await composer(page).fill("a draft that finds no room");
    await banner.waitFor();
    await hasNoViolations(page);
    await say(page, `${"long ".repeat(2_000)}and sent`);
    await delivered(page, "and sent");
    await gale.context.setOffline(true);
    await say(page, "kept by the page alone");
    await gale.context.setOffline(false);
    await delivered(page, "kept by the page alone");
    await quota();
    await page.evaluate(() => {
      for (const key of Object.keys(localStorage)) {
        if (key.startsWith("other:")) localStorage.removeItem(key);
      }
    });
    await say(page, "room again");
    await composer(page).fill("kept again");
    await until(async () => (await banner.count()) === 0, "the banner to be gone");
    await page.reload();
    await page.locator(".message", { hasText: "room again" }).waitFor();
    await expect.poll(() => textIn(composer(page))).toBe("kept again");
    expect(gale.modals).toEqual([]);
  });

  test("clocks a day fast, a day slow and right: they talk, and see the same day, times and order; a reload signs nobody out", {
    tags: "extra",
  }, async () => {
    const zelda = await stage.client("zelda");
    const roomId = await stage.enter(zelda, "observatory");
    const [xena, yuri] = await Promise.all([arrive("xena", DAY_MS), arrive("yuri", -DAY_MS)]);
    const all = [xena, yuri];
    await Promise.all(all.map((person) => person.signUp()));
    for (const person of all) await person.joinRoom("observatory");
    const beganMs = Date.now();
    const said: string[] = [];
    for (let round = 1; round <= 2; round += 1) {
      for (const { name, page } of all) {
        said.push(`${name}, round ${round}.`);
        await say(page, said.at(-1) ?? "");
        await delivered(page, said.at(-1) ?? "");
      }
      // The SDK client's clock is right.
      said.push(`zelda, round ${round}.`);
      await zelda.send(roomId, said.at(-1) ?? "");
    }
    const isSame = async () => {
      for (const { page } of all) {
        await page.locator(".message", { hasText: "zelda, round 2." }).waitFor();
        await expect.poll(() => bodies(page)).toEqual(said);
        await until(async () => (await days(page)).join() === "Today", "the one day to be today");
      }
      const ofXena = await times(xena.page);
      expect(await times(yuri.page)).toEqual(ofXena);
      for (const ms of ofXena) expect(Math.abs(ms - beganMs)).toBeLessThan(DAY_MS / 4);
    };
    await isSame();
    // Edit times use the servers' clock too.
    await composer(yuri.page).press("ArrowUp");
    await editor(yuri.page).waitFor();
    await editor(yuri.page).fill("yuri, corrected.");
    await editor(yuri.page).press("Enter");
    said[said.indexOf("yuri, round 2.")] = "yuri, corrected.";
    const titles = await Promise.all(
      all.map(async ({ page }) => {
        const edited = page.locator(".message", { hasText: "yuri, corrected." }).locator(".edited");
        await edited.waitFor();
        return edited.getAttribute("title");
      }),
    );
    expect(new Set(titles).size).toBe(1);
    for (let at = 0; at < said.length; at += 1) {
      if (said[at] === "yuri, corrected.") said[at] = "yuri, corrected.(edited)";
    }
    await Promise.all(all.map(({ page }) => page.reload()));
    await isSame();
  });

  test("a page over plain http from another machine: the chat works, and says under Account what is off", async () => {
    const dir = mkdtempSync(join(tmpdir(), "parley-plain-"));
    onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
    const port = await freePort();
    const http = port + 1_000;
    const config = join(dir, "cluster.yaml");
    const origin = `http://${ELSEWHERE}:${http}`;
    const node = `{id: 1, host: 127.0.0.1, port: ${port}, db_path: n1/parley.db, public_url: '${origin}'}`;
    writeFileSync(config, `nodes: [${node}]\n`);
    const server = new ServerProcess();
    server.run(["--id", "1", "--config", config]);
    onTestFinished(() => server.kill());
    const readyz = () => fetch(`http://127.0.0.1:${http}/readyz`).catch(() => undefined);
    await until(async () => (await readyz())?.status === 200, "the server to be ready");

    const rita = await stage.arrive("rita", { path: origin, hasWorker: true });
    const { page } = rita;
    // A public URL makes the first account need the setup token, even on loopback.
    await rita.setUpTeam(readFileSync(join(dir, "n1/parley.db-setup.token"), "utf8").trim());
    await rita.createRoom("plain");
    await say(page, "plain words");
    await delivered(page, "plain words");
    // Uploads must work without `crypto.subtle`.
    await choose(page, {
      name: "plain.txt",
      mimeType: "text/plain",
      buffer: Buffer.from("text"),
    });
    await sendFiles(page);
    expect((await saved(page, "plain.txt")).toString()).toBe("text");
    await page.getByRole("button", { name: "Start a call" }).click();
    await page.locator(".call-notice").getByText("only over HTTPS").waitFor();
    await page.getByRole("button", { name: "Record voice message" }).click();
    await page.locator(".toast").getByText("only over HTTPS").waitFor();
    await openAccount(page);
    await page.getByText("This connection isn't secure").waitFor();
    await page.getByRole("tab", { name: "Notifications" }).click();
    await page.getByLabel("Play a sound").waitFor();
    expect(await page.getByText("needs permission").count()).toBe(0);
    await hasNoViolations(page);
  });
});

/** Those that the page or its libraries use, or might be tempted to. */
const NEWER = `
  AbortSignal.any Array.fromAsync Intl.DurationFormat Intl.Segmenter Map.groupBy Object.groupBy
  Promise.try Promise.withResolvers RegExp.escape Response.json URL.canParse URL.parse
  Uint8Array.fromBase64 Uint8Array.prototype.toBase64 Uint8Array.prototype.toHex
  Blob.prototype.bytes Element.prototype.checkVisibility IDBFactory.prototype.databases
  Document.prototype.startViewTransition HTMLElement.prototype.showPopover
  Iterator.prototype.filter Iterator.prototype.find Iterator.prototype.map Iterator.prototype.some
  Iterator.prototype.toArray Set.prototype.difference Set.prototype.intersection Set.prototype.union
  String.prototype.isWellFormed String.prototype.toWellFormed window.requestIdleCallback`;

const TOO_OLD = "This browser is too old for Parley";

describe("older browsers", () => {
  test("sign up, write and read", async () => {
    const oriane = await stage.arrive("oriane");
    const { page, context } = oriane;
    await context.addInitScript(NEWER.replace(/\S+/g, "delete $&;"));
    await page.reload();
    expect(await page.evaluate(() => "Segmenter" in Intl)).toBe(false);
    await oriane.signUp();
    await oriane.createRoom("antiques");
    await say(page, "**still** `works`");
    await delivered(page, "still works");
    await say(page, "/my-status 👩🏽‍💻 mending clocks");
    await page.reload();
    await composer(page).waitFor();
    await page.getByText("👩🏽‍💻", { exact: true }).first().waitFor();
    await expect.poll(() => page.locator(".message .avatar").first().textContent()).toBe("O");
    expect(await page.getByText(TOO_OLD).isVisible()).toBe(false);
  });

  test("one that is older still gets a sentence, without any script", async () => {
    const { page, context } = await stage.arrive("a visitor", { path: "about:blank" });
    await context.route("**/*.js", (route) => route.abort());
    await context.route("**/*.css", async (route) => {
      const response = await route.fetch();
      await route.fulfill({
        response,
        body: (await response.text()).replaceAll("1lh", "1unknown"),
      });
    });
    await page.goto(stage.originOf(1));
    expect(await page.getByText(TOO_OLD).isVisible()).toBe(true);
  });
});

/** Makes rendering throw for the text named in `sessionStorage`. */
function breakable(): void {
  for (const name of ["split", "match", "includes"] as const) {
    const original = String.prototype[name];
    Object.assign(String.prototype, {
      [name](this: string, ...rest: [string]) {
        const broken = sessionStorage.getItem("broken") ?? "";
        if (broken !== "" && String(this) === broken) throw new Error("planted");
        return Reflect.apply(original, this, rest);
      },
    });
  }
}

function setBroken(page: Page, text: string): Promise<void> {
  return page.evaluate((now) => sessionStorage.setItem("broken", now), text);
}

/** Reloads with rendering of `text` broken. */
async function reloadBroken(page: Page, text: string): Promise<void> {
  await setBroken(page, text);
  await page.reload();
  await wentWrong(page).waitFor();
}

async function tryAgain(page: Page): Promise<void> {
  await setBroken(page, "");
  await page.getByRole("button", { name: "Try again" }).click();
  await wentWrong(page).waitFor({ state: "detached" });
}

function wentWrong(page: Page) {
  return page.getByRole("alert").filter({ hasText: "Couldn't display this." });
}

describe("rendering errors", () => {
  test("each takes its own part of the page along, and that part can be had again", {
    tags: "extra",
  }, async () => {
    const abel = await stage.arrive("abel");
    const { page, context } = abel;
    await context.addInitScript(breakable);
    const told: string[] = [];
    page.on("console", (message) => {
      if (message.type() === "error" && message.text().includes("planted"))
        told.push(message.text());
    });
    await setBroken(page, "Sign in to your team's chat.");
    await page.reload();
    await page.getByRole("heading", { name: "Something went wrong" }).waitFor();
    await hasNoViolations(page);
    expect(told).toHaveLength(1);
    await setBroken(page, "");
    await page.getByRole("button", { name: "Reload page" }).click();

    await abel.signUp();
    await abel.createRoom("belfry");
    await say(page, "first");
    await say(page, "second");
    await delivered(page, "second");
    await composer(page).fill("a draft");

    await reloadBroken(page, "first");
    await page.getByText("second", { exact: true }).waitFor();
    await expect.poll(() => textIn(composer(page))).toBe("a draft");
    await tryAgain(page);
    await page.getByText("first", { exact: true }).waitFor();
    expect(await bodies(page)).toEqual(["first", "second"]);

    await reloadBroken(page, "Room options");
    await page.getByRole("navigation").getByText("belfry").waitFor();
    await hasNoViolations(page, "a room that can't be shown");
    await page.getByRole("button", { name: "All rooms" }).click();
    await page.getByRole("heading", { name: "Welcome" }).waitFor();
    await page.getByRole("link", { name: "belfry" }).click();
    await wentWrong(page).waitFor();
    await tryAgain(page);
    await expect.poll(() => textIn(composer(page))).toBe("a draft");

    await reloadBroken(page, "Direct messages");
    await expect.poll(() => textIn(composer(page))).toBe("a draft");
    await tryAgain(page);
    await page.getByRole("navigation").getByText("belfry").waitFor();

    await setBroken(page, "New line");
    told.length = 0;
    await openShortcuts(page);
    await page.getByRole("dialog", { name: "Something went wrong" }).waitFor();
    await hasNoViolations(page, "a dialog that can't be shown");
    await tryAgain(page);
    await page.getByRole("dialog", { name: "Keyboard" }).waitFor();
    await page.keyboard.press("Escape");
    await composer(page).press("Enter");
    await delivered(page, "a draft");
    expect(told).toHaveLength(1);
  });
});
