// A new administrator's first hour, with a real provider: from an empty cluster to colleagues in
// it.

import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import type { ParleyClient } from "@parley/client";
import { TOTP } from "otpauth";
import type { Page } from "playwright-core";
import { describe, expect, onTestFinished, test } from "vitest";
import { ParleyProcess } from "../../harness/command.ts";
import { TestProvider } from "../../harness/provider.ts";
import { hasNoViolations } from "../chromium.ts";
import { type Stage, stageForTest } from "../stage.ts";
import { say } from "../steps/composer.ts";
import { actOn, delivered, messageList } from "../steps/messages.ts";
import {
  confirming,
  fromRoomMenu,
  fullyLoaded,
  manage,
  openAccount,
  openConsole,
  openScreen,
  pickIn,
} from "../steps/shell.ts";

const PASSWORD = "a long password";
const LOGO =
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 2 2"><circle cx="1" cy="1" r="1" fill="teal"/></svg>';

const press = (page: Page, name: string) =>
  page.getByRole("button", { name, exact: true }).last().click();
const fill = (page: Page, label: string, text: string) =>
  page.getByLabel(label, { exact: true }).last().fill(text);

async function atProvider(page: Page, name: string): Promise<void> {
  await fill(page, "Work name", name);
  await page.keyboard.press("Enter");
}

/** A cluster without accounts, and its provider. */
async function company(nodes = 1) {
  const provider = await TestProvider.start();
  onTestFinished(() => provider.close());
  const stage = await stageForTest({ nodes, settings: provider.settings() });
  provider.serve(...stage.cluster.nodes.map(({ id }) => stage.originOf(id)));
  const arrive = async (node = 1): Promise<Page> =>
    (await stage.arrive("a visitor", { node })).page;
  return { stage, provider, arrive };
}

/** Makes the owner and a default room, without a page. */
async function setUp(stage: Stage): Promise<ParleyClient> {
  const boss = await stage.client("boss");
  await boss.call("setRoomRules", { roomId: await stage.enter(boss, "general"), isDefault: true });
  return boss;
}

/** Ada signs on and writes. */
async function signOn(ada: Page): Promise<Page> {
  await press(ada, "Continue with Acme ID");
  await atProvider(ada, "ada");
  await say(ada, "Hello from the provider");
  await fullyLoaded(ada);
  return ada;
}

describe("a company", () => {
  test("is set up on one screen, and a colleague signs on into its default room, and in a terminal by a code", async () => {
    const { stage, arrive } = await company();
    const boss = await arrive();
    await fill(boss, "Team name", "Acme");
    await boss
      .getByLabel("Logo")
      .setInputFiles({ name: "logo.svg", mimeType: "image/svg+xml", buffer: Buffer.from(LOGO) });
    await fill(boss, "Username", "boss");
    await fill(boss, "Password", PASSWORD);
    await press(boss, "Create team");
    const link = await boss.getByLabel("Invite link").inputValue();
    await press(boss, "Open the chat");

    const ada = await signOn(await arrive());
    await messageList(boss).getByText("Hello from the provider").waitFor();
    expect(link).toContain("/join#");
    await expect.poll(() => ada.title()).toBe("#general · Acme");
    await openConsole(boss, "Audit log");
    await boss.getByRole("row", { name: /ada signed in .* single sign-on/ }).waitFor();
    const visitor = await arrive();
    await visitor.getByRole("heading", { name: "Acme" }).waitFor();
    await expect
      .poll(() => visitor.locator("img").evaluate((it: HTMLImageElement) => it.naturalWidth))
      .toBe(120);

    const env = { XDG_STATE_HOME: stage.cluster.dir };
    const login = new ParleyProcess(
      ["login", "--browser", "--server", stage.cluster.addresses.join()],
      { env },
    );
    onTestFinished(() => login.end("SIGKILL"));
    await expect.poll(() => login.stderr).toContain("enter the code");
    await ada.goto(`${stage.originOf(1)}/device`);
    await fill(ada, "Code", login.stderr.trim().slice(-14));
    await hasNoViolations(ada);
    await press(ada, "Confirm");
    await expect.poll(() => login.stdout).toContain("Signed in as ada.");
  });

  test("a sign-on ends at another node when its own is killed", { tags: "extra" }, async () => {
    const { stage, provider, arrive } = await company(3);
    // So slow that a client would ask a second node.
    provider.before = (path) => path === "/token" && delay(1_500);
    await setUp(stage);
    const ada = await signOn(await arrive(2));
    const { page } = await stage.arrive("bea", { node: 3, hasWorker: true });
    await page.evaluate(() => navigator.serviceWorker.ready.then(() => {}));
    await press(page, "Continue with Acme ID");
    await page.getByLabel("Work name").waitFor();
    stage.cluster.kill(3);
    await atProvider(page, "bea");
    await say(page, "My node is gone");
    await messageList(ada).getByText("My node is gone").waitFor();
  });

  test("the console manages people, groups, rooms and calls", { tags: "extra" }, async () => {
    const { stage, arrive } = await company();
    const { page: boss } = await stage.browserOf(await setUp(stage));
    const ada = await signOn(await arrive());
    await openConsole(boss, "People");
    await press(boss, "Invite people");
    const list =
      "Gus Itoo\tgus@example.org\tSales\nhal@, Roe, Bob <bob@example.org>, gus@example.org";
    await fill(boss, "Email addresses", list);
    await press(boss, "Continue");
    await boss.getByText(/Not used: \W?Gus Itoo.*Sales/).waitFor();
    await boss.keyboard.press("Tab");
    await boss.keyboard.type("Gus Ito\n");
    await boss.getByLabel(/Remove\W+row 3/).click();
    await boss.getByRole("switch").check();
    await pickIn(boss, "Rooms", "#gen");
    await press(boss, "Invite");
    expect(await boss.locator(":focus").inputValue()).toBe("hal@");
    await hasNoViolations(boss);
    await boss.locator(":focus").fill("ada@example.com");
    await press(boss, "Invite");
    await boss.locator(".invited li", { hasText: "ada@example.com @ada2" }).waitFor();
    const gus = await arrive();
    await gus.goto(await boss.getByLabel("Invitation of gus@example.org").inputValue());
    await gus.getByText("Welcome! boss has invited you. You'll start in #general.").waitFor();
    await fill(gus, "New password", PASSWORD);
    await press(gus, "Join the team");
    await gus.getByRole("link", { name: "general", exact: true }).waitFor();
    await boss.keyboard.press("Escape");
    await press(boss, "Name");
    await expect
      .poll(() => boss.locator("td a").allTextContents())
      .toEqual(["ada", "ada2", "boss", "Gus Ito"]);
    await boss.getByLabel("Select ada2").check();
    await confirming(boss, () => press(boss, "Deactivate"));
    await boss.getByRole("row", { name: /ada2.* Guest Deactivated/ }).waitFor();
    await boss.getByRole("link", { name: "Gus Ito" }).click();
    await boss.reload();
    await boss.locator(".facts div", { hasText: /Invited by.*boss/ }).waitFor();
    await openScreen(boss, "Groups");
    await press(boss, "New group");
    await fill(boss, "Name", "backend");
    await pickIn(boss, "People", "@ada");
    await pickIn(boss, "People", "Gus I");
    await press(boss, "Save");
    await boss.getByRole("row", { name: /backend/ }).waitFor();
    await say(ada, "@backend, lunch?");
    await ada.locator(".mentioned", { hasText: /^@backend$/ }).waitFor();
    await openScreen(boss, "Rooms");
    // Nothing changes while a name is unknown.
    await manage(boss, "general", "Remove people");
    await pickIn(boss, "People and groups", "Gus");
    await fill(boss, "People and groups", "ada Becker");
    await press(boss, "Remove people");
    await boss.getByRole("status").getByText("Choose “ada Becker” from the suggestions").waitFor();
    await boss.getByRole("row", { name: "#general 4", includeHidden: true }).waitFor();
    await fill(boss, "People and groups", "");
    await press(boss, "Remove people");
    await boss.getByRole("row", { name: "#general 3" }).waitFor();
    await openScreen(boss, "Team");
    await fill(boss, "Meeting link", `${stage.originOf(1)}/livez?{id}`);
    await boss.getByText("Not saved yet.").waitFor();
    await boss.keyboard.press("Enter");
    const [meeting] = await Promise.all([
      ada.context().waitForEvent("page"),
      fromRoomMenu(ada, "Start a meeting"),
    ]);
    await messageList(ada).getByText(`Join my meeting: ${meeting.url()}`).waitFor();
    await meeting.close();
    await openScreen(boss, "Rooms");
    await manage(boss, "general", "Edit room");
    await boss.getByRole("switch", { name: /Only admins post/ }).check();
    await press(boss, "Save");
    await ada.getByText("Only admins post here.").waitFor();
    for (const tab of [
      "Overview",
      "People",
      "Rooms",
      "Groups",
      "Team",
      "Sign-in",
      "Storage",
      "Integrations",
      "Audit log",
    ]) {
      await openScreen(boss, tab);
      await hasNoViolations(boss, tab);
    }
    await openScreen(boss, "Storage");
    const quota = boss.getByLabel("Space for all files");
    await expect.poll(() => quota.inputValue()).toBe("8");
    await quota.fill("");
    await quota.press("Enter");
    await boss.getByText("Saved.").first().waitFor();
    await openScreen(boss, "Overview");
    await boss.getByText("no limit").waitFor();
    await openScreen(boss, "Audit log");
    const [download] = await Promise.all([
      boss.waitForEvent("download"),
      press(boss, "Export CSV"),
    ]);
    expect(readFileSync(await download.path(), "utf8")).toContain('"boss","room.rules"');
    await openScreen(boss, "People");
    await confirming(boss, () => manage(boss, "ada", "Admin"));
    await ada.getByRole("link", { name: "Administration" }).waitFor();
    await confirming(boss, () => manage(boss, "ada", "Deactivate"));
    await press(ada, "Continue with Acme ID");
    await ada.getByText("The account ada is deactivated.").waitFor();
  });

  test("the owner connects, turns passwords off, and gets in while the provider is down, as the console says", async () => {
    const { stage, provider, arrive } = await company();
    const { page: boss } = await stage.browserOf(await setUp(stage));
    await openConsole(boss, "Sign-in");
    await openAccount(boss, "Security");
    await press(boss, "Add second factor");
    await press(boss, "Connect");
    await atProvider(boss, "chief");
    await fill(boss, "Password", PASSWORD);
    await press(boss, "Connect");
    await boss.getByText("Your account is connected.").waitFor();
    await openScreen(boss, "Sign-in");
    await confirming(boss, () => boss.getByRole("switch", { name: /Allow passwords/ }).click());
    await boss.getByText("Saved.").waitFor();
    provider.before = () => "down";
    const withPassword = async () => {
      const page = await arrive();
      await press(page, "Admins: use a password");
      await fill(page, "Username or email address", "boss");
      await fill(page, "Password", PASSWORD);
      await press(page, "Sign in");
      return page;
    };
    const first = await withPassword();
    const secret = ((await first.locator(".factor code").textContent()) ?? "").replaceAll(" ", "");
    await hasNoViolations(first);
    await fill(first, "Code", new TOTP({ secret }).generate());
    await press(first, "Sign in");
    const [recoveryCode = ""] = ((await first.locator(".factor pre").textContent()) ?? "").split(
      "\n",
    );
    const second = await withPassword();
    await fill(second, "Code", recoveryCode);
    await press(second, "Sign in");
    const row = second.getByRole("row", { name: /Identity provider Failing since .* on node 1/ });
    await openConsole(second, "Overview");
    // It shows after the next probe, which may be half a minute away.
    await second
      .getByRole("table", { name: "Outside services" })
      .locator(row)
      .waitFor({ timeout: 100_000 });
    await hasNoViolations(second);
  });
});

describe("a team", () => {
  test("a custom emoji shows in messages and reactions; people save their own data as a zip; retention says what would go, and then it leaves the page", {
    tags: "extra",
  }, async () => {
    const stage = await stageForTest();
    const { page: boss } = await stage.member("boss", { room: "general" });
    const { page: ada } = await stage.member("ada", { room: "general" });
    await say(ada, "Hello, all");
    await delivered(ada, "Hello, all");
    await openConsole(boss, "Emoji");
    await boss
      .getByLabel("Add pictures")
      .setInputFiles({ name: "Ship It.svg", mimeType: "image/svg+xml", buffer: Buffer.from(LOGO) });
    await boss.getByRole("img", { name: ":ship_it:" }).waitFor();
    await say(ada, "At 10:30:45 :ship_it: :unknown:");
    const pictures = messageList(ada).getByRole("img", { name: ":ship_it:" });
    await pictures.waitFor();
    await actOn(ada.locator(".message", { hasText: "At 10:30:45" }), "Add reaction");
    await ada.getByRole("gridcell", { name: "ship_it" }).waitFor();
    await ada.getByRole("gridcell", { name: "ship_it" }).click();
    await ada.getByRole("button", { name: ":ship_it:, 1" }).getByRole("img").waitFor();

    await openAccount(ada, "Security");
    const [saved] = await Promise.all([ada.waitForEvent("download"), press(ada, "Export my data")]);
    const zip = readFileSync(await saved.path(), "utf8");
    expect(zip).toMatch(/^PK.*users\.json.*Hello, all.*channels\.json/s);
    await hasNoViolations(ada);
    await ada.keyboard.press("Escape");

    await openScreen(boss, "Storage");
    await press(boss, "Retention");
    await fill(boss, "Days to keep messages", "0.0001");
    await press(boss, "Save");
    await boss.getByText(/deleted now/).waitFor();
    await press(boss, "Delete old messages");
    await expect.poll(() => ada.getByText("Hello, all").count()).toBe(0);
  });
});
