// A day with the screen reader Orca. Ada's page is never looked at: the test knows what Orca says,
// and what her colleague and the servers get.
import type { ParleyClient } from "@parley/client";
import { expect, test } from "vitest";
import { callBar, FAKE_MEDIA, startCall } from "../calls/steps.ts";
import { haveOwner } from "../sdk-person.ts";
import { chromiumForTest, type Stage, stageForTest } from "../stage.ts";
import { HAS_ORCA, Listener } from "./orca.ts";

const OLD_LINES = 120;

test("P17, P19: by keyboard and speech alone, sign in, answer a mention, hear arrivals, and mute a call", {
  tags: "extra",
  timeout: 600_000,
}, async ({ skip }) => {
  skip(!HAS_ORCA, "it needs Orca, which `npm run test:all` installs");
  const stage = await stageForTest();
  await haveOwner(stage.cluster);
  const ben = await stage.client("ben");
  const account = await stage.client("ada");
  const kitchen = await stage.enter(ben, "kitchen");
  for (let line = 1; line <= OLD_LINES; line++) await ben.send(kitchen, `old line ${line}`);
  await stage.enter(account, "kitchen");
  const mention = await ben.send(kitchen, "@ada is the budget fine?");
  const { room } = await ben.call("openDirect", { username: "ada" });
  const direct = room?.id ?? 0;
  await ben.send(direct, "Good morning");
  const garden = await stage.enter(ben, "garden");
  await account.call("joinRoom", { roomId: garden });

  const ada = await Listener.open(stage.originOf(1));
  await signIn(ada);
  await findMention(ada);
  const unreadRoomIds = async () => {
    const { summary } = await account.call("listInbox", { summaryOnly: true });
    return summary?.unread.map(({ roomId }) => roomId);
  };
  await expect.poll(unreadRoomIds).toEqual([direct]);
  await answerInThread(ada);
  await expect
    .poll(async () => {
      const thread = { roomId: kitchen, threadRootSeq: mention.message.seq };
      return (await ben.call("thread", thread)).messages.map(({ body }) => body);
    })
    .toContain("it is **fine**");
  await hearArrivals(ada, ben, { kitchen, garden, direct });
  await hearBursts(ada, ben, kitchen);
  await joinAndMute(ada, stage, ben, direct);
});

async function signIn(ada: Listener): Promise<void> {
  await ada.hear(/Finished loading.*Username.*entry/);
  // In browse mode, Orca keeps the arrows and letters for itself.
  await ada.press("Insert+a Insert+a", /Focus mode is sticky/);
  await ada.type("ada");
  await ada.press("Tab", /Password/);
  await ada.type("a long password");
  await ada.press("Return", /Inbox.*article/);
}

async function findMention(ada: Listener): Promise<void> {
  await ada.press("j", /unread.*ben.*is the budget fine/);
  await ada.press("r", /entry/);
  await ada.press("shift+Tab", /Messages in kitchen/);
  await ada.press("Up", /ben.*is the budget fine/);
  await ada.press("Up", /ben.*old line 120/);
  expect(ada.speech).not.toMatch(/unread|React with/);
  await ada.press("Down", /ben.*is the budget fine/);
}

async function answerInThread(ada: Listener): Promise<void> {
  await ada.press("t", /Reply.*entry/);
  await ada.type("it is ");
  await ada.press("ctrl+b", /Bold on/);
  await ada.type("fine");
  await ada.press("ctrl+b", /Bold off/);
  await ada.press("Return");
}

async function hearArrivals(
  ada: Listener,
  ben: ParleyClient,
  { kitchen, garden, direct }: Record<"kitchen" | "garden" | "direct", number>,
): Promise<void> {
  await ada.press("ctrl+k", /Matches/);
  await ada.type("kitchen");
  await ada.hear(/kitchen/);
  const before = ada.transcript.length;
  await ada.press("Return", /kitchen.*entry/);
  await ben.send(kitchen, "Soup is ready");
  await ada.hear(/ben: Soup is ready/);
  await ben.send(kitchen, "And bread too");
  await ada.hear(/ben: And bread too/);
  for (let page = 0; page < 4; page++) await ada.press("Prior", /page up/i);
  await ben.send(direct, "Have you got a minute?");
  await ada.hear(/ben.*Have you got a minute/);
  await ben.send(garden, "@ada the roses are out");
  await ada.hear(/ben in.*garden.*the roses are out/);
  // Speech keeps its order, so a repetition would come before this.
  await ben.send(kitchen, "Tea as well");
  await ada.hear(/ben: Tea as well/);
  const heard = ada.transcript.slice(before);
  for (const words of ["Soup is ready", "And bread too", "Have you got a minute", "the roses"]) {
    expect(heard.filter((utterance) => utterance.includes(words))).toHaveLength(1);
  }
  expect(heard.filter((utterance) => /old line|Message actions/.test(utterance))).toEqual([]);
}

/** Messages that arrive together, as after a reconnection, are spoken in their order. */
async function hearBursts(ada: Listener, ben: ParleyClient, roomId: number): Promise<void> {
  for (const dish of ["rice", "beans", "salad"]) {
    const bodies = [1, 2, 3, 4, 5].map((step) => `${dish} step ${step}`);
    const heard = () => ada.speech.match(new RegExp(`${dish} step \\d`, "g"));
    await Promise.all(bodies.map((body) => ben.send(roomId, body)));
    await expect.poll(heard).toHaveLength(bodies.length);
    expect(heard()).toEqual(bodies);
  }
}

async function joinAndMute(
  ada: Listener,
  stage: Stage,
  ben: ParleyClient,
  direct: number,
): Promise<void> {
  const browser = await chromiumForTest(FAKE_MEDIA);
  const { page } = await stage.browserOf(ben, { path: `/r/${direct}`, browser });
  await startCall(page);
  await ada.hear(/ben.*Incoming call/);
  await ada.press("ctrl+shift+o", /ben is in the call/);
  await ada.press("ctrl+shift+space", /microphone is off/);
  await callBar(page).locator(".call-tile", { hasText: "ada" }).getByText("Muted").waitFor();
}
