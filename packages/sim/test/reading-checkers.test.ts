// The checkers of what people see: unread counts, hidden history and search.
import type { AppliedEntry } from "@parley/chat";
import { Command, Event, Message, messageOf, Room, UpdateRoomCommand } from "@parley/protocol";
import { beforeEach, describe, expect, test } from "vitest";
import { HiddenHistory, Visibility } from "../src/checkers/messages/hidden-history.ts";
import { Search } from "../src/checkers/messages/search.ts";
import { UnreadCounts } from "../src/checkers/messages/unread-counts.ts";
import { Coverage } from "../src/coverage.ts";
import type { FinalState, Outcome } from "../src/observer.ts";
import { batch, final, forgetFound, found, message, operation, report, TWO } from "./histories.ts";

beforeEach(forgetFound);

describe("unread counts", () => {
  const counts = (counted: string, told: string): FinalState => ({
    nodes: final([]).nodes.map((node) => ({
      ...node,
      unread: new Map([[1, new Map([[7, { counted, told }]])]]),
    })),
  });
  const said = (seq: number, fields: Partial<Message>): Event["event"] => ({
    $case: "message",
    value: message(seq, { authorId: 2, ...fields }),
  });
  function subscribed(...events: Event["event"][]): UnreadCounts {
    const checker = new UnreadCounts(report, new Coverage());
    const room = messageOf(Room, { id: 7 });
    const all = [{ $case: "roomReset", value: { room } } as const, ...events];
    for (const [i, event] of all.entries()) {
      checker.onSubscription("c1", 1, { kind: "event", event: { revision: 100 + i, event } });
    }
    return checker;
  }

  test("allows what adds up, a reply in a thread only for who follows it", () => {
    const thread = { threadRootSeq: 1, readSeq: 1, unreadCount: 0, mentionCount: 0 };
    const marker = {
      $case: "threadMarker",
      value: { roomId: 7, following: true, thread },
    } as const;
    const reply = said(2, { threadRootSeq: 1, mentions: [1] });
    subscribed(said(1, {}), marker, reply).atEnd(counts(TWO, TWO));
    const one = "1 unread, 0 mentions";
    subscribed(said(1, {}), reply).atEnd(counts(one, one));
    expect(found).toEqual([]);
  });

  test("catches a node that counts otherwise than its tables, and events that do not add up", () => {
    subscribed(said(1, {}), said(2, { mentions: [1] })).atEnd(counts(TWO, "3 unread, 1 mentions"));
    expect(found[0]).toContain("tells account 1 of 3 unread");
    forgetFound();
    subscribed(said(1, {})).atEnd(counts(TWO, TWO));
    expect(found[0]).toContain("add up to 1 unread, 0 mentions in room 7");
  });
});

describe("history from joining", () => {
  const ROOM = 7;
  const [ANNA, BOB] = [1, 2];
  let visibility: Visibility;
  let checker: HiddenHistory;
  let index = 0;
  const apply = (
    changes: AppliedEntry["changes"],
    said = 0,
    history?: { value: 1 | 2; requestId: string },
  ) => {
    index += 1;
    const update = messageOf(UpdateRoomCommand, { roomId: ROOM, history: history?.value ?? 0 });
    const op = { $case: "updateRoom", value: update } as const;
    const command = messageOf(Command, { accountId: ANNA, requestId: history?.requestId, op });
    const messages = said === 0 ? [] : [messageOf(Message, { roomId: ROOM, seq: said })];
    const [entry] = batch({
      index,
      outcome: { kind: "ok", response: new Uint8Array() },
      changes,
    }).entries;
    if (entry === undefined) throw new Error("no entry");
    visibility.follow(entry, command, messages);
  };
  const comes = (accountId: number) =>
    ({
      kind: "member",
      roomId: ROOM,
      accountId,
      role: 1,
      joinedRevision: index + 1,
      hiddenUpToSeq: 0,
      receiptSeq: 0,
      writeForbiddenUntilMs: 0,
    }) as const;
  const becomes = (value: 1 | 2) =>
    ({
      kind: "room",
      roomId: ROOM,
      visibility: value,
      deleted: false,
      historyOpenedRevision: 0,
    }) as const;
  const shown = (accountId: number, seq: number, revision = index) => {
    forgetFound();
    checker.onShown("c", accountId, ROOM, revision, [messageOf(Message, { roomId: ROOM, seq })]);
    return found.length === 0;
  };
  beforeEach(() => {
    index = 0;
    visibility = new Visibility();
    checker = new HiddenHistory(visibility, report, new Coverage());
    apply([{ kind: "state-version", stateVersion: 19 }]);
    apply([becomes(2), comes(ANNA)]);
    apply([], 1);
    apply([comes(BOB)]);
    apply([], 2);
  });

  test("who comes sees what is said from then on, and who was there all", () => {
    expect([shown(ANNA, 1), shown(BOB, 1), shown(BOB, 2)]).toEqual([true, false, true]);
  });

  test("from when it is opened they see all, once for each wish; closing it is for the next", () => {
    apply([], 0, { value: 2, requestId: "open" });
    expect([shown(BOB, 1), shown(BOB, 1, index - 1)]).toEqual([true, false]);
    apply([], 0, { value: 1, requestId: "close" });
    apply([], 0, { value: 2, requestId: "open" });
    apply([comes(3)]);
    expect([shown(BOB, 1), shown(3, 2)]).toEqual([true, false]);
  });

  test("a room that turns public is open to all who are in it; going and coming back is coming", () => {
    apply([becomes(1)]);
    expect(shown(BOB, 1)).toBe(true);
    apply([becomes(2)]);
    apply([{ kind: "member-removed", roomId: ROOM, accountId: BOB }]);
    apply([comes(BOB)]);
    expect([shown(BOB, 2), shown(ANNA, 1)]).toEqual([false, true]);
  });

  test("catches an heir who opens what they do not see, and lets who sees it open it", () => {
    const follow = (
      accountId: number,
      op: Command["op"],
      changes: AppliedEntry["changes"] = [],
    ) => {
      index += 1;
      const outcome = { kind: "ok", response: new Uint8Array() } as const;
      const command = messageOf(Command, { accountId, requestId: `r${index}`, op });
      const [entry] = batch({ index, outcome, changes }).entries;
      if (entry !== undefined) visibility.follow(entry, command, []);
    };
    const value = messageOf(UpdateRoomCommand, { roomId: ROOM, history: 2 });
    apply([{ kind: "state-version", stateVersion: 20 }]);
    follow(3, { $case: "leaveRoom", value: { roomId: ROOM } }, [{ ...comes(BOB), role: 3 }]);
    follow(BOB, { $case: "updateRoom", value });
    expect(shown(BOB, 1)).toBe(false);
    follow(ANNA, { $case: "updateRoom", value });
    expect(shown(BOB, 1)).toBe(true);
  });

  test("an event of a hidden message is found out, unless it was opened since", () => {
    const event = messageOf(Event, {
      revision: index,
      event: { $case: "messageChanged", value: messageOf(Message, { roomId: ROOM, seq: 1 }) },
    });
    forgetFound();
    checker.onSubscription("c", ANNA, { kind: "event", event });
    expect(found).toEqual([]);
    checker.onSubscription("c", BOB, { kind: "event", event });
    expect(found).toHaveLength(1);
    apply([], 0, { value: 2, requestId: "open" });
    checker.onSubscription("c", BOB, { kind: "event", event });
    expect(found).toHaveLength(1);
  });
});

describe("search", () => {
  const said = (index: number, fields: Partial<Message>, isNew = true): Partial<AppliedEntry> => {
    const value = message(index, { id: index, ...fields });
    const event: Event = {
      revision: index,
      event: { $case: isNew ? "message" : "messageChanged", value },
    };
    const audience = { kind: "room", roomId: 7, exceptAccountId: 0, ofSeq: 0 } as const;
    return { index, deliveries: [{ audience, event: Event.encode(event).finish() }] };
  };
  const member = (index: number, accountId: number, isMember: boolean): Partial<AppliedEntry> => {
    const change = { roomId: 7, accountId };
    const joined = {
      kind: "member",
      ...change,
      role: 1,
      joinedRevision: index,
      hiddenUpToSeq: 0,
      receiptSeq: 0,
      writeForbiddenUntilMs: 0,
    } as const;
    return {
      index,
      changes: [isMember ? joined : { kind: "member-removed", ...change }],
    };
  };
  const searching = (words: readonly string[], accountId = 1) =>
    operation(
      {
        kind: "search",
        linearizable: false,
        query: words.join(" "),
        sought: { words, authorId: 0, pageSize: 2 },
      },
      { accountId },
    );
  const answer = (revision: number, ...messages: Message[]): Outcome => ({
    kind: "read",
    revision,
    stale: false,
    messages,
    lastSeq: 0,
  });
  const hit = (id: number, body: string, version = 0) => message(id, { id, body, version });
  let checker: Search;
  beforeEach(() => {
    checker = new Search(report, new Visibility());
    checker.onApplied(
      1,
      batch(
        member(1, 1, true),
        said(2, { body: "one fish" }),
        said(3, { body: "two fish" }),
        said(4, { body: "red fish" }),
        { index: 5 },
        { ...said(2, { id: 2, seq: 2, body: "blue", version: 1 }, false), index: 6 },
        member(7, 1, false),
      ),
      [],
    );
  });

  test("allows what may be seen as of the answer, the newest first, a page of it", () => {
    checker.onOutcome(searching(["fish"]), answer(5, hit(4, "red fish"), hit(3, "two fish")));
    checker.onOutcome(searching(["one"]), answer(5, hit(2, "one fish")));
    checker.onOutcome(searching(["one"]), answer(6));
    checker.onOutcome(searching(["blue"]), answer(6, hit(2, "blue", 1)));
    checker.onOutcome(searching(["fish"]), answer(7));
    checker.onOutcome(searching(["fish"], 2), answer(5));
    expect(found).toEqual([]);
    expect(checker.withHits).toBe(3);
    expect(checker.withHidden).toBeGreaterThan(1);
  });

  test("catches what may not be seen, what was edited away, what is missing, and another order", () => {
    checker.onOutcome(searching(["red"], 2), answer(5, hit(4, "red fish")));
    checker.onOutcome(searching(["red"]), answer(7, hit(4, "red fish")));
    checker.onOutcome(searching(["one"]), answer(6, hit(2, "one fish")));
    checker.onOutcome(searching(["blue"]), answer(6));
    checker.onOutcome(searching(["fish"]), answer(6, hit(3, "two fish"), hit(4, "red fish")));
    checker.onOutcome(searching(["fish"]), answer(9));
    expect(found).toHaveLength(6);
    expect(found[3]).toContain("lacks 2 (room 7 seq 2");
    expect(found[5]).toContain("nobody has applied");
  });
});
