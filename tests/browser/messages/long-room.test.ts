import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { inTurns } from "../sdk-person.ts";
import { stageForFile } from "../stage.ts";
import { composer, textIn } from "../steps/composer.ts";
import { FLICK_MESSAGES_MAX, flick, messageList } from "../steps/messages.ts";

const stage = stageForFile();

const MESSAGES = 10_000;
const MOUNTED_MAX = 100;
const RENDERS_EACH_MAX = 3;
const ANCHOR_PX_MAX = 1;
const HEAP_BYTES_MAX = 60 * 1024 * 1024;

/** A new room with the messages "line 1" to "line `count`". */
async function filledRoom(name: string, author: string, count: number) {
  const scribe = await stage.client(author);
  const roomId = await stage.enter(scribe, name);
  // Mixed heights make the list's estimates wrong.
  const texts = Array.from({ length: count }, (_, at) =>
    at % 7 === 0 ? `line ${at + 1}\n\nwith a second paragraph` : `line ${at + 1}`,
  );
  await inTurns(texts, (text) => scribe.send(roomId, text), 500);
  return { scribe, roomId };
}

async function heapBytes(page: Page): Promise<number> {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("HeapProfiler.collectGarbage");
  const { usedSize } = await devtools.send("Runtime.getHeapUsage");
  await devtools.detach();
  return usedSize;
}

/** From the next load, counts row renders in `window.rowRenders` via React's DevTools hook. */
async function countRenders(page: Page): Promise<void> {
  await page.addInitScript(() => {
    interface Fiber {
      readonly alternate: Fiber | null;
      readonly child: Fiber | null;
      readonly sibling: Fiber | null;
      readonly flags: number;
      readonly memoizedProps: { readonly message?: unknown; readonly acts?: unknown } | null;
    }
    const PERFORMED_WORK = 1;
    const counted = window as unknown as { rowRenders: number };
    counted.rowRenders = 0;
    const visit = (fiber: Fiber, before: Fiber | null): void => {
      if (fiber === before) return;
      const { memoizedProps: props } = fiber;
      const isRow = props?.message !== undefined && props.acts !== undefined;
      if (isRow && (fiber.flags & PERFORMED_WORK) !== 0) counted.rowRenders += 1;
      // Children that are the same were not looked at.
      if (fiber.child === before?.child) return;
      for (let child = fiber.child; child !== null; child = child.sibling) {
        visit(child, child.alternate);
      }
    };
    Object.assign(window, {
      __REACT_DEVTOOLS_GLOBAL_HOOK__: {
        supportsFiber: true,
        inject: () => 1,
        checkDCE: () => {},
        onCommitFiberRoot: (_: number, root: { readonly current: Fiber }) =>
          visit(root.current, root.current.alternate),
        onCommitFiberUnmount: () => {},
        onPostCommitFiberRoot: () => {},
      },
    });
  });
}

/** Scrolls up, and returns how far the content drifted afterwards, in pixels. */
function scrollUp(page: Page, px: number): Promise<number> {
  return messageList(page).evaluate(async (scroller, by) => {
    const middle = scroller.getBoundingClientRect().top + scroller.clientHeight / 3;
    const row = [...scroller.querySelectorAll<HTMLElement>(".message")].find(
      (one) => one.getBoundingClientRect().bottom > middle,
    );
    if (row === undefined) throw new Error("nothing is seen");
    const selector = `.message[data-seq="${row.dataset.seq}"]`;
    scroller.scrollTop -= by;
    const before = row.getBoundingClientRect().top;
    const height = () => scroller.scrollHeight;
    for (let [quiet, last] = [0, height()]; quiet < 5; ) {
      await new Promise(requestAnimationFrame);
      quiet = height() === last ? quiet + 1 : 0;
      last = height();
    }
    const now = scroller.querySelector(selector);
    if (now === null) throw new Error(`${selector} is not mounted any more`);
    return Math.abs(now.getBoundingClientRect().top - before);
  }, px);
}

describe("a long room", () => {
  test("few rows are mounted and rendered, nothing jumps when older ones come in, and the memory is bounded", {
    tags: "extra",
  }, async () => {
    const { scribe, roomId } = await filledRoom("chronicle", "scribe", MESSAGES);
    const scholar = await stage.member("scholar");
    const { page } = scholar;
    await scholar.joinRoom("chronicle");
    await countRenders(page);
    await page.reload();
    await page.getByText(`line ${MESSAGES}`, { exact: true }).waitFor();
    const mounted = () => page.locator(".message").count();
    expect(await mounted()).toBeLessThanOrEqual(MOUNTED_MAX);

    // A new message should re-render few other rows.
    const arriving = 20;
    const renders = () =>
      page.evaluate(() => (window as unknown as { rowRenders: number }).rowRenders);
    const before = await renders();
    expect(before).toBeGreaterThan(0);
    for (let at = 1; at <= arriving; at += 1) {
      await scribe.send(roomId, `arrival ${at}`);
      await page.getByText(`arrival ${at}`, { exact: true }).waitFor();
    }
    const perMessage = ((await renders()) - before) / arriving;
    expect(perMessage).toBeGreaterThanOrEqual(1);
    expect(perMessage).toBeLessThanOrEqual(RENDERS_EACH_MAX);

    // A key renders no row. Late receipts may still render a few.
    const typed = "Pack my box with five dozen liquor jugs";
    await page.getByRole("button", { name: "Formatting" }).waitFor();
    const beforeKeys = await renders();
    await composer(page).pressSequentially(typed);
    await expect.poll(() => textIn(composer(page))).toBe(typed);
    expect((await renders()) - beforeKeys).toBeLessThan(typed.length);

    // The list follows what came last for some frames.
    await scrollUp(page, 0);
    const baseline = await heapBytes(page);
    // A few pages slowly, as a person scrolls: what one looks at stays where it is.
    const moved: number[] = [];
    for (let step = 0; step < 40; step += 1) {
      moved.push(await scrollUp(page, 120));
      expect(await mounted()).toBeLessThanOrEqual(MOUNTED_MAX);
    }
    expect(Math.max(...moved)).toBeLessThanOrEqual(ANCHOR_PX_MAX);
    // The rest quickly.
    await messageList(page).evaluate(async (scroller) => {
      while (scroller.querySelector('.message[data-seq="1"]') === null) {
        scroller.scrollTop = 0;
        await new Promise(requestAnimationFrame);
      }
    });
    await page.getByText("line 1", { exact: true }).waitFor();
    expect(await mounted()).toBeLessThanOrEqual(MOUNTED_MAX);
    expect((await heapBytes(page)) - baseline).toBeLessThanOrEqual(HEAP_BYTES_MAX);
  });

  test("with 100,000 messages, it keeps the place through every flick of the wheel", {
    tags: "extra",
  }, async () => {
    await filledRoom("annals", "clerk", 100_000);
    const reader = await stage.member("skimmer", { room: "annals" });
    await reader.page.getByText("line 100000").hover();
    let top = await flick(reader.page);
    expect(top).toBeGreaterThan(99_850);
    // Far enough for the newest messages to be dropped.
    while (top > 96_500) {
      const before = top;
      top = await flick(reader.page);
      expect(before - top).toBeGreaterThan(0);
      expect(before - top).toBeLessThan(FLICK_MESSAGES_MAX);
    }
    await reader.page.getByRole("button", { name: "Jump to latest" }).click();
    await reader.page.getByText("line 100000").waitFor();
  });
});
