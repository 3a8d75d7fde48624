import { BotTokenKind } from "@parley/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { COMPANY } from "../../../test/support/company.ts";
import { World } from "../../../test/support/server-world.ts";
import { team } from "../../../test/support/team.ts";
import { checkGradually } from "../../machine/gradual-check.ts";
import { Connection } from "../../sql/database.ts";
import { CACHED_EPOCHS, revisionRanges } from "../shared/epoch-store.ts";
import { EPOCHS_FROM_MS, epochRevision, outstandingAt } from "./epochs.ts";

const HOUR_MS = 3_600_000;
const YEAR_MS = 365 * 24 * HOUR_MS;
const secret = (name: string) => name.padEnd(32, "x");

/** A chat in which one of everything waits to be sent, and one of everything lets somebody in. */
async function busyChat() {
  const people = await team(await World.upgraded(COMPANY));
  const { world, ann, bob } = people;
  const botId = (await ann.call("createBot", { name: "deploy" })).account?.id ?? 0;
  const roomId = await ann.room("ops", 1, "bob", "deploy");
  const kind = BotTokenKind.BOT_TOKEN_KIND_API;
  await ann.call("createBotToken", { botId, kind, secret: secret("bot") });
  await ann.call("updateBot", {
    botId,
    requestUrl: "https://app.test/",
    signingSecret: secret("signing"),
  });
  await ann.call("setScimToken", { secret: secret("scim") });
  await ann.call("createInvite", { roomId, secret: secret("invite") });
  await ann.call("createAccount", { username: "dee", email: "dee@a.org", secret: secret("link") });
  await ann.call("mailLink", { username: "dee" });
  await bob.say(roomId, "deploy production");
  const soon = world.clock.wallMs() + HOUR_MS;
  await bob.call("scheduleMessage", { roomId, body: "soon", dueAtMs: soon });
  await bob.call("scheduleMessage", { roomId, body: "next year", dueAtMs: soon + YEAR_MS / 2 });
  await bob.call("addReminder", { text: "call", dueAtMs: soon });
  await world.clock.advance(2 * HOUR_MS);
  const outstanding = () => outstandingAt(new Connection(world.log.db), world.clock.wallMs());
  return { ...people, roomId, outstanding };
}

const EVERYTHING_WAITS = {
  overdue: { scheduledMessages: 1, reminders: 1, emails: 1, appEvents: 1 },
  laterScheduledMessages: 1,
  signIns: 3,
  assistants: 0,
  tokens: 1,
  isTrial: false,
};

test("an epoch begins beyond all that any earlier one can have reached by then", async () => {
  const moment = fc.integer({ min: EPOCHS_FROM_MS + YEAR_MS, max: EPOCHS_FROM_MS + 90 * YEAR_MS });
  const pause = fc.integer({ min: 1_000, max: YEAR_MS });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 1e10 }), moment, pause, (backup, firstMs, pauseMs) => {
      const reached = epochRevision(backup, firstMs) + 9 * pauseMs;
      // The same backup again, and one of the restored cluster.
      for (const from of [backup, reached]) {
        const second = epochRevision(from, firstMs + pauseMs);
        expect(second).toBeGreaterThan(reached);
        expect(second * 128).toBeLessThan(Number.MAX_SAFE_INTEGER);
      }
    }),
  );
});

test.each([0, 1e15])("with the clock at %d, an epoch still skips billions, and no more", (ms) => {
  expect(epochRevision(500, ms) / 1e10).toBeCloseTo(1);
});

test("by default a restore changes nothing but the ids, and the audit log records it", async () => {
  const { world, ann, join, roomId, outstanding } = await busyChat();
  const afterRevision = world.log.appliedRevision;
  expect(outstanding()).toEqual(EVERYTHING_WAITS);
  world.log.restore({ clusterId: "old", backTo: "2026-01-01T09:00:00.000Z" });
  expect(outstanding()).toEqual(EVERYTHING_WAITS);

  const [entry, before] = (await ann.call("listAudit")).entries;
  expect(entry).toMatchObject({
    action: "cluster.restore",
    actor: "(operator)",
    detail: `back to: 2026-01-01T09:00:00.000Z, revision: ${afterRevision}, cluster: old`,
  });
  expect(before?.id).toBeLessThan(100);
  const { message } = await ann.say(roomId, "again");
  const ids = [entry?.id, (await join("eve")).id, await ann.room("new", 1), message?.id];
  for (const id of ids) expect(id).toBeGreaterThan(1e11);
  expect(
    revisionRanges(CACHED_EPOCHS.in(world.log.accessCache).values(), world.log.appliedRevision),
  ).toEqual([
    [entry?.id, world.log.appliedRevision],
    [1, afterRevision],
  ]);
});

test("ending the sign-ins leaves bots, links and passwords alone", async () => {
  const { world, ann, outstanding } = await busyChat();
  world.log.restore({ endSignIns: true });
  expect(outstanding()).toEqual({ ...EVERYTHING_WAITS, signIns: 0 });
  expect(await ann.refusal("unread", {})).toBe("UNAUTHENTICATED");
  await world.call("login", { username: "ann", password: "ann-password" });
  await world.call("usePasswordLink", { secret: secret("link"), newPassword: "long enough" });
});

test("revoking the tokens ends those of bots and SCIM, invites and password links", async () => {
  const { world, ann, cy, outstanding } = await busyChat();
  world.log.restore({ revokeTokens: true });
  expect(outstanding()).toEqual({ ...EVERYTHING_WAITS, tokens: 0 });
  expect((await ann.call("getOverview")).scim).toBe(false);
  expect(await cy.refusal("joinRoom", { inviteSecret: secret("invite") })).toMatch(/^INVITE/);
  const link = { secret: secret("link"), newPassword: "long enough" };
  expect(await cy.refusal("usePasswordLink", link)).toMatch(/LINK/);
});

test("what is dropped as overdue is not sent, and its author keeps it", async () => {
  const { world, ann, bob, outstanding } = await busyChat();
  world.log.restore({ dropOverdue: true });
  const overdue = { scheduledMessages: 0, reminders: 0, emails: 0, appEvents: 0 };
  expect(outstanding()).toEqual({ ...EVERYTHING_WAITS, overdue });
  expect((await ann.call("listBots")).bots).toMatchObject([{ waitingEvents: 0, missedEvents: 1 }]);
  const { items } = await bob.call("listLater");
  expect(items.map(({ text, failure, dueRevision }) => [text, failure, dueRevision > 0])).toEqual([
    ["soon", "NOT_SENT", true],
    ["call", "", true],
    ["next year", "", false],
  ]);
  await bob.call("sendScheduled", { id: items[0]?.id ?? 0 });
});

test("search and the check of the file cross the skipped revisions at once", async () => {
  const { world, ann } = await team();
  const roomId = await ann.room("ops", 1);
  const found = async () => {
    const { hits, nextPageToken } = await ann.call("search", { query: "needle" });
    expect(nextPageToken).toBe("");
    return hits.map(({ message }) => message?.body);
  };
  await ann.say(roomId, "old needle");
  world.log.restore();
  await ann.say(roomId, "new needle");
  expect(await found()).toEqual(["new needle", "old needle"]);
  world.log.index();
  expect(await found()).toEqual(["new needle", "old needle"]);

  const isWhole = () => {
    const steps = checkGradually(world.log.db);
    for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
  };
  expect(isWhole()).toBe(true);
  world.log.db.exec("UPDATE messages SET body = 'changed' WHERE seq = 2");
  expect(isWhole()).toBe(false);
});

test("an assistant is counted apart from sign-ins and tokens", async () => {
  const { ann, outstanding } = await busyChat();
  await ann.call("setAssistantsAllowed", { allowed: true });
  const scopes = { privateRooms: false, conversations: false, write: false };
  await ann.call("createAssistantToken", { name: "Laptop", scopes, secret: secret("assistant") });
  expect(outstanding()).toEqual({ ...EVERYTHING_WAITS, assistants: 1 });
});
