import type { Locator, Page } from "playwright-core";

/** The sidebar's search field, or a phone's Search tab. */
export function searchEntry(page: Page): Locator {
  return page.getByRole("navigation").locator('[data-view="search"]');
}

/** Opens the search field and fills it. */
export async function lookFor(page: Page, text: string): Promise<void> {
  await searchEntry(page).click();
  await page.getByRole("combobox", { name: "Rooms, people or messages" }).fill(text);
}

/** Leaves the hits open beside the room. */
export async function searchMessages(page: Page, text: string): Promise<void> {
  await lookFor(page, text);
  await page.getByRole("option", { name: "Search messages for" }).click();
  await listPanel(page).waitFor();
}

export async function openDirectory(page: Page): Promise<void> {
  await searchEntry(page).click();
  await page.getByRole("button", { name: "Browse rooms and people" }).click();
}

/** Hits, saved messages or pins. */
export function listPanel(page: Page): Locator {
  return page.locator(".list-panel");
}
