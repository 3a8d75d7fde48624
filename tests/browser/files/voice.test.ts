// Voice messages in Chromium. voice-engines.test.ts exchanges them with Firefox and WebKit.
import { TAGS } from "@parley/languages";
import { catalogueOf } from "@parley/languages/read";
import type { Locator, Page } from "playwright-core";
import { expect, test } from "vitest";
import { FAKE_MEDIA } from "../calls/steps.ts";
import { hasNoViolations, isReadable, TOUCH_PHONE } from "../chromium.ts";
import { chromiumForTest, stageForFile } from "../stage.ts";
import { composer } from "../steps/composer.ts";
import { roomRow } from "../steps/sidebar.ts";
import { cutOff } from "../steps/tour.ts";
import { startRecording, watchPlayback } from "../steps/voice.ts";

const stage = stageForFile();

const SENT = ".message[data-seq] .voice-player";
const DRAFTED = ".composer .voice-player";

const button = (within: Page | Locator, name: string) =>
  within.getByRole("button", { name, exact: true });
const position = (player: Locator) =>
  expect.poll(async () => Number(await player.getByRole("slider").inputValue()));
const asksBeforeClosing = (page: Page) =>
  page.evaluate(() => !dispatchEvent(new Event("beforeunload", { cancelable: true })));

/** Runs in a page, and gives the test the latest recording's `track` and `encoder`. */
function exposeRecording(): void {
  const { connect } = AudioNode.prototype;
  AudioNode.prototype.connect = function (this: AudioNode, ...targets: unknown[]) {
    if (this instanceof AudioWorkletNode) Object.assign(window, { encoder: this });
    if (this instanceof MediaStreamAudioSourceNode)
      Object.assign(window, { track: this.mediaStream.getTracks()[0] });
    return Reflect.apply(connect, this, targets);
  };
}

/** Stands in for speaking longer than the limit. */
const OVERRUN = "encoder.port.onmessage({ data: { samples: new Uint8Array(5e6), peak: 0 } })";

test("a voice message is recorded, heard and sent by keyboard, and plays on without its row and its node", {
  tags: "extra",
}, async () => {
  const vera = await stage.client("vera");
  await stage.enter(vera, "lobby");
  const browser = await chromiumForTest(FAKE_MEDIA);
  const { page } = await stage.browserOf(vera, { room: "studio", browser, hasWorker: true });
  await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  // The worker answers with a content security policy of its own.
  await page.reload();
  await page.evaluate(exposeRecording);
  await page.evaluate(watchPlayback);
  await startRecording(page);
  expect(await asksBeforeClosing(page)).toBe(true);
  await page
    .getByRole("timer")
    .filter({ hasNotText: /^0:0[01]/ })
    .waitFor();
  await page.keyboard.press("Enter");
  await composer(page).and(page.locator(":focus")).waitFor();
  expect(await page.evaluate("track.readyState")).toBe("ended");
  await button(page, "Speed: 1×").press("Enter");
  await button(page, "Play").press("Space");
  await expect
    .poll(() => page.evaluate("playedToEnd"))
    .toMatchObject([{ playbackRate: 1.5, hasSound: true }]);
  await composer(page).press("Enter");
  await page.locator(SENT).waitFor();
  expect(await asksBeforeClosing(page)).toBe(false);

  await startRecording(page);
  await isReadable(page, "the recorder and a player");
  await page.evaluate(OVERRUN);
  await page.getByText("can be up to 5:00 long").waitFor();
  await composer(page).press("Enter");
  const long = page.locator(SENT).and(page.getByLabel("Voice message, 5:00"));
  await long.getByRole("slider").press("ArrowRight");
  await position(long).toBe(5);
  await button(long, "Play").press("Enter");
  await position(long).toBeGreaterThan(5);
  await roomRow(page, "lobby").click();
  stage.cluster.kill(1);
  const banner = page.locator(".voice-banner");
  await banner.getByRole("slider").fill("100");
  await position(banner).toBeGreaterThan(100);
  await roomRow(page, "studio").click();
  await banner.waitFor({ state: "detached" });
  await long.getByRole("slider").fill("299.5");
  await expect
    .poll(() => page.evaluate("playedToEnd[1]"))
    .toMatchObject({ from: 5, duration: 300 });

  await startRecording(page);
  await page.keyboard.press("Enter");
  await composer(page).press("Enter");
  await stage.cluster.heal();
  await page.locator(SENT).nth(2).waitFor();

  await button(long, "Play").click();
  await position(long).toBeGreaterThan(0);
  const seq = Number(await long.evaluate((one) => one.closest("article")?.dataset.seq));
  await vera.call("delete", { roomId: await stage.enter(vera, "studio"), seqs: [seq] });
  await expect.poll(() => page.evaluate("lastPlayed.paused")).toBe(true);
  await banner.waitFor({ state: "detached" });
  expect(await page.evaluate("playedToEnd.length")).toBe(2);
});

test("a recording that is interrupted stays in the draft of its thread", async () => {
  const tina = await stage.client("tina");
  await stage.enter(tina, "lobby");
  const roomId = await stage.enter(tina, "booth");
  await tina.send(roomId, "Any news?");
  const browser = await chromiumForTest(FAKE_MEDIA);
  const { page } = await stage.browserOf(tina, { path: `/r/${roomId}?thread=1`, browser });
  const thread = page.locator(".thread-panel");
  await page.evaluate(exposeRecording);
  await startRecording(thread);
  await button(thread, "Discard recording").click();
  await startRecording(thread);
  await page.keyboard.press("Escape");
  await startRecording(thread);
  await page.evaluate("track.dispatchEvent(new Event('ended'))");
  await page.getByText(/It's in your draft for .?#booth/).waitFor();
  await startRecording(thread);
  await roomRow(page, "lobby").click();
  await expect.poll(() => page.evaluate("track.readyState")).toBe("ended");
  await page.goBack();
  await expect.poll(() => thread.locator(DRAFTED).count()).toBe(3);
  await button(thread, "Send").press("Enter");
  await expect.poll(() => thread.locator(SENT).count()).toBe(3);

  await startRecording(page.locator(".composer").first());
  await page.setViewportSize(TOUCH_PHONE.viewport);
  await expect
    .poll(() => page.evaluate("track.readyState"), { message: "behind the thread" })
    .toBe("ended");
});

test("a refused or missing microphone is explained, and the field comes back", async () => {
  const browser = await chromiumForTest([
    "--use-fake-device-for-media-stream",
    "--use-fake-ui-for-media-stream=deny",
  ]);
  const { page } = await stage.member("hugh", { room: "hush", browser });
  await button(page, "Record voice message").click();
  await page.getByText("The microphone is blocked.").waitFor();
  // Chromium's fake devices always include a microphone.
  await page.evaluate(() => {
    navigator.mediaDevices.getUserMedia = () =>
      Promise.reject(new DOMException("", "NotFoundError"));
  });
  await button(page, "Record voice message").click();
  await page.getByText("No microphone was found.").waitFor();
  await composer(page).and(page.locator(":focus")).waitFor();
  expect(await asksBeforeClosing(page)).toBe(false);
});

test("it works by touch, from right to left", () => useByTouch(["ar"]));

test("it fits a phone in all other languages", { tags: "extra" }, () =>
  useByTouch(TAGS.filter((tag) => tag !== "ar")),
);

async function useByTouch(languages: typeof TAGS): Promise<void> {
  const browser = await chromiumForTest(FAKE_MEDIA);
  for (const locale of languages) {
    const client = await stage.client(`speaker-${locale}`);
    const path = `/r/${await stage.enter(client, locale)}`;
    const { page } = await stage.browserOf(client, {
      path,
      browser,
      device: { ...TOUCH_PHONE, locale },
    });
    const tap = (key: string) => button(page, catalogueOf(locale)[key] ?? key).tap();
    await page.evaluate(watchPlayback);
    await tap("voice.record");
    await page.getByRole("timer").waitFor();
    expect(await cutOff(page), locale).toEqual([]);
    await tap("voice.stop");
    await page.locator(DRAFTED).waitFor();
    expect(await cutOff(page), locale).toEqual([]);
    if (locale === "ar") await hasNoViolations(page, "a draft's recording");
    await tap("composer.send");
    await page.locator(SENT).waitFor();
    await tap("voice.play");
    await expect.poll(() => page.evaluate("playedToEnd.length")).toBe(1);
    expect(await cutOff(page), locale).toEqual([]);
    await page.close();
  }
}
