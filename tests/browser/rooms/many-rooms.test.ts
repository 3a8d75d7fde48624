// Switching rooms and catching up stay cheap with a thousand rooms.

import type { ParleyClient } from "@parley/client";
import { ServerFrame } from "@parley/protocol";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { until } from "../../harness/until.ts";
import { createRooms, inTurns, sdkPerson } from "../sdk-person.ts";
import { stageForFile } from "../stage.ts";
import { composer, say } from "../steps/composer.ts";
import { messageList } from "../steps/messages.ts";
import { roomRow } from "../steps/sidebar.ts";

const stage = stageForFile();

const ROOMS = 1_000;
/** Too many to catch up on event by event. */
const MESSAGES_EACH = 6;
const EVENTS_MAX = 2_000;
/** The first group of rows, and one more that may show. */
const ROW_BUTTONS_MAX = 64;
/** Each may walk through all rows. One for each late part would be over 70. */
const SEARCHES_MAX = 40;

let planner: ParleyClient;
let roomIds: readonly number[];

const nameOf = (at: number) => `project ${String(at).padStart(3, "0")}`;

/** Counts the events that the servers send to a page from now on, in `told`. */
function countEvents(page: Page): { told: number } {
  const count = { told: 0 };
  page.on("websocket", (socket) =>
    socket.on("framereceived", ({ payload }) => {
      if (typeof payload === "string") return;
      count.told += ServerFrame.decode(payload).events.length;
    }),
  );
  return count;
}

/** From the next load, counts the page's searches of the whole document in `window.searches`. */
async function countSearches(page: Page): Promise<void> {
  await page.addInitScript(() => {
    const counted = Object.assign(window, { searches: 0 });
    const search = document.querySelector.bind(document);
    document.querySelector = (selector: string) => {
      counted.searches += 1;
      return search(selector);
    };
  });
}

describe("a thousand rooms", () => {
  beforeAll(async () => {
    planner = await sdkPerson(stage.cluster, "planner");
    roomIds = await createRooms(
      planner,
      Array.from({ length: ROOMS }, (_, at) => nameOf(at)),
    );
  });

  afterAll(async () => {
    await planner?.close();
  });

  test("#name links to a room that is not among the directory's first thousand", async () => {
    await createRooms(planner, ["zoo visit"]);
    const reader = await stage.member("browser", { room: "outings" });
    await say(reader.page, "see #zoo visit");
    await messageList(reader.page).getByRole("link", { name: "#zoo visit" }).waitFor();
  });

  test("any is four keys away; who comes back after 6,000 messages is told at most 2,000 events, and what is unread where", {
    tags: "extra",
  }, async () => {
    const builder = await stage.member("builder");
    const { page } = builder;
    await inTurns(roomIds, (roomId) =>
      planner.call("inviteMember", { roomId, username: "builder" }),
    );
    const links = page.locator(".sidebar a.room");
    await until(async () => (await links.count()) >= ROOMS, "all rooms in the sidebar");
    for (const at of [0, 42, 500, 999]) {
      await page.keyboard.press("Control+k");
      for (const key of [...String(at).padStart(3, "0"), "Enter"]) await page.keyboard.press(key);
      await page.getByRole("heading", { name: nameOf(at) }).waitFor();
    }
    await composer(page).waitFor();

    // Away: the page is closed, its browser stays.
    await page.goto("about:blank");
    const sends = roomIds.flatMap((roomId) =>
      Array.from({ length: MESSAGES_EACH }, (_, at) => ({ roomId, text: `news ${at}` })),
    );
    await inTurns(sends, ({ roomId, text }) => planner.send(roomId, text), 200);
    const count = countEvents(page);
    await countSearches(page);
    await page.goto(`http://${stage.cluster.node(1).http}/r/${roomIds[7]}`);
    const unread = (at: number) =>
      links.filter({ has: page.getByText(nameOf(at), { exact: true }) }).locator(".badge");
    // In the one that is open they are read; everywhere else they are counted.
    await until(async () => (await unread(8).textContent())?.startsWith(" 6") === true, "counts");
    await expect.poll(() => unread(999).textContent()).toContain("6 unread");
    await page.getByText("news 5", { exact: true }).waitFor();
    await until(async () => (await unread(7).count()) === 0, "the open one to be read");
    const toldInPassing = count.told;
    expect(toldInPassing).toBeLessThanOrEqual(EVENTS_MAX);
    // What follows comes live.
    await planner.send(roomIds[7] ?? 0, "live again");
    await page.getByText("live again", { exact: true }).waitFor();
    expect(count.told).toBeGreaterThan(toldInPassing);
    expect(await page.evaluate("window.searches")).toBeLessThanOrEqual(SEARCHES_MAX);
    // Rows get their buttons when they show.
    expect(await page.locator(".row-options").count()).toBeLessThanOrEqual(ROW_BUTTONS_MAX);
    await roomRow(page, nameOf(999)).hover();
    await page.getByRole("button", { name: `Options for ${nameOf(999)}` }).click();
    await page.getByRole("menuitem", { name: "Mark as read" }).click();
    await unread(999).waitFor({ state: "detached" });
  });
});
