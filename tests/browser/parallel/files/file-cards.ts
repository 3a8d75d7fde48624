import { buffer } from "node:stream/consumers";
import type { Locator } from "playwright-core";
import { describe, test } from "vitest";
import { CHROMIUM, isReadable } from "../../chromium.ts";
import { stage } from "../../parallel.ts";
import { choose, diagram, sendFiles } from "../../with-files.ts";

const groundOf = (image: Locator) => image.evaluate((it) => getComputedStyle(it).backgroundImage);
const file = (name: string) => ({ name, mimeType: "text/plain", buffer: Buffer.from(name) });

describe.skipIf(CHROMIUM === undefined)(
  "file cards",
  { timeout: 300_000, concurrent: true },
  () => {
    test("cards are even, show their kind, and download at a click unless they open", {
      tags: "slow",
    }, async ({ expect }) => {
      const person = await stage.member("archivist", { room: "cabinet" });
      const { page } = person;
      await choose(
        page,
        ...["a.pdf", "Quarterly budget forecast of all teams.mp4", "x.zip"].map(file),
      );
      await sendFiles(page);
      await page.getByRole("button", { name: "Save x.zip" }).waitFor();
      const cards = await page
        .locator(".files .file")
        .evaluateAll((all) =>
          all.map((card) => [card.clientWidth, card.querySelector("svg")?.dataset.icon]),
        );
      const width = cards[0]?.[0];
      expect(cards).toEqual(["pdf", "video", "archive"].map((kind) => [width, kind]));
      const coming = page.waitForEvent("download");
      await page.locator(".file bdi", { hasText: "x.zip" }).click({ force: true });
      expect((await buffer(await (await coming).createReadStream())).toString()).toBe("x.zip");
      expect(person.complaints).toEqual([]);
      await stage.dismiss(person);
    });

    test("a transparent picture has a light ground, and a click beside the large one closes it", {
      tags: "slow",
    }, async ({ expect }) => {
      const person = await stage.member("draughtsman", { room: "blueprints" });
      const { page } = person;
      // Like Safari, it now has no encoder for WebP.
      await page.evaluate(() => {
        const { convertToBlob } = OffscreenCanvas.prototype;
        OffscreenCanvas.prototype.convertToBlob = function (options) {
          return convertToBlob.call(this, options?.type === "image/webp" ? {} : options);
        };
      });
      await choose(page, await diagram(page, "noisy.png", true));
      await sendFiles(page);
      const corner = await page
        .getByRole("img", { name: "noisy.png" })
        .evaluate(async (image: HTMLImageElement) => {
          await image.decode();
          const context = new OffscreenCanvas(1, 1).getContext("2d");
          context?.drawImage(image, -470, -310);
          return [...(context?.getImageData(0, 0, 1, 1).data ?? [])];
        });
      expect(corner).toEqual([255, 255, 255, 255]);

      await choose(
        page,
        await diagram(page, "plan.png"),
        ...[
          "notes.docx",
          "costs.xlsx",
          "talk.pptx",
          "Q3 budget forecast, final version.pdf",
          "all.zip",
        ].map(file),
      );
      await sendFiles(page);
      const small = page.getByRole("log").getByRole("img", { name: "plan.png" });
      expect(await groundOf(small)).toContain("rgb(255, 255, 255)");
      const [picture, frame] = [await small.boundingBox(), await small.locator("..").boundingBox()];
      expect((frame?.width ?? 0) - (picture?.width ?? 0)).toBeCloseTo(2, 0);
      expect((picture?.width ?? 0) / (picture?.height ?? 0)).toBeCloseTo(1.5, 1);
      await isReadable(page, "file cards");
      await small.click();
      const large = page.getByRole("dialog").getByRole("img");
      expect(await groundOf(large)).toContain("rgb(255, 255, 255)");
      await large.click();
      await page.getByRole("button", { name: "Zoom out" }).click();
      await page.mouse.click(20, 300);
      await large.waitFor({ state: "detached" });
      expect(person.complaints).toEqual([]);
      await stage.dismiss(person);
    });
  },
);
