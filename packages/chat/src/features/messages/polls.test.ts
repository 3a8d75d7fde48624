import {
  type CreatePollRequest,
  LIMITS,
  messageOf,
  OPERATIONS,
  type OperationName,
  Poll,
} from "@parley/protocol";
import { childrenOf, parse, textIn } from "@parley/protocol/text";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { World } from "../../../test/support/server-world.ts";
import { team } from "../../../test/support/team.ts";
import { HOUR_MS, uuid } from "../../../test/world.ts";
import { unlessRefused } from "../../validation/checks.ts";
import { pollMessageOf } from "./poll-content.ts";

const LUNCH = { question: "Lunch?", options: ["Pizza", "Sushi", "Salad"] };

/** Bob asks in Ann's private room. */
async function asked(settings: Partial<CreatePollRequest> = {}) {
  const people = await team();
  const { world, ann, bob } = people;
  const roomId = await ann.room("lobby", 2, "bob", "cy");
  const nowMs = Math.floor(world.clock.wallMs());
  const request = {
    roomId,
    ...LUNCH,
    closesAtMs: nowMs + HOUR_MS,
    requestId: uuid(nowMs, 0),
    ...settings,
  };
  const { message } = await bob.call("createPoll", request);
  const at = { roomId, seq: 1 };
  const counts = async () => {
    const { poll } = await ann.call("getPoll", at);
    return `${poll?.options.map(({ count }) => count)} of ${poll?.voterCount}`;
  };
  return { ...people, roomId, nowMs, request, message, at, counts };
}

test("a poll is a message that mentions, is found, and can't be edited", async () => {
  const { bob, cy, message, at } = await asked({ question: " Lunch,\n@cy? " });
  expect(message).toMatchObject({
    body: "📊 Lunch, @cy?\n1. Pizza\n2. Sushi\n3. Salad",
    mentions: [cy.id],
    poll: { question: "Lunch, @cy?" },
  });
  expect((await cy.call("search", { query: "sushi" })).hits).toHaveLength(1);
  expect(await bob.refusal("edit", { ...at, body: "A raise?" })).toBe("PERMISSION_DENIED");
});

test("the body reads as the question and the options, whatever marks they have", async () => {
  const unit = fc.constantFrom(..."*_~`\\>|-#@ a\n", "1. ", "[x] ", "```", "https://a.test", "](");
  const line = fc.string({ unit, minLength: 1 });
  await fc.assert(
    fc.property(line, fc.array(line, { minLength: 2 }), (question, texts) => {
      const options = texts.map((text) => ({ text, count: 0 }));
      const made = unlessRefused(() => pollMessageOf(messageOf(Poll, { question, options })));
      fc.pre(made !== undefined);
      const [head = "", list, ...rest] = parse(made);
      expect([head, ...childrenOf(list), ...rest].map(textIn)).toEqual([
        `📊 ${made.poll.question}`,
        ...made.poll.options.map(({ text }) => text),
      ]);
    }),
    { seed: 1, numRuns: 500 },
  );
});

test("P11: a poll that makes no sense, or is too large, is refused", async () => {
  const { bob, roomId, nowMs } = await asked();
  const refusal = (odd: object) => bob.refusal("createPoll", { roomId, ...LUNCH, ...odd });
  for (const odd of [
    { question: " " },
    { options: ["a"] },
    { options: ["a", "a "] },
    { options: ["a", "\u200b"] },
    { options: [..."abcdefghijklm"] },
    { closesAtMs: nowMs - 1 },
    { closesAtMs: nowMs + LIMITS.pollOpenMsMax + HOUR_MS },
  ])
    expect(await refusal(odd), JSON.stringify(odd)).toBe("INVALID_ARGUMENT");
  expect(await refusal({ question: "a".repeat(501) })).toBe("TOO_LARGE");
  expect(await refusal({ options: ["a", "b".repeat(201)] })).toBe("TOO_LARGE");
});

test("a poll waits until all servers know polls", async () => {
  const { ann } = await team(await World.start());
  const roomId = await ann.room("lobby", 1);
  expect(await ann.refusal("createPoll", { roomId, ...LUNCH })).toBe("NOT_YET_SUPPORTED");
});

test("a vote replaces the whole choice, which only the voter's devices are told", async () => {
  const { ann, bob, cy, at, counts } = await asked({ multiple: true });
  const own = await cy.listen("ownVote");
  const changes = await ann.listen("messageChanged");
  await bob.call("vote", { ...at, options: [1] });
  await cy.call("vote", { ...at, options: [3, 1] });
  expect(await counts()).toBe("2,0,1 of 2");
  expect(await cy.call("getPoll", { ...at, votersOf: 1 })).toMatchObject({
    ownOptions: [1, 3],
    voterIds: [bob.id, cy.id],
  });
  await cy.call("vote", { ...at, options: [2, 2] });
  await bob.call("vote", { ...at, options: [] });
  await bob.call("vote", { ...at, options: [] });
  expect(await counts()).toBe("0,1,0 of 1");
  expect(await own()).toMatchObject([{ options: [1, 3] }, { options: [2] }]);
  expect(await changes()).toMatchObject(
    [1, 2, 2, 1].map((voterCount) => ({ version: 0, poll: { voterCount } })),
  );
});

test("a vote must fit its poll, and a newcomer can't reach a hidden one (P12)", async () => {
  const { ann, cy, join, roomId, at } = await asked();
  for (const options of [[0], [4], [33], [1, 2]])
    expect(await cy.refusal("vote", { ...at, options })).toBe("INVALID_ARGUMENT");
  const dan = await join("dan");
  await ann.call("inviteMember", { roomId, username: "dan" });
  for (const name of ["vote", "getPoll", "closePoll"] as const)
    expect(await dan.refusal(name, at)).toBe("MESSAGE_NOT_FOUND");
});

test("P2: neither a retry nor a late vote undoes a newer one", async () => {
  const { cy, at, nowMs, counts } = await asked();
  const nth = (n: number, options: number[]) => ({ ...at, options, requestId: uuid(nowMs, n) });
  const first = await cy.call("vote", nth(1, [1]));
  await cy.call("vote", nth(3, []));
  expect(await cy.call("vote", nth(1, [1]))).toEqual(first);
  expect(await cy.refusal("vote", nth(2, [2]))).toBe("VERSION_CONFLICT");
  expect(await counts()).toBe("0,0,0 of 0");
});

test("a device whose clock is ahead neither undoes another's vote, nor locks it out", async () => {
  const { world, cy, at, nowMs, counts } = await asked();
  const { token } = await world.call("login", { username: "cy", password: "cy-password" });
  const ahead = (n: number) => ({ ...at, options: [1], requestId: uuid(nowMs + HOUR_MS, n) });
  const { revision: baseRevision } = await cy.call("vote", ahead(1));
  await world.call("vote", { ...at, options: [2], baseRevision }, token);
  expect(await cy.refusal("vote", { ...ahead(2), baseRevision })).toBe("VERSION_CONFLICT");
  expect(await counts()).toBe("0,1,0 of 1");
});

test("a poll closes by the chat's time, and retries still get their answers (P2)", async () => {
  const { world, bob, cy, at, nowMs, request, message } = await asked();
  await world.clock.advance(HOUR_MS - 1_000);
  const vote = { ...at, options: [1], requestId: uuid(nowMs, 1) };
  const answer = await cy.call("vote", vote);
  await world.clock.advance(1_000);
  expect(await cy.refusal("vote", at)).toBe("POLL_CLOSED");
  expect(await cy.call("vote", vote)).toEqual(answer);
  expect((await bob.call("createPoll", request)).message?.id).toBe(message?.id);
  expect(await bob.refusal("createPoll", { ...request, anonymous: true })).toBe("ID_REUSED");
});

test("an archived room takes no votes, and a poll's author can close it", async () => {
  const { ann, bob, cy, roomId, at } = await asked();
  await ann.call("setRoomRules", { roomId, archived: true });
  expect(await cy.refusal("vote", at)).toBe("MUTED archived");
  await ann.call("setRoomRules", { roomId, archived: false });
  await bob.call("closePoll", at);
  expect(await cy.refusal("vote", at)).toBe("POLL_CLOSED");
});

test("the list of threads leaves out a blocked person's poll", async () => {
  const { ann, cy, roomId } = await asked();
  for (const one of [cy, ann])
    await one.call("send", { roomId, threadRootSeq: 1, body: "Hm", clientMessageId: "1" });
  await cy.call("block", { username: "bob", blocked: true });
  expect((await cy.call("listThreads")).items).toMatchObject([
    { root: { body: "", poll: undefined } },
  ]);
});

/** All that the instance's owner can learn, before and after one of two people leaves for good. */
async function seenByOwner(anonymous: boolean, voter: "bob" | "cy") {
  const { world, ann, at, ...people } = await asked({ anonymous });
  // By now, any other write would move the voter's "last seen".
  await world.clock.advance(HOUR_MS / 2);
  const subscribe = () => {
    const session = world.connect();
    session.hello({ token: ann.token, subscribe: true, allEvents: true, afterRevision: 1 });
    return session;
  };
  const live = subscribe();
  await world.clock.advance(100);
  for (const options of [[1], [], [2]]) await people[voter].call("vote", { ...at, options });
  const seen: Record<string, unknown[]> = {};
  const readAll = async () => {
    const { exportId } = await ann.call("beginExport", { everything: true });
    const accountIds = [people.bob.id, people.cy.id];
    const variants = [
      {},
      { votersOf: 2, query: "lunch" },
      { username: "bob" },
      { accountId: people.cy.id },
    ];
    for (const [name, { kind }] of Object.entries(OPERATIONS)) {
      for (const variant of kind === "read" ? variants : []) {
        const request = { ...at, exportId, accountIds, ...variant };
        const answer = await ann.call(name as OperationName, request).catch(String);
        seen[name] = [...(seen[name] ?? []), answer];
      }
    }
  };
  await readAll();
  await people.cy.quit();
  await readAll();
  const late = subscribe();
  await world.clock.advance(100);
  return Object.assign(seen, { live: live.events, late: late.events });
}

test.each([
  { anonymous: true, telling: [] },
  { anonymous: false, telling: ["exportMessages", "getPoll"] },
])(
  "P12: of all events and reads, $telling show who voted if anonymous is $anonymous",
  async ({ anonymous, telling }) => {
    const one = await seenByOwner(anonymous, "bob");
    const other = await seenByOwner(anonymous, "cy");
    for (const way of ["live", "late", "history", "search", "exportMessages"])
      expect(JSON.stringify(one[way]), way).toContain('"voterCount":1');
    expect(JSON.stringify(one.listAudit)).toContain("export.everything");
    const differs = (way: string) => JSON.stringify(one[way]) !== JSON.stringify(other[way]);
    expect(Object.keys(one).filter(differs)).toEqual(telling);
  },
);
