// A colleague who knows no English is invited, signs in and works.
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { newSecret, type ParleyClient } from "@parley/client";
import { LANGUAGES, type Language, TAGS } from "@parley/languages";
import { catalogueOf } from "@parley/languages/read";
import { AccountRole } from "@parley/protocol";
import type { Page } from "playwright-core";
import { SMTPServer } from "smtp-server";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { until } from "../../harness/until.ts";
import { PATIENCE_MS, PHONE } from "../chromium.ts";
import { optionsFor } from "../language-options.ts";
import { createRooms } from "../sdk-person.ts";
import { stageForTest } from "../stage.ts";
import { composer, say, textIn } from "../steps/composer.ts";
import { chooseOption } from "../steps/shell.ts";
import { cutOff, DATA, NOT_TRANSLATED, nav, type TextKey, views } from "../steps/tour.ts";

const wordsIn = (all: string): string[] => all.toLowerCase().match(/\p{Script=Latin}{3,}/gu) ?? [];
const wordsOf = (language: Language) =>
  wordsIn(
    Object.entries(catalogueOf(language))
      .flatMap(([key, one]) =>
        key.startsWith("@@") ? [] : one.replace(/\{\w+[,}]( plural, \w+)?|\} \w+ \{/g, " "),
      )
      .join(" "),
  );
const sayerOf = (language: Language) => (key: TextKey) => catalogueOf(language)[key] ?? key;

const ENGLISH = new Set([...wordsOf("en"), "today", "monday", "january", "december"]);
const OWN_WORDS = new Map(TAGS.map((language) => [language, new Set(wordsOf(language))]));

/** The words of our English texts that this language's texts never use. */
function englishIn(language: Language, shown: string): string[] {
  const own = OWN_WORDS.get(language);
  return [...new Set(wordsIn(shown))].filter((word) => ENGLISH.has(word) && !own?.has(word));
}

/** With what is read out, and without what people wrote. */
function textOf(page: Page): Promise<string> {
  return page.evaluate((theirs) => {
    const copy = document.body.cloneNode(true) as HTMLElement;
    for (const one of copy.querySelectorAll(`${theirs}, noscript, .too-old`)) {
      if (one.matches("input, textarea, [data-field]")) one.replaceChildren();
      else one.remove();
    }
    const names = ["aria-label", "title", "placeholder", "aria-placeholder", "alt"];
    const parts = [...copy.querySelectorAll("*")].flatMap((one) => [
      ...names.map((name) => one.getAttribute(name)),
      ...[...one.childNodes].map((node) => node.nodeValue),
    ]);
    return [document.title, ...parts].join(" ");
  }, `${NOT_TRANSLATED}, ${DATA}`);
}

/** For translators: a folder that gets a picture of each view. */
const PICTURES = process.env.PARLEY_TEST_PICTURES;

async function isClean(page: Page, language: Language, view: string): Promise<void> {
  const found = async () => ({
    english: englishIn(language, await textOf(page)),
    cutOff: await cutOff(page),
  });
  const clean = { english: [], cutOff: [] };
  await vi.waitFor(async () => expect(await found(), view).toEqual(clean), PATIENCE_MS);
  if (PICTURES)
    await page.screenshot({ path: `${PICTURES}/${language}/${view.replaceAll("/", " ")}.png` });
}

/** A team with a mail server, whose owner has asked something in its default room. */
async function team() {
  const mails: string[] = [];
  const sink = new SMTPServer({
    authOptional: true,
    disabledCommands: ["STARTTLS"],
    disableReverseLookup: true,
    closeTimeout: 1,
    onData: (stream, _, done) => void text(stream).then((mail) => done(void mails.push(mail))),
  }).on("error", () => {});
  await new Promise<void>((resolve) => sink.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void sink.close());
  const { port } = sink.server.address() as AddressInfo;
  const stage = await stageForTest({
    settings: `mail: {host: 127.0.0.1, port: ${port}, from: chat@a.org}`,
  });
  const owner = await stage.client("olga");
  const [roomId = 0] = await createRooms(owner, ["kyoto"]);
  await owner.call("setRoomRules", { roomId, isDefault: true });
  await owner.send(roomId, "1 + 1?");
  const browse = (locale: string, path: string) =>
    stage.arrive(locale, { device: { locale }, path });
  const nextMail = async () => {
    await until(() => mails.length > 0, "a mail");
    return plainPartOf(mails.shift() ?? "");
  };
  return { stage, owner, roomId, browse, nextMail, origin: stage.originOf(1) };
}

function plainPartOf(mail: string): string {
  const [, encoding, body = ""] =
    /text\/plain.*?Encoding: ([\w-]+)\r\n\r\n(.*?)\r\n--/s.exec(mail) ?? [];
  if (encoding === "base64") return Buffer.from(body, "base64").toString();
  return decodeURIComponent(
    body.replaceAll("=\r\n", "").replaceAll("%", "%25").replaceAll("=", "%"),
  );
}

async function invite(owner: ParleyClient, username: string, displayName: string): Promise<void> {
  await owner.call("createAccount", {
    username,
    displayName,
    email: `${username}@a.org`,
    secret: newSecret(),
  });
  await owner.call("mailLink", { username });
}

async function journey(language: Language): Promise<void> {
  const { owner, roomId, browse, nextMail } = await team();
  const said = sayerOf(language);
  await owner.call("updateTeam", { name: "Acme", language });
  await invite(owner, "yuki", "Yuki {0} \u200f{");
  const mail = await nextMail();
  const [link = ""] = /http:\S+/.exec(mail) ?? [];
  expect(mail).toContain(said("mail.inviteLink"));
  expect(englishIn(language, mail.replace(link, ""))).toEqual([]);

  const { page } = await browse(language, link);
  const look = (view: string) => isClean(page, language, view);
  await page.getByLabel(said("passwordLink.new"), { exact: true }).fill("a long password");
  await look("the invitation");
  await page.getByRole("button", { name: said("passwordLink.join") }).click();
  await nav(page).locator("a.room").click();
  await say(page, "2");
  await expect
    .poll(async () => (await owner.call("history", { roomId })).messages.at(-1)?.body)
    .toBe("2");
  expect(await page.locator("html").getAttribute("dir")).toBe(language === "ar" ? "rtl" : "ltr");

  await views(page, said, look);
  await owner.call("setAccountRole", { username: "yuki", role: 3 });
  await page.goto(new URL("/admin", link).href);
  await page.locator(".screens a").first().waitFor();
  const screens = await page
    .locator(".screens a")
    .evaluateAll((all) => all.map((one) => one.getAttribute("href")));
  for (const href of screens.filter((one) => one?.startsWith("/admin"))) {
    await page.locator(`.screens a[href="${href}"]`).click();
    await page.locator(`.screens a[href="${href}"][aria-current]`).waitFor();
    // Its details are the servers' own words.
    if (!href?.endsWith("audit-log")) await look(`the console's ${href}`);
  }
  await page.setViewportSize(PHONE);
  await page.goto(new URL(`/r/${roomId}`, link).href);
  await composer(page).waitFor();
  await look("a room on a phone");
  await page.getByRole("button", { name: said("room.back"), exact: true }).click();
  await look("the sidebar on a phone");
  await nav(page)
    .getByRole("button", { name: said("sidebar.account"), exact: true })
    .click();
  await page.getByRole("dialog").waitFor();
  await look("the account on a phone");
}

describe("languages", () => {
  for (const language of TAGS.filter((tag) => tag !== "en")) {
    test(
      `from the invitation to a first answer, all is in ${language}, and has room`,
      optionsFor(language),
      () => journey(language),
    );
  }

  test("a choice applies at once, works offline, and reaches other browsers and the emails", {
    tags: "extra",
  }, async () => {
    const { stage, owner, roomId, browse, nextMail, origin } = await team();
    const { page } = await stage.browserOf(owner, {
      path: `/r/${roomId}`,
      hasWorker: true,
    });
    await composer(page).fill("1234");
    await nav(page).getByRole("button", { name: "Account", exact: true }).click();
    await chooseOption(page.getByRole("button", { name: "Language" }), LANGUAGES.ja);
    await page.getByRole("dialog").getByText(sayerOf("ja")("profile.language")).waitFor();
    await isClean(page, "ja", "the open dialog, and the room behind it");
    await page.keyboard.press("Escape");
    await expect.poll(() => textIn(composer(page))).toBe("1234");

    const stored = () =>
      page.evaluate(async () => {
        const all = await Promise.all(
          (await caches.keys()).map(async (name) => (await caches.open(name)).keys()),
        );
        return all
          .flat()
          .flatMap(({ url }) => /language-([\w-]+?-(?:texts|emoji))/.exec(url)?.[1] ?? [])
          .sort();
      });
    await expect.poll(stored).toEqual(["ja-emoji", "ja-texts"]);
    await composer(page).fill("/remind 明日9時 会議");
    await composer(page).press("Enter");
    await expect
      .poll(() => page.locator(".when [type=datetime-local]").inputValue())
      .toMatch(/T09:00$/);
    await page.getByRole("dialog").getByRole("button", { name: /9:00/ }).click();
    await expect.poll(async () => (await owner.call("listLater")).items[0]?.text).toBe("会議");
    await composer(page).pressSequentially(":ろけっと");
    await page.getByRole("option", { name: "rocket" }).first().waitFor();

    await owner.call("setOwnEmail", { email: "olga@a.org", password: "a long password" });
    const mail = await nextMail();
    expect(mail).toContain(sayerOf("ja")("mail.confirmNot"));
    expect(await (await fetch(/http:\S+/.exec(mail)?.[0] ?? "")).text()).toContain(
      sayerOf("ja")("mailPage.confirmQuestion"),
    );
    const other = (await browse("de-CH", origin)).page;
    await other.getByLabel(sayerOf("de")("signIn.usernameOrEmail")).fill("olga");
    await other
      .getByLabel(sayerOf("de")("signIn.password"), { exact: true })
      .fill("a long password");
    await other.keyboard.press("Enter");
    await other.locator('html[lang="ja"]').waitFor();

    stage.cluster.kill(1);
    await page.reload();
    await page.locator('html[lang="ja"]').waitFor();
  });

  test("a room's notice that its bot has stopped is translated, and a server's error by its id", async () => {
    const german = sayerOf("de");
    const { stage, owner, roomId } = await team();
    const leaver = await stage.client("lea");
    await owner.call("setAccountRole", { username: "lea", role: AccountRole.ACCOUNT_ROLE_ADMIN });
    const botId = (await leaver.call("createBot", { name: "robo" })).account?.id ?? 0;
    await leaver.call("createBotToken", { botId, kind: 1, secret: newSecret() });
    await owner.call("inviteMember", { roomId, username: "robo" });
    await owner.call("setProfileDetails", { language: "de" });
    await owner.call("setAccountRole", { username: "lea", role: AccountRole.ACCOUNT_ROLE_GUEST });
    const { page } = await stage.browserOf(owner, { path: `/r/${roomId}` });
    await page.locator(".body", { hasText: german("server.botStopped") }).waitFor();

    // Without the released wordings, only the id can lead to the translation.
    const body = "export const recogniseSentence = () => undefined;";
    await page.route("**/assets/sentences-*", (route) =>
      route.fulfill({ contentType: "text/javascript", body }),
    );
    const replaced = page.waitForResponse(/assets\/sentences-/);
    await page.goto(`${stage.originOf(1)}/device`);
    await replaced;
    await page.getByLabel(german("device.code")).fill("BCDF-BCDF-BCDF");
    await page.getByRole("button", { name: german("device.confirm") }).click();
    await page.getByText(german("server.deviceTypo")).waitFor();
  });

  test("an unknown locale and a missing catalogue give English, and pt-PT gives Portuguese", async () => {
    const { browse, origin } = await team();
    const signIn = (page: Page, language: Language) =>
      page.getByRole("button", { name: sayerOf(language)("signIn.enter"), exact: true }).waitFor();
    await signIn((await browse("pt-PT", origin)).page, "pt-BR");
    await signIn((await browse("tlh", origin)).page, "en");
    const { page } = await browse("de", "about:blank");
    await page.route("**/language-de-texts-*", (route) => route.abort());
    await page.goto(origin);
    await signIn(page, "en");
    await page.unrouteAll();
    await page.evaluate(() => dispatchEvent(new Event("online")));
    await signIn(page, "de");
  });
});
