import type { Page } from "playwright-core";
import { describe, test } from "vitest";
import { CHROMIUM, isReadable } from "../../chromium.ts";
import { stage } from "../../parallel.ts";
import {
  choose,
  chooseLarge,
  playsBeyond,
  saved,
  seekTo,
  sendFiles,
  silence,
} from "../../with-files.ts";

const HTML = "<script>document.title = 'ran'</script>";
const PDF = `%PDF-1.4
1 0 obj<</Type/Catalog/Pages 2 0 R>>endobj
2 0 obj<</Type/Pages/Kids[3 0 R]/Count 1>>endobj
3 0 obj<</Type/Page/Parent 2 0 R/MediaBox[0 0 300 200]>>endobj
trailer<</Root 1 0 R>>`;

const file = (name: string, content: string | number[]) => ({
  name,
  mimeType: "text/plain",
  buffer: Buffer.from(content),
});

function record(page: Page): Promise<number[]> {
  return page.evaluate(async () => {
    const canvas = document.createElement("canvas");
    const context = canvas.getContext("2d") as CanvasRenderingContext2D;
    const recorder = new MediaRecorder(canvas.captureStream(), { mimeType: "video/webm" });
    const parts: Blob[] = [];
    recorder.ondataavailable = ({ data }) => data.size > 0 && parts.push(data);
    recorder.start(100);
    for (let hue = 0; parts.length < 8; hue += 5) {
      context.fillStyle = `hsl(${hue} 60% 50%)`;
      context.fillRect(0, 0, 300, 150);
      await new Promise(requestAnimationFrame);
    }
    await new Promise((resolve) => {
      recorder.onstop = resolve;
      recorder.stop();
    });
    return [...new Uint8Array(await new Blob(parts).arrayBuffer())];
  });
}

describe.skipIf(CHROMIUM === undefined)(
  "opened files",
  { timeout: 300_000, concurrent: true },
  () => {
    test("recordings play and seek, documents open in place, and the room lists them", {
      tags: "slow",
    }, async ({ expect }) => {
      const person = await stage.member("projectionist", { room: "cinema" });
      const { page } = person;
      const dialog = page.getByRole("dialog");
      const show = (name: string) => page.getByRole("button", { name: `Show ${name}` }).click();
      const close = () => dialog.getByRole("button", { name: "Close" }).click();
      const talk = silence(1_200);
      await chooseLarge(page, stage.cluster, "talk.wav", talk);
      await choose(
        page,
        file("demo.webm", await record(page)),
        file("page.html", HTML),
        file("plan.pdf", PDF),
        file("budget.csv", `\ufeffItem;Cost\r\n"Tea; green";1,50\r\n${HTML};=1+1\r\n`),
        file("broken.mp4", HTML),
      );
      await sendFiles(page);

      await show("talk.wav");
      await playsBeyond(page, 0);
      await seekTo(page, 1_150);
      await playsBeyond(page, 1_150.1);
      await close();
      await page.locator(".video .poster img").waitFor();
      await show("demo.webm");
      await playsBeyond(page, 0.1);
      await close();
      await show("broken.mp4");
      await dialog.getByText("can't open this file").waitFor();
      await close();
      await show("page.html");
      expect(await dialog.locator("pre").textContent()).toBe(HTML);
      await isReadable(page, "an opened text");
      await close();
      await show("budget.csv");
      await expect
        .poll(() => dialog.locator("th, td").allTextContents())
        .toEqual(["Item", "Cost", "Tea; green", "1,50", HTML, "=1+1"]);
      await isReadable(page, "an opened table");
      await close();
      await show("plan.pdf");
      const hasViewer = await page.evaluate(() => navigator.pdfViewerEnabled);
      await (hasViewer
        ? dialog.locator("iframe")
        : dialog.getByText("can't open this file")
      ).waitFor();
      await close();
      expect((await saved(page, "talk.wav")).equals(talk)).toBe(true);

      await page.getByRole("button", { name: "Room options" }).click();
      await page.getByRole("menuitem", { name: "Files" }).click();
      await page.locator(".room-file").nth(4).waitFor();
      await choose(page, file("new.log", "a line"));
      await sendFiles(page);
      await page.locator(".room-file").first().getByText("new").waitFor();
      await isReadable(page, "a room's files");
      await page.getByRole("button", { name: "Videos and audio" }).click();
      await expect.poll(() => page.locator(".room-file").count()).toBe(3);
      await page.getByLabel("Filter by name").fill("budget");
      await page.getByText("No files match.").waitFor();
      expect(person.complaints).toEqual([]);
      await stage.dismiss(person);
    });
  },
);
