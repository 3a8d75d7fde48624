// An owner who never opens a terminal moves a team in, and corrects a slip on the way.
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";
import { MAIL_PASSWORD, MailServer } from "../../harness/outside.ts";
import { writeZip } from "../../harness/slack-export.ts";
import { said, ts } from "../../import-export/quirks.ts";
import { hasNoViolations } from "../chromium.ts";
import { stageForTest } from "../stage.ts";
import { composer } from "../steps/composer.ts";
import { delivered } from "../steps/messages.ts";
import { fillSignUp, openConsole } from "../steps/shell.ts";

const members = ["UANN", "UBEN", "ULEE"];
const workspace = (fileHost: string) => ({
  "users.json": [
    { id: "UANN", name: "ann" },
    { id: "UBEN", name: "ben", real_name: "x;=1+1;", parley: { admin: true } },
    { id: "ULEE", name: "lee", profile: { real_name: "Ann Lee", email: "lee@example.org" } },
  ],
  "channels.json": [{ id: "C1", name: "general", members }],
  "groups.json": [{ id: "G1", name: "légal", members: ["UANN", "ULEE"] }],
  "general/2020-03-02.json": [
    said(1, "Who has the contract?", { thread_ts: ts(1) }),
    said(2, "I'm looking", { user: "ULEE", thread_ts: ts(1) }),
  ],
  "légal/2020-03-02.json": [
    said(3, "My draft", {
      user: "ULEE",
      files: [
        { id: "F1", name: "draft.txt" },
        { id: "F2", name: "signed.txt", url_private: `${fileHost}/signed?t=xoxe-1` },
        { id: "F3", name: "gone.txt", url_private: `${fileHost}/gone` },
        {
          id: "F4",
          name: "foreign.txt",
          url_private: `${fileHost.replace("127.0.0.1", "localhost")}/foreign`,
        },
      ],
    }),
  ],
  "__uploads/F1/draft.txt": "bytes",
});

async function slackFiles() {
  const asked: string[] = [];
  let release = () => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  const server = createServer(async ({ url = "" }, answer) => {
    asked.push(url);
    await released;
    answer.writeHead(url === "/gone" ? 404 : 200).end("signed");
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  return { asked, release, origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

const press = (page: Page, name: string) =>
  page.getByRole("button", { name, exact: true }).last().click();

test("a team moves in from Slack", { tags: "extra" }, async () => {
  const mail = new MailServer();
  const folder = mkdtempSync(join(tmpdir(), "parley-move-"));
  process.env.PARLEY_MAIL_PASSWORD = MAIL_PASSWORD;
  const files = await slackFiles();
  const settings = `mail: ${JSON.stringify(await mail.start())}\nimport: {file_host: "${files.origin}"}`;
  onTestFinished(() => {
    mail.stop();
    rmSync(folder, { recursive: true });
  });
  const stage = await stageForTest({ settings });
  const ann = await stage.arrive("ann");
  const { page } = ann;
  await page.getByLabel("Team name").fill("Stargazers");
  await fillSignUp(page, "ann");
  await press(page, "Create team");
  await press(page, "Import history");
  await page.getByRole("heading", { name: "Import history" }).waitFor();

  await page.getByRole("link", { name: "general" }).click();
  await composer(page).fill("hello");
  await page.keyboard.press("Enter");
  await delivered(page, "hello");
  await openConsole(page, "People");
  await press(page, "Invite people");
  await page.getByRole("dialog").getByRole("textbox").first().fill("ann.lee@example.org");
  await press(page, "Continue");
  await page.getByRole("dialog").getByRole("button", { name: "Invite" }).click();
  await expect.poll(() => mail.recipients).toEqual(["ann.lee@example.org"]);
  await page.keyboard.press("Escape");

  await openConsole(page, "Import history");
  const zip = await writeZip(join(folder, "slack.zip"), Object.entries(workspace(files.origin)));
  await page.getByLabel("Choose the zip").setInputFiles({
    name: "cut.zip",
    mimeType: "application/zip",
    buffer: readFileSync(zip).subarray(0, -30),
  });
  await page.getByText("it's cut short").waitFor();
  await page.getByLabel("Choose the zip").setInputFiles(zip);
  await page.getByText("who has the same username").waitFor();
  await page.getByText("Merge the two rooms").waitFor();
  await page.getByText(/with the admin role: .?ben/).waitFor();
  await page
    .getByText(/Owners: .*ann/)
    .first()
    .waitFor();
  const account = page.getByLabel(/Account for .?lee/);
  await account.fill("Ann Lee");
  await account.blur();
  await page.getByText('"Ann Lee" is not a username').waitFor();
  await expect
    .poll(() => page.getByRole("button", { name: "Start the import" }).isDisabled())
    .toBe(true);
  await hasNoViolations(page, "the plan");
  await page.getByText(/Correct the entry of .?Ann Lee \(lee\)/).waitFor();
  await account.fill("ann");
  await account.blur();
  await page.getByText(/gets the private history of .*ann.* and .*Ann Lee/).waitFor();
  const start = page.getByRole("button", { name: "Start the import" });
  await expect.poll(() => start.isDisabled()).toBe(true);
  await page.getByRole("switch", { name: /same person/ }).check();
  await expect.poll(() => start.isEnabled()).toBe(true);
  // This slip is a valid name, so only the plan shows it.
  await account.fill("anne.lee");
  await account.blur();
  await page.getByText(/Gets the new account .*anne\.lee/).waitFor();
  // Until the import ends, a tab that is opened later says that it has not.
  const other = await page.context().newPage();
  await press(page, "Start the import");
  await expect.poll(() => files.asked).toHaveLength(1);
  await other.goto(page.url());
  await other.getByText(/The import of .?slack\.zip.? hasn't finished/).waitFor();
  await other.close();
  files.release();
  await page.getByText("Messages added this time: 3").waitFor();
  await page.getByText(/with the admin role: .?ben/).waitFor();
  await page.getByText("their host answers 404").waitFor();
  await page.getByText("on a host that files are not fetched from").waitFor();

  await press(page, "Give history");
  await page.getByRole("combobox", { name: "Imported account" }).fill("anne.lee");
  await page.getByRole("option", { name: /@anne\.lee/ }).click();
  await page.getByRole("combobox", { name: "Receiver" }).fill("ann.lee");
  await page.getByRole("option", { name: /@ann\.lee/ }).click();
  await press(page, "Next");
  await page.getByText(/conversations of .*Ann Lee.*@anne\.lee/).waitFor();
  await press(page, "Give history");
  await page.getByText(/has the history of/).waitFor();
  await page.keyboard.press("Escape");
  await page.getByText("2 people have never signed in").waitFor();
  const download = page.waitForEvent("download");
  await press(page, "Invite everybody");
  expect(readFileSync(await (await download).path(), "utf8")).toMatch(
    /^ben,x;'=1\+1;,.*\/password#/m,
  );
  await expect.poll(() => mail.texts).toHaveLength(2);
  await hasNoViolations(page, "the report");

  const [link = ""] = /http\S+\/password#[\w-]+/.exec(mail.texts[1] ?? "") ?? [];
  const lee = await stage.arrive("lee", { path: link });
  await lee.page
    .getByLabel(/password/i)
    .first()
    .fill("a long password");
  await lee.page.keyboard.press("Enter");
  await lee.page.getByRole("link", { name: "légal" }).click();
  await lee.page.locator(".message", { hasText: /ann\.lee.*My draft.*draft\.txt/s }).waitFor();
  await lee.page.getByRole("button", { name: "Save signed.txt" }).waitFor();
  const { token } = JSON.parse(await lee.page.evaluate(() => localStorage["parley:sign-in"]));
  const body = JSON.stringify({ token, url: `${files.origin}/signed` });
  const refused = await fetch(`${stage.originOf(1)}/imports/file`, { method: "POST", body });
  expect([refused.status, files.asked]).toEqual([403, ["/signed?t=xoxe-1", "/gone"]]);

  await page.getByRole("link", { name: "general" }).click();
  await page.locator(".message", { hasText: "hello" }).waitFor();
  await page.getByText("1 reply").click();
  await page.getByRole("textbox", { name: /Reply/ }).fill("Found it");
  await page.keyboard.press("Enter");
  await lee.page.getByRole("link", { name: /Inbox/ }).click();
  await lee.page.getByText("Found it").first().waitFor();

  await openConsole(page, "Import history");
  await press(page, "Download their links");
  await page.getByText("earlier stop working").waitFor();
  const again = page.waitForEvent("download");
  await press(page, "Download their links");
  await again;
  await press(page, "Undo imports");
  await page.getByText(/This removes 3 messages .* 1 room/).waitFor();
  await press(page, "Undo imports");
  await page.getByText("The imports were undone").waitFor();
});
