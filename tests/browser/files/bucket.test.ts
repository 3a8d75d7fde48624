// A file that is too large for the page's memory, in a real S3 server.

import { describe, expect, onTestFinished, test } from "vitest";
import { MINIO } from "../../../scripts/conda-programs.ts";
import { startMinio } from "../../harness/minio.ts";
import { chromiumForTest, stageForTest } from "../stage.ts";
import { openConsole, servingNode } from "../steps/shell.ts";
import { chooseLarge, playsBeyond, saved, seekTo, sendFiles, silence } from "../with-files.ts";

describe.skipIf(MINIO.problem)("a recording of over 100 MiB", () => {
  test("is sent, plays on when its node dies, and is saved in both ways", {
    tags: "extra",
    timeout: 600_000,
  }, async () => {
    const minio = await startMinio();
    onTestFinished(() => minio.close());
    const stage = await stageForTest({
      nodes: 3,
      settings: `files: ${JSON.stringify(minio.settings)}`,
    });
    // A script hashes files of this size, so it needs the compilers that people have.
    const browser = await chromiumForTest(["--js-flags=--turbofan"]);
    const { page } = await stage.member("ann", {
      browser,
      room: "cinema",
      hasWorker: true,
    });
    const button = (name: string) => page.getByRole("button", { name });
    const talk = silence(13_200);
    await chooseLarge(page, stage.cluster, "talk.wav", talk);
    await sendFiles(page);

    // No test can answer the system's dialog, so it picks a file in the site's own storage.
    const target = await page.evaluateHandle(async () => {
      const file = (await navigator.storage.getDirectory()).getFileHandle("talk", { create: true });
      Object.assign(window, { showSaveFilePicker: () => file });
      return file;
    });
    const written = () => target.evaluate(async (file) => (await file.getFile()).size);
    await button("Save talk.wav").click();
    await button("Stop saving talk.wav").click();
    await button("Save talk.wav").waitFor();
    expect(await written()).toBe(0);
    await button("Save talk.wav").click();
    await expect.poll(written, { timeout: 240_000 }).toBe(talk.length);
    await page.evaluate(() => void Object.assign(window, { showSaveFilePicker: undefined }));
    expect((await saved(page, "talk.wav")).equals(talk)).toBe(true);

    await openConsole(page, "Storage");
    await page.getByLabel("Space for each person's files").fill("0.125");
    await page.keyboard.press("Enter");
    await page.getByText("Saved.").waitFor();
    await page.getByRole("link", { name: "cinema" }).click();
    await chooseLarge(page, stage.cluster, "again.wav", talk);
    await page.locator(".uploads").getByText("128 MiB").waitFor();

    const node = await servingNode(page);
    await button("Show talk.wav").click();
    await playsBeyond(page, 0);
    stage.cluster.kill(node);
    await seekTo(page, 9_000);
    await playsBeyond(page, 9_000.5);
  });
});
