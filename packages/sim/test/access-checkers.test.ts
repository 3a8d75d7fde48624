// Who is let in, to a room or with a token: good histories pass, and each defect is found.
import type { AppliedEntry } from "@parley/chat";
import {
  Account,
  Command,
  CreateInviteCommand,
  Event,
  InviteMemberCommand,
  JoinRoomCommand,
  Message,
  messageOf,
  RemoveMemberCommand,
  RevokeInviteCommand,
  RoomMember,
  type RoomRole,
} from "@parley/protocol";
import { beforeEach, describe, expect, test } from "vitest";
import { Admission } from "../src/checkers/identity/admission.ts";
import { SignIns } from "../src/checkers/identity/sign-ins.ts";
import { RoomAccess } from "../src/checkers/rooms/room-access.ts";
import { Coverage } from "../src/coverage.ts";
import type { Checker } from "../src/observer.ts";
import { forgetFound, found, report } from "./histories.ts";

type Changes = AppliedEntry["changes"];
type Op = NonNullable<Command["op"]>;

const ROOM = 7;
const [ANNA, BOB, CAROL] = [1, 2, 3];
const [PUBLIC, PRIVATE] = [1, 2] as const;

let index = 0;
beforeEach(() => {
  forgetFound();
  index = 0;
});

/** What an account does, as the first node applies it; each with a request id of its own. */
function apply(checker: Checker, accountId: number, op: Op | undefined, changes: Changes = []) {
  index += 1;
  const command = messageOf(Command, { accountId, requestId: `r${index}`, op });
  const entry = { index, term: 1, command: Command.encode(command).finish() };
  const outcome = { kind: "ok", response: new Uint8Array(0) } as const;
  const applied = { index, term: 1, outcome, changes, deliveries: [] };
  checker.onApplied?.(1, { appliedIndex: index, entries: [applied] } as never, [entry], "");
}

function comes(accountId: number, role: 1 | 2 | 3 = 1): Changes[number] {
  const fields = {
    joinedRevision: index,
    hiddenUpToSeq: 0,
    receiptSeq: 0,
    writeForbiddenUntilMs: 0,
  };
  return { kind: "member", roomId: ROOM, accountId, role, ...fields };
}

function becomes(visibility: 1 | 2, deleted = false): Changes[number] {
  return { kind: "room", roomId: ROOM, visibility, deleted, historyOpenedRevision: 0 };
}

const goes = (accountId: number): Changes[number] => ({
  kind: "member-removed",
  roomId: ROOM,
  accountId,
});
const ban = (accountId: number): Op => ({
  $case: "removeMember",
  value: messageOf(RemoveMemberCommand, { roomId: ROOM, accountId, ban: true }),
});
const invite = (accountId: number): Op => ({
  $case: "inviteMember",
  value: messageOf(InviteMemberCommand, { roomId: ROOM, accountId }),
});
const join: Op = { $case: "joinRoom", value: messageOf(JoinRoomCommand, { roomId: ROOM }) };

describe("room access", () => {
  let checker: RoomAccess;
  const reads = (accountId: number, revision = index): boolean => {
    const before = found.length;
    checker.onShown("c", accountId, ROOM, revision);
    return found.length === before;
  };
  beforeEach(() => {
    checker = new RoomAccess(report, new Coverage());
    apply(checker, ANNA, undefined, [becomes(PUBLIC), comes(ANNA, 3)]);
    apply(checker, BOB, join, [comes(BOB)]);
  });

  test("whoever is banned reads nothing, until an admin lets them in", () => {
    apply(checker, ANNA, ban(BOB), [goes(BOB)]);
    expect([reads(BOB), reads(BOB, index - 1), reads(CAROL)]).toEqual([false, true, true]);
    forgetFound();
    apply(checker, ANNA, invite(BOB), [comes(BOB)]);
    expect(found).toEqual([]);
    expect(reads(BOB)).toBe(true);
  });

  test("catches who comes in though banned, by themselves or by who is no admin", () => {
    apply(checker, CAROL, join, [comes(CAROL)]);
    apply(checker, ANNA, ban(BOB), [goes(BOB)]);
    apply(checker, BOB, join, [comes(BOB)]);
    expect(found).toHaveLength(1);
    apply(checker, ANNA, ban(BOB), [goes(BOB)]);
    apply(checker, CAROL, invite(BOB), [comes(BOB)]);
    expect(found).toHaveLength(2);
  });

  test("catches who is listed as banned or as a member, and is not", () => {
    const listed = (accountId: number, role: RoomRole) => {
      const account = messageOf(Account, { id: accountId });
      checker.onMembers("c", ANNA, ROOM, index, [messageOf(RoomMember, { account, role })]);
      return found.length;
    };
    expect([listed(BOB, 1), listed(BOB, 0)]).toEqual([0, 1]);
    apply(checker, ANNA, ban(BOB), [goes(BOB)]);
    expect([listed(BOB, 0), listed(BOB, 1), listed(CAROL, 0)]).toEqual([1, 2, 3]);
  });

  test("a private room is its members', a deleted one nobody's", () => {
    apply(checker, ANNA, undefined, [becomes(PRIVATE)]);
    expect([reads(BOB), reads(CAROL), reads(CAROL, index - 1)]).toEqual([true, false, true]);
    apply(checker, ANNA, undefined, [goes(ANNA), goes(BOB), becomes(PUBLIC, true)]);
    expect([reads(ANNA), reads(BOB), reads(CAROL)]).toEqual([false, false, false]);
  });

  test("catches what a subscriber is told of a room that is not theirs any more", () => {
    const told = (revision: number) => {
      const value = messageOf(Message, { roomId: ROOM, seq: 1 });
      const event = messageOf(Event, { revision, event: { $case: "message", value } });
      checker.onSubscription("c", BOB, { kind: "event", event });
      return found.length;
    };
    expect(told(index)).toBe(0);
    apply(checker, BOB, undefined, [goes(BOB)]);
    expect([told(index - 1), told(index)]).toEqual([0, 1]);
  });
});

test("admission: a revoked invite admits nobody", () => {
  const checker = new Admission(report, new Coverage());
  const inviteHash = new Uint8Array(32).fill(1);
  const make = messageOf(CreateInviteCommand, { roomId: ROOM, secretHash: inviteHash });
  apply(checker, ANNA, { $case: "createInvite", value: make });
  const inviteId = index;
  const use: Op = { $case: "joinRoom", value: messageOf(JoinRoomCommand, { inviteHash }) };
  apply(checker, BOB, use, [comes(BOB)]);
  expect(found).toEqual([]);
  const value = messageOf(RevokeInviteCommand, { inviteId });
  apply(checker, ANNA, { $case: "revokeInvite", value });
  apply(checker, CAROL, use, [comes(CAROL)]);
  expect(found).toHaveLength(1);
});

test("ended sign-ins: what has ended opens nothing that came after; a node that is behind shows what was before", () => {
  const signIns = new SignIns(report);
  signIns.answered("token", "a read", 5);
  signIns.ended("token", 10);
  signIns.answered("token", "a read", 9);
  expect(found).toEqual([]);
  signIns.answered("token", "a read", 10);
  signIns.answered("token", "a write", 12);
  expect(found).toHaveLength(2);
});
