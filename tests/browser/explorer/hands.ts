// How the person reaches a control, and presses a key.
import { setTimeout as pause } from "node:timers/promises";
import type { Locator, Page } from "playwright-core";
import { need, type Scene } from "./scene.ts";

const LAYER = "[role=dialog], [role=alertdialog], [role=menu]";
const PANE = ":is(.room-page, .thread-panel)";
/** The effects of a deletion or a reconnection may take so long to reach the page. */
const DISTURBED_MS = 3_000;
const CLICK_MS = 2_000;
const FOCUS_LOOKS_MAX = 30;

export function visible(page: Page, selector: string): Locator {
  return page.locator(selector).filter({ visible: true });
}

/** A part of the open thread, or else of the open room. */
export function inPane(page: Page, selector: string): Locator {
  return visible(page, `${PANE} ${selector}`).last();
}

export function editFields(page: Page): Locator {
  return page.getByRole("textbox", { name: "Edit message" });
}

/** Comes back to the page, and closes what is open over it. */
export async function turnToPage(scene: Scene): Promise<Page> {
  const { desk, timeout } = scene;
  await desk.stand("front");
  const layer = visible(desk.page, LAYER).first();
  if (await layer.isVisible()) {
    await press(scene, "Escape");
    await layer.waitFor({ state: "hidden", timeout });
  }
  return desk.page;
}

/** In a narrow window, the way to the sidebar leads back through the thread and the room. */
export async function inSidebar(scene: Scene, selector: string): Promise<Locator> {
  const page = await turnToPage(scene);
  const { timeout } = scene;
  const link = visible(page, `.sidebar ${selector}`).first();
  const back = visible(page, 'main :is(.back, [aria-label="Close thread"])').last();
  for (let ways = 0; ways < 3 && !(await link.isVisible()); ways += 1) {
    const hasRooms = await page.locator(".sidebar .room-list").isVisible();
    if (hasRooms) break;
    if (await back.isVisible()) await back.click({ timeout });
    else await visible(page, '.sidebar a[href="/"]').first().click({ timeout });
  }
  await link.waitFor({ timeout });
  return link;
}

/** It runs in the page. Notes what the edit fields hold as the next key arrives. */
function editsAtNextKey(): string[] {
  const texts: string[] = [];
  const note = (): void => {
    for (const field of document.querySelectorAll('[role=textbox][aria-label="Edit message"]')) {
      const isOffered = field.checkVisibility() && !field.closest("[aria-hidden=true]");
      if (isOffered) texts.push(field.textContent);
    }
  };
  addEventListener("keydown", note, { capture: true, once: true });
  return texts;
}

/** Presses a key where the focus is. After it, the focus must not be on the page's body. */
export async function press(scene: Scene, key: string): Promise<void> {
  const { page } = scene.desk;
  const hasFocus = () => page.evaluate(() => document.activeElement !== document.body);
  // Escape cancels an edit, which may reopen at any moment after a reload.
  await using edits = key === "Escape" ? await page.evaluateHandle(editsAtNextKey) : undefined;
  const hadFocus = await hasFocus();
  await page.keyboard.press(key);
  const cancelled = (await edits?.jsonValue())?.join() ?? "";
  for (const word of scene.writing.wordsIn(cancelled)) word.mayBeGone ||= word.isEdit;
  if (!hadFocus || performance.now() - scene.disturbedAtMs < DISTURBED_MS) return;
  for (let looks = 0; looks < FOCUS_LOOKS_MAX; looks += 1) {
    await pause(100);
    if (await hasFocus()) return scene.verdict.pass("focus kept", String(performance.now()));
  }
  scene.verdict.find("focus dropped", `${key} left the focus on the body`);
}

export async function pressOn(scene: Scene, control: Locator, key: string): Promise<void> {
  await control.focus({ timeout: scene.timeout });
  need(await control.evaluate((element) => element === document.activeElement, 0, scene));
  await press(scene, key);
}

/** A row offers its buttons only under the pointer, and may move away from there. */
export async function clickInRow({ timeout }: Scene, row: Locator, button: Locator): Promise<void> {
  const deadlineMs = performance.now() + timeout;
  for (;;) {
    await row.hover({ timeout });
    try {
      return await button.click({ timeout: CLICK_MS });
    } catch (error) {
      if (performance.now() > deadlineMs) throw error;
    }
  }
}
