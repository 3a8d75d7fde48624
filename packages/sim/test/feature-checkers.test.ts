import {
  Account,
  Command,
  type Message,
  messageOf,
  OpenDirectResponse,
  RegisterCommand,
  Room,
  RoomMember,
  SendCommand,
  SetPasswordCommand,
  Error as WireError,
} from "@parley/protocol";
import { beforeEach, describe, expect, test } from "vitest";
import { Files } from "../src/checkers/files/files.ts";
import { Blocking } from "../src/checkers/identity/blocking.ts";
import { PasswordLinks } from "../src/checkers/identity/password-links.ts";
import { ReadReceiptsChecker } from "../src/checkers/messages/read-receipts.ts";
import { TypingForMembers } from "../src/checkers/messages/typing.ts";
import { Muting } from "../src/checkers/rooms/muting.ts";
import { Coverage } from "../src/coverage.ts";
import type { FinalState } from "../src/observer.ts";
import {
  batch,
  final,
  forgetFound,
  found,
  message,
  operation,
  report,
  sending,
  sent,
} from "./histories.ts";

beforeEach(forgetFound);

describe("typing is for members", () => {
  const ROOM = 7;
  const joins = (accountId: number, index: number) => {
    const member = {
      kind: "member",
      roomId: ROOM,
      accountId,
      role: 1,
      hiddenUpToSeq: 0,
      receiptSeq: 0,
      writeForbiddenUntilMs: 0,
    } as const;
    return { index, changes: [{ ...member, joinedRevision: index }] };
  };
  const leaves = (accountId: number, index: number) => ({
    index,
    changes: [{ kind: "member-removed", roomId: ROOM, accountId } as const],
  });
  /**
   * Accounts 1 and 2 are in the room from revision 10 on; 2 leaves at 20. Both type, and so does 3,
   * who is never in it.
   */
  function room(): TypingForMembers {
    const checker = new TypingForMembers(report, new Coverage());
    checker.onApplied(1, batch(joins(1, 10), joins(2, 11)));
    checker.onApplied(2, batch(joins(1, 10), joins(2, 11)));
    checker.onApplied(2, batch(leaves(2, 20)));
    // Of a node that is behind, this is not news.
    checker.onApplied(1, batch(leaves(2, 20)));
    for (const accountId of [1, 2, 3]) checker.onTypes(accountId, ROOM);
    return checker;
  }

  test("allows what a node may say that has not applied yet who left", () => {
    const checker = room();
    checker.onTypist("c1", 1, ROOM, 2, 15);
    checker.onTypist("c2", 2, ROOM, 1, 19);
    expect(found).toEqual([]);
  });

  test("catches a typist, and a subscriber, who had left before, or were never there", () => {
    const cases = [
      [1, 2, 20],
      [2, 1, 20],
      [1, 3, 0],
      [3, 1, 0],
    ] as const;
    for (const [accountId, typistId, seen] of cases) {
      forgetFound();
      room().onTypist("c", accountId, ROOM, typistId, seen);
      expect(found, `${accountId} of ${typistId}`).toHaveLength(1);
    }
  });

  test("catches what is told of two one of whom has blocked the other, either way about, until that is taken back", () => {
    const block = (index: number, blockedIds: readonly number[]) => ({
      index,
      changes: [{ kind: "blocked", accountId: 2, blockedIds } as const],
    });
    const checker = room();
    checker.onApplied(1, batch(joins(2, 30), block(40, [9, 1])));
    // A node that has not applied it yet.
    checker.onTypist("c1", 1, ROOM, 2, 35);
    expect(found).toEqual([]);
    checker.onTypist("c1", 1, ROOM, 2, 40);
    checker.onTypist("c2", 2, ROOM, 1, 45);
    expect(found).toHaveLength(2);
    checker.onApplied(1, batch(block(50, [9])));
    checker.onTypist("c1", 1, ROOM, 2, 45);
    checker.onTypist("c1", 1, ROOM, 2, 50);
    expect(found).toHaveLength(2);
  });

  test("catches a name that did not type, or one's own", () => {
    const silent = new TypingForMembers(report, new Coverage());
    silent.onApplied(1, batch(joins(1, 10), joins(2, 11)));
    silent.onTypes(2, ROOM + 1);
    silent.onTypist("c1", 1, ROOM, 2, 15);
    expect(found).toHaveLength(1);
    forgetFound();
    room().onTypist("c1", 1, ROOM, 1, 15);
    expect(found).toHaveLength(1);
  });
});

describe("read receipts", () => {
  const account = (index: number, accountId: number, readsHidden: boolean) => {
    const names = { username: "", usernameKey: "", displayName: "" };
    const rest = { owner: false, deleted: false, lastSeenMs: 0, credentialsRevision: 0 };
    return {
      index,
      changes: [{ kind: "account", accountId, readsHidden, ...names, ...rest } as const],
    };
  };
  const joins = (index: number, accountId: number) => {
    const member = {
      kind: "member",
      roomId: 7,
      accountId,
      role: 1,
      hiddenUpToSeq: 0,
      receiptSeq: 0,
    } as const;
    return { index, changes: [{ ...member, joinedRevision: index, writeForbiddenUntilMs: 0 }] };
  };
  /**
   * Accounts 1 and 2 are in room 7; 2 has read up to 5, hides it from revision 20 on, and shows it
   * again from 30 on.
   */
  function room(): ReadReceiptsChecker {
    const checker = new ReadReceiptsChecker(report, new Coverage());
    checker.onApplied(1, batch(joins(10, 1), joins(11, 2)));
    checker.onApplied(1, batch(account(20, 2, true), account(30, 2, false)));
    const kind = { kind: "write", name: "markRead", requestId: "" } as const;
    checker.onInvoke(operation({ ...kind, fields: { roomId: 7, seq: 5 } }, { accountId: 2 }));
    return checker;
  }
  const receipt = (seq: number, readerId = 2, roomId = 7) => ({ roomId, readerId, seq });

  test("allows what a node may tell that has not applied the choice yet, or its end already", () => {
    const checker = room();
    checker.onReceipt("c1", 1, receipt(5), 15);
    checker.onReceipt("c1", 1, receipt(5), 25);
    checker.onApplied(1, batch(account(40, 2, true)));
    checker.onReceipt("c1", 1, receipt(5), 39);
    expect(found).toEqual([]);
  });

  test("catches what is told of who hides it, to who hides it, of strangers, and further than was said", () => {
    const checker = room();
    checker.onApplied(1, batch(account(40, 2, true)));
    checker.onReceipt("c1", 1, receipt(5), 40);
    expect(found.splice(0)).toHaveLength(1);
    room().onReceipt("c1", 1, receipt(6), 31);
    expect(found.splice(0)).toHaveLength(1);
    const further = messageOf(RoomMember, { account: messageOf(Account, { id: 2 }), readSeq: 6 });
    room().onMembers("c1", 1, 7, 31, [further]);
    expect(found.splice(0)).toHaveLength(1);
    const toHider = room();
    toHider.onApplied(1, batch(account(40, 1, true)));
    toHider.onReceipt("c1", 1, receipt(5), 40);
    expect(found.splice(0)).toHaveLength(1);
    room().onReceipt("c3", 3, receipt(5), 31);
    expect(found).toHaveLength(1);
  });

  test("catches what is told between two one of whom has blocked the other", () => {
    const blocks = (index: number, blockedIds: number[]) => {
      return { index, changes: [{ kind: "blocked", accountId: 2, blockedIds } as const] };
    };
    const checker = room();
    checker.onApplied(1, batch(blocks(40, [1, 3]), blocks(50, [3]), blocks(60, [1, 3])));
    const two = [messageOf(RoomMember, { account: messageOf(Account, { id: 2 }), readSeq: 5 })];
    checker.onReceipt("c1", 1, receipt(5), 45);
    checker.onMembers("c1", 1, 7, 55, two);
    expect(found).toEqual([]);
    checker.onReceipt("c1", 1, receipt(5), 60);
    checker.onMembers("c1", 1, 7, 45, two);
    expect(found).toHaveLength(2);
  });

  test("judges a list by the state that it is of", () => {
    const checker = room();
    const two = [messageOf(RoomMember, { account: messageOf(Account, { id: 2 }), readSeq: 5 })];
    checker.onMembers("c1", 1, 7, 19, two);
    checker.onMembers("c1", 1, 7, 30, two);
    checker.onMembers("c2", 2, 7, 25, two);
    expect(found).toEqual([]);
    checker.onMembers("c1", 1, 7, 25, two);
    expect(found).toHaveLength(1);
  });
});

describe("muting", () => {
  const NOW_MS = 1_000_000;
  let index = 0;
  const apply = (
    checker: Muting,
    accountId: number,
    op: NonNullable<Command["op"]>,
    options: { atMs?: number; reason?: string; requestId?: string; role?: 1 | 2 } = {},
  ) => {
    index += 1;
    const { atMs = NOW_MS, reason, requestId = `r${index}`, role } = options;
    const command = messageOf(Command, { accountId, stampMs: atMs, requestId, op });
    const error = messageOf(WireError, { code: 7, reason: reason ?? "" });
    const outcome =
      reason === undefined
        ? ({ kind: "ok", response: new Uint8Array(0) } as const)
        : ({ kind: "refused", error } as const);
    const place = { roomId: 7, accountId: 2, joinedRevision: 1, hiddenUpToSeq: 0, receiptSeq: 0 };
    const member = { kind: "member", ...place } as const;
    const changes = role === undefined ? [] : [{ ...member, role, writeForbiddenUntilMs: 0 }];
    const entries = [{ index, term: 1, command: Command.encode(command).finish() }];
    checker.onApplied(1, batch({ index, outcome, changes }), entries);
  };
  const promote = { $case: "setRole", value: { roomId: 7, accountId: 2, role: 2 } } as const;
  const mute = (durationMs: number, muted = true) =>
    ({ $case: "muteMember", value: { roomId: 7, accountId: 2, muted, durationMs } }) as const;
  const send = (clientMessageId: string) => {
    const { op } = messageOf(Command, {
      op: {
        $case: "send",
        value: messageOf(SendCommand, { roomId: 7, clientMessageId, body: "words" }),
      },
    });
    if (op === undefined) throw new Error("no operation");
    return op;
  };
  let checker: Muting;
  beforeEach(() => {
    index = 0;
    checker = new Muting(report, new Coverage());
  });

  test("allows what is right: refused while muted, accepted before and after, retries at any time", () => {
    apply(checker, 2, send("early"));
    apply(checker, 1, mute(500), { requestId: "mute" });
    apply(checker, 2, send("early"));
    apply(checker, 2, send("late"), { reason: "MUTED" });
    apply(checker, 2, send("late"), { atMs: NOW_MS + 500 });
    // The retry of what was done mutes nobody anew.
    apply(checker, 1, mute(500), { requestId: "mute", atMs: NOW_MS + 600 });
    apply(checker, 2, send("later"), { atMs: NOW_MS + 700 });
    apply(checker, 1, mute(0), { atMs: NOW_MS + 800 });
    apply(checker, 1, promote, { role: 2 });
    apply(checker, 2, send("last"));
    expect(found).toEqual([]);
  });

  test("catches a muted member's message, an admin's too, and a refusal of who is not muted", () => {
    apply(checker, 1, promote, { role: 2 });
    apply(checker, 1, mute(0), { role: 2 });
    // After a jump of the clocks, any command announces the muted members again.
    apply(checker, 1, send("other"), { role: 2 });
    apply(checker, 2, send("words"));
    expect(found.splice(0)).toEqual(["account 2 in room 7 at index 4 writes, and is muted"]);
    apply(checker, 1, mute(0, false));
    apply(checker, 2, send("more"), { reason: "MUTED" });
    expect(found).toEqual(["account 2 in room 7 at index 6 is refused as muted, and is not"]);
  });
});

describe("password links", () => {
  let index = 0;
  let checker: PasswordLinks;
  const secret = (byte: number) => new Uint8Array(32).fill(byte);
  const apply = (
    accountId: number,
    fields: Command["op"],
    options: { atMs?: number; reason?: string; requestId?: string; owner?: boolean } = {},
  ) => {
    index += 1;
    const { atMs = 1_000, reason, requestId = `r${index}`, owner } = options;
    const command = messageOf(Command, { accountId, stampMs: atMs, requestId, op: fields });
    const error = messageOf(WireError, { code: 5, reason: reason ?? "" });
    const outcome =
      reason === undefined
        ? ({ kind: "ok", response: new Uint8Array(0) } as const)
        : ({ kind: "refused", error } as const);
    const account = { kind: "account", accountId, username: "ann", credentialsRevision: 1 };
    const changes = owner === true ? [{ ...account, owner, deleted: false } as never] : [];
    const entries = [{ index, term: 1, command: Command.encode(command).finish() }];
    checker.onApplied(1, batch({ index, outcome, changes }), entries);
  };
  const make = (accountId: number, byte: number, ttlMs = 500) =>
    ({
      $case: "createPasswordLink",
      value: { accountId, secretHash: secret(byte), ttlMs },
    }) as const;
  const use = (byte: number) =>
    ({
      $case: "usePasswordLink",
      value: { secretHash: secret(byte), passwordHash: "phc" },
    }) as const;
  const NOT_FOUND = { reason: "PASSWORD_LINK_NOT_FOUND" };
  beforeEach(() => {
    index = 0;
    checker = new PasswordLinks(report, new Coverage());
    apply(
      1,
      { $case: "register", value: messageOf(RegisterCommand, { username: "ann" }) },
      { owner: true },
    );
  });

  test("allows what is right: once, in time, the newest alone; retries at any time", () => {
    apply(1, make(2, 7), { requestId: "make" });
    apply(0, use(7), { requestId: "use" });
    apply(1, make(2, 7), { requestId: "make" });
    apply(0, use(7), { requestId: "use" });
    apply(0, use(7), NOT_FOUND);
    apply(1, make(2, 8));
    apply(1, make(2, 9));
    apply(0, use(8), NOT_FOUND);
    apply(0, use(9), { ...NOT_FOUND, atMs: 1_500 });
    apply(1, make(2, 10));
    apply(2, {
      $case: "setPassword",
      value: messageOf(SetPasswordCommand, { passwordHash: "phc" }),
    });
    apply(0, use(10), NOT_FOUND);
    expect(found).toEqual([]);
  });

  test("catches one that counts twice, late or though another was made; one that counts and is refused; and who may make none", () => {
    apply(1, make(2, 7));
    apply(0, use(7));
    apply(0, use(7));
    apply(1, make(2, 8));
    apply(1, make(2, 9));
    apply(0, use(8));
    apply(0, use(9), NOT_FOUND);
    apply(0, use(9), { atMs: 1_500 });
    apply(2, make(3, 11), { atMs: 1_500 });
    expect(found).toEqual([
      "a link that does not count is used at index 4",
      "a link that does not count is used at index 7",
      "a link that counts is refused at index 8",
      "a link that does not count is used at index 9",
      "account 2, not the owner, makes a link at index 10",
    ]);
  });
});

describe("blocking", () => {
  let index = 0;
  let checker: Blocking;
  const apply = (
    accountId: number,
    op: NonNullable<Command["op"]>,
    options: { reason?: string; requestId?: string; response?: Uint8Array<ArrayBuffer> } = {},
  ) => {
    index += 1;
    const { reason, requestId = `r${index}`, response = new Uint8Array(0) } = options;
    const command = messageOf(Command, { accountId, requestId, op });
    const error = messageOf(WireError, { code: 7, reason: reason ?? "" });
    const outcome =
      reason === undefined
        ? ({ kind: "ok", response } as const)
        : ({ kind: "refused", error } as const);
    const entries = [{ index, term: 1, command: Command.encode(command).finish() }];
    checker.onApplied(1, batch({ index, outcome }), entries);
  };
  const block = (accountId: number, blocked = true) =>
    ({ $case: "block", value: { accountId, blocked } }) as const;
  const open = (accountId: number) => ({ $case: "openDirect", value: { accountId } }) as const;
  const inRoom7 = OpenDirectResponse.encode(
    messageOf(OpenDirectResponse, { room: messageOf(Room, { id: 7 }) }),
  ).finish() as Uint8Array<ArrayBuffer>;
  const send = (clientMessageId: string, roomId = 7) => {
    const { op } = messageOf(Command, {
      op: {
        $case: "send",
        value: messageOf(SendCommand, { roomId, clientMessageId, body: "words" }),
      },
    });
    if (op === undefined) throw new Error("no operation");
    return op;
  };
  beforeEach(() => {
    index = 0;
    checker = new Blocking(report, new Coverage());
    apply(1, open(2), { response: inRoom7 });
  });

  test("allows what is right: refused while blocked, accepted before, after and elsewhere, retries at any time", () => {
    apply(2, send("early"));
    apply(1, block(2), { requestId: "block" });
    apply(2, send("early"));
    apply(2, send("elsewhere", 8));
    apply(1, send("to who is blocked"));
    apply(2, send("late"), { reason: "BLOCKED" });
    apply(2, open(1), { reason: "BLOCKED" });
    apply(1, block(2, false));
    // The retry of what was done blocks nobody anew.
    apply(1, block(2), { requestId: "block" });
    apply(2, send("late"));
    apply(2, open(1), { response: inRoom7 });
    expect(found).toEqual([]);
  });

  test("catches what comes through from who is blocked, and a refusal of who is not", () => {
    apply(1, block(2));
    apply(2, send("words"));
    apply(2, { $case: "react", value: { roomId: 7, seq: 1, emoji: "👍", add: true } });
    apply(2, open(1), { response: inRoom7 });
    expect(found.splice(0)).toHaveLength(3);
    apply(1, send("more"), { reason: "BLOCKED" });
    expect(found).toEqual(["account 1 to account 2 at index 6 is refused as blocked, and is not"]);
  });

  test("from state version 20 on catches pins of who is blocked, and whom they bring into a room", () => {
    const pin = { $case: "pin", value: { roomId: 7, seq: 1, pinned: true } } as const;
    const invite = { $case: "inviteMember", value: { roomId: 8, accountId: 1 } } as const;
    apply(1, block(2));
    for (const op of [pin, invite]) apply(2, op);
    expect(found).toEqual([]);
    apply(0, { $case: "raiseStateVersion", value: { stateVersion: 20 } });
    for (const op of [pin, invite]) apply(2, op);
    expect(found).toHaveLength(2);
  });
});

describe("files", () => {
  const hash = (byte: number) => new Uint8Array(32).fill(byte);
  const withFile = (seq: number, byte: number, fileId = 50, fields: Partial<Message> = {}) =>
    message(seq, {
      attachments: [{ fileId, name: "a", size: 1, sha256: hash(byte), previewSize: 0 }],
      ...fields,
    });
  const holding = (messages: Message[], said: number, actual: number): FinalState => ({
    nodes: final(messages).nodes.map((node) => ({
      ...node,
      files: new Map([[50, { sha256: hash(said), actual: hash(actual) }]]),
    })),
  });

  test("allows what was sent, where it is", () => {
    const checker = new Files(report, new Coverage(), () => true);
    checker.onOutcome(sending("m1", "c1", [hash(1)]), sent(withFile(1, 1)));
    checker.onOutcome(sending("m2", "c1", [hash(1)]), sent(message(2, { deleted: true })));
    checker.onDownload("c1", 50, "", "file");
    checker.onDownload("c1", 51, "FILE_NOT_FOUND", "preview");
    checker.atEnd(holding([withFile(1, 1)], 1, 1));
    expect(found).toEqual([]);
  });

  test("catches other files, other bytes, files that are missing, and a deleted message's", () => {
    const checker = new Files(report, new Coverage(), () => true);
    checker.onOutcome(sending("m1", "c1", [hash(1)]), sent(withFile(1, 2)));
    checker.onOutcome(sending("m2", "c1", [hash(1)]), sent(message(2)));
    checker.onDownload("c1", 50, "CORRUPT", "file");
    checker.atEnd(holding([withFile(1, 1)], 1, 2));
    checker.atEnd(holding([withFile(1, 1, 51)], 1, 1));
    checker.atEnd(holding([withFile(1, 1, 50, { deleted: true })], 1, 1));
    expect(found).toHaveLength(6);
  });
});
