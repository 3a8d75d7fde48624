import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import type { DevCluster } from "../harness/dev-cluster.ts";
import { until } from "../harness/until.ts";

interface Chosen {
  readonly name: string;
  readonly mimeType: string;
  readonly buffer: Buffer;
}

export function choose(page: Page, ...files: Chosen[]): Promise<void> {
  return page.locator('.composer input[type="file"]').setInputFiles(files);
}

/** Goes through the disk, because passing megabytes to the page takes seconds. */
export async function chooseLarge(
  page: Page,
  { dir }: DevCluster,
  name: string,
  bytes: Uint8Array,
): Promise<void> {
  const path = join(dir, name);
  await writeFile(path, bytes);
  await page.locator('.composer input[type="file"]').setInputFiles(path);
}

export async function sendFiles(page: Page): Promise<void> {
  await page.getByRole("button", { name: "Send" }).click();
  await until(async () => (await page.locator(".uploads li").count()) === 0, "the message taken");
}

export async function saved(page: Page, name: string): Promise<Buffer> {
  const coming = page.waitForEvent("download");
  await page
    .getByRole("button", { name: `Save ${name}` })
    .first()
    .click();
  const download = await coming;
  expect(download.suggestedFilename()).toBe(name);
  return buffer(await download.createReadStream());
}
