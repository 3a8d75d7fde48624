// The README's "Five minutes", in its printed order, in terminals and a browser. It runs alone,
// because it takes the default ports.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { PARLEY } from "../harness/command.ts";
import { CHROMIUM, launchChromium, Person } from "./chromium.ts";
import { say } from "./steps/composer.ts";
import { signIn } from "./steps/shell.ts";

const SLOWLY = { timeout: 120_000 };
const README = readFileSync(join(import.meta.dirname, "../../README.md"), "utf8");
const STEPS = (/^## Five minutes\n\n(.*?)\n\n/ms.exec(README)?.[1] ?? "").split(/^\d\. /m);

/** Fails if that step no longer prints these words. */
function inStep(step: number, words: string): string {
  expect(STEPS[step]).toContain(`\`${words}\``);
  return words;
}

function terminalWith(line: string, cwd: string) {
  // What `npm start` sets up is there already.
  const words = line.replace(/^npm start( --(?= ))?/, "dev").replace(/^npx parley /, "");
  const env = { ...process.env, SHELL: "/bin/sh", NODE: process.execPath, PARLEY };
  const command = `stty cols 200 rows 50; exec "$NODE" "$PARLEY" ${words}`;
  const child = spawn("script", ["-qfec", command, "/dev/null"], {
    cwd,
    env: { ...env, XDG_STATE_HOME: mkdtempSync(join(cwd, "state-")) },
  });
  const ended = once(child, "close").then(([code]) => code);
  onTestFinished(async () => {
    child.kill();
    await ended;
  });
  let [output, readTo] = ["", 0];
  child.stdout.setEncoding("utf8").on("data", (text) => (output += text));
  const screen = () => stripVTControlCharacters(output);
  /** Waits for this after what was last waited for, and returns its first group. */
  async function shows(pattern: RegExp): Promise<string> {
    await expect.poll(() => screen().slice(readTo), SLOWLY).toMatch(pattern);
    const found = pattern.exec(screen().slice(readTo));
    readTo += (found?.index ?? 0) + (found?.[0].length ?? 0);
    return found?.[1] ?? "";
  }
  const press = (keys: string) => void child.stdin.write(keys);
  const enter = (text: string) => press(`${text}\r`);
  async function stop(): Promise<void> {
    press("\u0003");
    expect(await ended).toBe(0);
  }
  return { shows, press, enter, stop, ended, screen };
}

async function start(line: string, cwd: string) {
  const terminal = terminalWith(line, cwd);
  await terminal.shows(/stop all/);
  const pages = Array.from(terminal.screen().matchAll(/HTTP (http\S+)/g), ([, page]) => `${page}`);
  expect(pages).toHaveLength(5);
  const page = (node: number) => pages[node - 1] ?? "";
  return { ...terminal, page };
}

async function signUpInTerminal(line: string, username: string, cwd: string) {
  const chat = terminalWith(line, cwd);
  const offer = line.includes("--register") ? [] : [[/\[y\/N\]/, "y"] as const];
  for (const [question, answer] of [
    [/Username: /, username],
    [/Password: /, "8 or more"],
    ...offer,
    [/Confirm password: /, "8 or more"],
  ] as const) {
    await chat.shows(question);
    chat.enter(answer);
  }
  await chat.shows(/\/help/);
  return chat;
}

test('the README\'s "Five minutes"', { timeout: 600_000 }, async ({ skip }) => {
  skip(CHROMIUM === undefined, "there is no Chromium");
  skip(process.platform !== "linux" || !existsSync("/usr/bin/script"), "it needs Linux's script");
  expect(STEPS.slice(1), "the steps that this test knows").toHaveLength(7);
  const cwd = mkdtempSync(join(tmpdir(), "parley-five-"));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true, maxRetries: 5 }));
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const bodies = ({ page }: Person) => page.locator(".message .body").allInnerTexts();
  const sees = (person: Person, text: string) =>
    expect.poll(() => bodies(person), SLOWLY).toContain(text);

  const first = await start(inStep(1, "npm start"), cwd);
  const ann = await Person.arrive(browser, "ann", first.page(1));
  await ann.setUpTeam();
  await ann.createRoom("garden");
  const bob = await Person.arrive(browser, "bob", first.page(2));
  await bob.signUp();
  await bob.joinRoom("garden");
  await say(bob.page, "hello");
  await sees(ann, "hello");

  const cy = await signUpInTerminal(inStep(2, "npx parley chat --register"), "cy", cwd);
  expect(cy.screen()).not.toContain("Wrong username");
  cy.enter(inStep(2, "/create lobby"));
  await cy.shows(/lobby> /);
  // `npm start` suggests the command without the option, which must lead to an account too.
  const dee = await signUpInTerminal("npx parley chat", "dee", cwd);
  dee.enter(inStep(2, "/join lobby"));
  await dee.shows(/lobby> /);
  dee.enter("good morning");
  await cy.shows(/good morning/);
  cy.enter(inStep(2, "/help"));
  await cy.shows(/\/quit/);

  const link = new RegExp(`${inStep(3, "break it")} +(\\S+)`).exec(first.screen())?.[1];
  const panel = await ann.tab(link ?? "");
  await panel.locator("#checker").click();
  const count = async (name: string) =>
    Number((await panel.locator(`[data-count="${name}"]`).textContent())?.replace(/\D/g, ""));
  await expect.poll(() => count("acknowledged"), SLOWLY).toBeGreaterThan(0);
  first.press(inStep(3, "2") + inStep(3, "k"));
  await first.shows(/4 of 5 nodes running/);
  // The panel may learn of the kill later than the terminal.
  const leading = panel.locator('li[data-state="running"]', {
    hasText: "leader",
    hasNot: panel.getByText("node 2", { exact: true }),
  });
  const leader = (await leading.locator("strong").textContent())?.replace(/\D/g, "");
  first.press(`${leader}k`);
  await first.shows(/3 of 5 nodes running/);
  await say(bob.page, "two are down");
  await sees(ann, "two are down");

  const third = ["3", "4"].find((node) => node !== leader);
  first.press(`${third}k`);
  await first.shows(/no majority/);
  await say(bob.page, "this one waits");
  await sees(bob, "this one waits");
  expect(await bodies(ann)).toEqual(["hello", "two are down"]);
  first.press(`2${inStep(4, "r")}`);
  await expect.poll(() => bodies(ann), SLOWLY).toEqual(["hello", "two are down", "this one waits"]);
  await panel.locator("#checker").click();
  await panel.getByRole("button", { name: "Start the checker" }).waitFor();
  expect([await count("lost"), await count("doubled")]).toEqual([0, 0]);

  const status = terminalWith(inStep(5, "npx parley status"), cwd);
  await status.shows(/leader/);
  await status.ended;

  for (const chat of [cy, dee]) chat.enter("/quit");
  await Promise.all([cy.ended, dee.ended]);
  await Promise.all([ann, bob].map(({ context }) => context.close()));
  await first.stop();
  const demo = await start(inStep(6, "npm start -- --demo"), cwd);
  const password = /sign in as .* with "(.+)"/.exec(demo.screen())?.[1];
  const ada = await Person.arrive(browser, inStep(6, "ada"), demo.page(1));
  await signIn(ada.page, ada.name, password);
  await ada.page.getByText("alerts").first().waitFor();
  expect(await terminalWith("npx parley dev-control status", cwd).ended).toBe(0);
  await ada.context.close();
  await demo.stop();

  const again = await start(inStep(7, "npm start"), cwd);
  const back = await Person.arrive(browser, "ann", again.page(1));
  await signIn(back.page, "ada", password);
  await back.page.getByText("Incorrect username or password").waitFor();
  await signIn(back.page, "ann");
  await back.page.getByRole("link", { name: "garden" }).first().click();
  await sees(back, "this one waits");
  await back.context.close();
  await again.stop();
  const fresh = await start(inStep(7, "npm start -- --fresh"), cwd);
  await (await Person.arrive(browser, "ann", fresh.page(1))).setUpTeam();
  await fresh.stop();
});
