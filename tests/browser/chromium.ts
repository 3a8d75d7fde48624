// A real Chromium, and people in it who use the page as people do.
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import {
  type Browser,
  type BrowserContext,
  chromium,
  type Disposable,
  type Page,
} from "playwright-core";
import { expect } from "vitest";
import { createRoom, joinRoom, signUp } from "./steps/shell.ts";

const NAMED = process.env.PARLEY_CHROMIUM ?? "";
const isThere = (path: string) => path !== "" && existsSync(path);

/** With all that its user can set in it. Undefined = there is none here, and what needs it skips (npm test says so before it begins). */
export const WHOLE_CHROMIUM = [
  NAMED,
  "/usr/bin/chromium",
  "/usr/bin/chromium-browser",
  "/usr/bin/google-chrome",
].find(isThere);

/** Without windows and settings, if that is there: half again as fast. Undefined = none. */
export const CHROMIUM = [NAMED, "/usr/bin/chromium-headless-shell", WHOLE_CHROMIUM ?? ""].find(
  isThere,
);

/** The script that puts axe into a page: of the package's own dependency, because the package itself puts it there anew for each look. */
const AXE_PACKAGE = createRequire(import.meta.url).resolve("@axe-core/playwright");
const AXE = readFileSync(createRequire(AXE_PACKAGE).resolve("axe-core/axe.min.js"), "utf8");

/** As much of it as is used here. */
interface Axe {
  run(options: object): Promise<{
    readonly violations: readonly {
      readonly id: string;
      readonly nodes: readonly { readonly html: string }[];
    }[];
  }>;
}

/** Leads to this machine. A browser trusts a page that comes from there with less than one from 127.0.0.1. */
export const ELSEWHERE = "chat.example.org";

export const CHROMIUM_ARGS = [
  "--no-sandbox",
  // No page here lives for long enough to make good for the time that it takes to optimise its code.
  "--js-flags=--no-maglev --no-turbofan",
  "--disable-background-networking",
  `--host-resolver-rules=MAP ${ELSEWHERE} 127.0.0.1`,
];

export function launchChromium(more: readonly string[] = []): Promise<Browser> {
  return chromium.launch({ executablePath: CHROMIUM ?? "", args: [...CHROMIUM_ARGS, ...more] });
}

/** Generous: the machines are slow at times. */
export const PATIENCE_MS = 60_000;

export const VIEWPORT = { width: 1200, height: 760 };
export const PHONE = { width: 390, height: 780 };

/** A person with a browser of their own: storage, workers and tabs are shared with nobody. */
export class Person {
  readonly name: string;
  readonly context: BrowserContext;
  readonly page: Page;
  /** What the pages complained about. */
  readonly complaints: string[] = [];
  /** `alert`, `confirm`, `prompt`: what stood in the way. */
  readonly modals: string[] = [];

  private constructor(name: string, context: BrowserContext, page: Page) {
    this.name = name;
    this.context = context;
    this.page = page;
    this.#watch(page);
  }

  static async arrive(browser: Browser, name: string, origin: string): Promise<Person> {
    return Person.in(await browser.newContext({ viewport: VIEWPORT }), name, origin);
  }

  /** With a browser that was set up for them, in its first tab. `prepare`: what the first load finds there, and no later one. */
  static async in(
    context: BrowserContext,
    name: string,
    url: string,
    prepare?: (page: Page) => Promise<Disposable>,
  ): Promise<Person> {
    context.setDefaultTimeout(PATIENCE_MS);
    const page = context.pages()[0] ?? (await context.newPage());
    const person = new Person(name, context, page);
    const prepared = await prepare?.(page);
    await page.goto(url);
    await prepared?.dispose();
    return person;
  }

  /** The clicks on its page from now on, in `clicks`: journeys have bounds. Before the page is loaded. */
  async countClicks(): Promise<{ readonly clicks: number }> {
    const counted = { clicks: 0 };
    this.page.on("console", (message) => {
      if (message.text() === "a click") counted.clicks += 1;
    });
    await this.page.addInitScript(() =>
      addEventListener("click", (event) => event.isTrusted && console.log("a click"), true),
    );
    return counted;
  }

  /** Another tab of the same browser. */
  async tab(url: string): Promise<Page> {
    const page = await this.context.newPage();
    this.#watch(page);
    await page.goto(url);
    return page;
  }

  #watch(page: Page): void {
    page.on("pageerror", (error) => this.complaints.push(error.message));
    page.on("dialog", (dialog) => {
      this.modals.push(dialog.message());
      void dialog.accept();
    });
  }

  signUp(setupToken?: string): Promise<void> {
    return signUp(this.page, this.name, setupToken);
  }

  createRoom(name: string): Promise<void> {
    return createRoom(this.page, name);
  }

  joinRoom(name: string): Promise<void> {
    return joinRoom(this.page, name);
  }
}

/** As it is: Playwright's `evaluate` would hand it over as an argument, which takes twice as long. */
async function putAxe(page: Page): Promise<void> {
  const session = await page.context().newCDPSession(page);
  await session.send("Runtime.evaluate", { expression: AXE });
  await session.detach();
}

/** Of axe's rules, those whose outcome depends on colours. */
export const COLOUR_RULES = ["color-contrast", "link-in-text-block"];

/**
 * Nothing that a screen reader or a keyboard would stumble over, once the page shows itself; `what` was looked at, for the failure. `rules`: only these
 * of axe's; left out: all. It looks from within the page: a second page, opened and closed for it, can take the focus along when it goes, and Chromium
 * then gives it to the first thing on the page.
 */
export async function hasNoViolations(
  page: Page,
  what = "",
  rules: readonly string[] = [],
): Promise<void> {
  // Every view has its heading there. Until then there is nothing to find fault with but that.
  await page.locator("main h1").filter({ visible: true }).first().waitFor();
  if (!(await page.evaluate(() => "axe" in globalThis))) await putAxe(page);
  const found = await page.evaluate(
    async (only) => {
      const { axe } = globalThis as unknown as { readonly axe: Axe };
      const { violations } = await axe.run({
        // To tell of all that is well takes as long as to look.
        resultTypes: ["violations"],
        // WCAG 2.2 AA, which axe leaves out by itself.
        rules: { "target-size": { enabled: true } },
        ...(only.length === 0 ? {} : { runOnly: { type: "rule", values: only } }),
      });
      return violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html ?? ""}`);
    },
    [...rules],
  );
  expect(found, what).toEqual([]);
}

/** In both schemes, beginning with the one that it has; they differ in nothing but colours. */
export async function isReadable(page: Page, what: string): Promise<void> {
  const isDark = await page.evaluate(() => matchMedia("(prefers-color-scheme: dark)").matches);
  const [now, then] = isDark ? (["dark", "light"] as const) : (["light", "dark"] as const);
  await hasNoViolations(page, `${what}, ${now}`);
  await page.emulateMedia({ colorScheme: then });
  await hasNoViolations(page, `${what}, ${then}`, COLOUR_RULES);
}
