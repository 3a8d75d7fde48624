// What a person does in a tab, by real clicks and keys.
import { until } from "../../../harness/until.ts";
import { AXE, findViolations } from "../../chromium.ts";
import type { Driver } from "./engine.ts";

export const BACKSPACE = "\uE003";
export const TAB = "\uE004";
export const ENTER = "\uE007";
export const SHIFT = "\uE008";
export const CTRL = "\uE009";
export const UP = "\uE013";

const SHOWN = `[...document.querySelectorAll(arguments[0])].filter((one) =>
  one.getClientRects().length > 0 &&
  (one.textContent + " " + one.getAttribute("aria-label")).includes(arguments[1]))`;

export class Tab {
  readonly ask: Driver;

  constructor(ask: Driver) {
    this.ask = ask;
  }

  /** The value of an expression in the page, which finds `args` in `arguments`. */
  async value<T>(expression: string, ...args: unknown[]): Promise<T> {
    return (await this.ask("ExecuteScript", { script: `return ${expression}`, args })) as T;
  }

  /** How many shown elements match the selector, and have the words in their text or label. */
  count(selector: string, words = ""): Promise<number> {
    return this.value(`${SHOWN}.length`, selector, words);
  }

  /** A failure says what the page shows instead. */
  async see(selector: string, words = ""): Promise<void> {
    const isShown = async () => (await this.count(selector, words)) > 0;
    await until(isShown, `${selector} ${words}`, 60_000).catch(async (cause) => {
      throw new Error(await this.value("location + ' ' + document.body.innerText"), { cause });
    });
  }

  async click(selector: string, words = ""): Promise<void> {
    await this.see(selector, words);
    const element = await this.value<object>(`${SHOWN}[0]`, selector, words);
    await this.ask("ElementClick", { id: Object.values(element)[0] });
  }

  async tap(selector: string, words = ""): Promise<void> {
    await this.see(selector, words);
    const origin = await this.value<object>(`${SHOWN}[0]`, selector, words);
    const actions = [
      { type: "pointerMove", origin, x: 0, y: 0 },
      { type: "pointerDown", button: 0 },
      { type: "pointerUp", button: 0 },
    ];
    const finger = { type: "pointer", id: "finger", parameters: { pointerType: "touch" }, actions };
    await this.ask("PerformActions", { actions: [finger] });
  }

  /** What axe finds. */
  violations(): Promise<unknown> {
    const script = `${AXE}; globalThis.axe = window.axe; return (${findViolations})([])`;
    return this.ask("ExecuteScript", { script, args: [] });
  }

  /** Types where the focus is, while the keys in `held` are down. */
  async type(text: string, held = ""): Promise<void> {
    const key = (type: string) => (value: string) => ({ type, value });
    const typed = [...text].flatMap((one) => [key("keyDown")(one), key("keyUp")(one)]);
    const actions = [...[...held].map(key("keyDown")), ...typed, ...[...held].map(key("keyUp"))];
    await this.ask("PerformActions", { actions: [{ type: "key", id: "keyboard", actions }] });
  }

  async choose(selector: string, path: string): Promise<void> {
    const element = await this.ask("FindElement", { using: "css selector", value: selector });
    await this.ask("ElementSendKeys", { id: Object.values(element as object)[0], text: path });
  }
}
