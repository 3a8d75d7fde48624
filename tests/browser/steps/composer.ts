import type { Locator, Page } from "playwright-core";
import { until } from "../../harness/until.ts";

export function composer(page: Page) {
  // The pages of earlier releases have only a text box.
  return page.locator(".composer :is([data-field], textarea)");
}

/** The body that a field would send. The editor is no input element, but has a `value` too. */
export function textIn(field: Locator): Promise<string> {
  return field.evaluate((element: HTMLTextAreaElement) => element.value);
}

/** Resolves once the field is empty, which means that the outbox has stored the message. */
export async function say(page: Page, text: string): Promise<void> {
  await composer(page).fill(text);
  await composer(page).press("Enter");
  await until(async () => (await textIn(composer(page))) === "", "the field to be empty");
}

/** The field in which a message is being edited. */
export function editor(page: Page): Locator {
  return page.getByRole("textbox", { name: "Edit message" });
}
