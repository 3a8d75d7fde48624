// Random logs for property tests: a prologue, then random commands, stories and garbage.
import { Command, messageOf, SendCommand } from "@parley/protocol";
import * as fc from "fast-check";
import type { Op } from "../src/framework/operation.ts";
import {
  raiseStateVersionCommand,
  rulesOf,
  stampCommand,
  versionOf,
} from "../src/machine/commands.ts";
import { STATE_VERSION } from "../src/state-version.ts";
import { accountId, DAILY, someId, text } from "./samples/fields.ts";
import { arbitraryOp } from "./samples/index.ts";
import { STORIES } from "./stories.ts";
import { HOUR_MS, START_MS, TTL_MS, tokenHash, uuid } from "./world.ts";

const requestId = fc
  .record({
    hours: fc.constantFrom(0, 0, 0, 0, -30, -23, 23, 30),
    n: fc.integer({ min: 0, max: 200 }),
  })
  .map(({ hours, n }) => uuid(START_MS + hours * HOUR_MS, n));

const command: fc.Arbitrary<Uint8Array> = fc
  .record({
    op: arbitraryOp,
    // Mostly as time goes; sometimes back, and sometimes far ahead.
    stampMs: fc.oneof(
      { weight: 20, arbitrary: fc.integer({ min: 0, max: 1000 }).map((ms) => START_MS + ms) },
      {
        weight: 1,
        arbitrary: fc.constantFrom(0, START_MS + 26 * HOUR_MS, Number.MAX_SAFE_INTEGER),
      },
    ),
    accountId,
    sessionId: fc.oneof({ weight: 6, arbitrary: fc.constant(0) }, accountId, someId),
    requestId: fc.oneof({ weight: 20, arbitrary: requestId }, text("x", "__proto__")),
    hasVersion: fc.oneof({ weight: 40, arbitrary: fc.constant(true) }, fc.constant(false)),
  })
  .map(({ op: made, hasVersion, ...rest }) => {
    const rules = rulesOf(made);
    const hasActor = "apply" in rules;
    const isOwners =
      hasActor &&
      rules.by !== undefined &&
      rules.by !== "member" &&
      made.$case !== "transferOwnership";
    const whole: Command = {
      ...rest,
      version: hasVersion ? versionOf(made) : 0,
      // What only admins may do is done by the owner.
      accountId: isOwners ? 1 : hasActor ? rest.accountId : 0,
      op: made,
    };
    return encoded(whole);
  });

/** Text that UTF-8 can't carry makes the encoder throw; then an empty operation stands for it. */
function encoded(whole: Command): Uint8Array {
  try {
    return Command.encode(whole).finish();
  } catch {
    return Command.encode({ ...whole, requestId: "", op: undefined }).finish();
  }
}

/** Accounts 1–4, rooms 5–8 and direct room 9, with messages, at the newest state version. */
export function prologue(): Uint8Array[] {
  const names = ["anna", "bob", "carol", "dave"];
  const accounts = names.map((name, i) =>
    made(0, i, {
      $case: "register",
      value: {
        username: name,
        usernameKey: name,
        displayName: name,
        passwordHash: "phc",
        tokenHash: tokenHash(100 + i),
        tokenTtlMs: TTL_MS,
        device: "",
        notOwner: false,
        inviteOnlyByDefault: false,
        inviteHash: new Uint8Array(0),
      },
    }),
  );
  const room = (owner: number, n: number, visibility: 1 | 2): Uint8Array =>
    made(owner, 10 + n, {
      $case: "createRoom",
      value: { name: `Room ${n}`, nameKey: `room ${n}`, visibility, topic: "" },
    });
  const direct = made(1, 20, { $case: "openDirect", value: { accountId: 2 } });
  const rooms = [room(1, 0, 1), room(2, 1, 1), room(1, 2, 2), room(3, 3, 2), direct];
  let n = 30;
  const join = (account: number, roomId: number): Uint8Array =>
    made(account, n++, { $case: "joinRoom", value: { roomId, inviteHash: new Uint8Array(0) } });
  const say = (account: number, roomId: number, threadRootSeq = 0): Uint8Array =>
    made(account, n, {
      $case: "send",
      value: {
        roomId,
        body: "hello",
        clientMessageId: `early ${n++}`,
        replyToSeq: 0,
        afterClientMessageId: "",
        clientFileIds: [],
        mentionIds: [],
        mentionsRoom: false,
        threadRootSeq,
      },
    });
  const joins = [join(2, 5), join(3, 5), join(1, 6), join(3, 6), join(4, 6)];
  const talk = [say(1, 5), say(2, 5), say(3, 6), say(1, 6), say(1, 5), say(2, 9), say(4, 6)];
  const raise = Command.encode(raiseStateVersionCommand(STATE_VERSION)).finish();
  const replies = [say(2, 5, 1), say(3, 5, 1), say(1, 5, 2), say(4, 6, 1)];
  // Whoever is let in there comes after it.
  const secrets = [say(1, 7), say(3, 8)];
  const invite = made(1, n++, {
    $case: "createInvite",
    value: { roomId: 7, secretHash: tokenHash(500), ttlMs: 0, usesMax: 2 },
  });
  const link = made(1, n++, {
    $case: "createPasswordLink",
    value: { accountId: 3, secretHash: tokenHash(501), ttlMs: HOUR_MS },
  });
  const dueAtMs = START_MS + 300;
  const scheduled = (account: number, roomId: number, threadRootSeq: number): Uint8Array => {
    const fields = { roomId, threadRootSeq, body: "soon", clientMessageId: "x", mentionIds: [1] };
    const value = { dueAtMs, send: messageOf(SendCommand, fields) };
    return made(account, n++, { $case: "scheduleMessage", value });
  };
  const reminder = made(1, n++, {
    $case: "addReminder",
    value: { dueAtMs, text: "", roomId: 5, seq: 2, requestId: "" },
  });
  const waiting = [scheduled(2, 9, 0), scheduled(3, 5, 1), reminder];
  const send = messageOf(SendCommand, { roomId: 5, body: "again", clientMessageId: "x" });
  const repeating = [send, undefined].map((send) =>
    made(2, n++, {
      $case: "addRepeatingReminder",
      value: { repeat: DAILY, dueAtMs: START_MS, text: "Call", send },
    }),
  );
  const later = [
    ...replies,
    ...secrets,
    invite,
    link,
    ...waiting,
    ...withBot(() => n++),
    ...repeating,
  ];
  return [...accounts, ...rooms, ...joins, ...talk, stampCommand(raise, START_MS), ...later];
}

/** From revision 34: a bot in room 5 whose app listens, and a message that awaits a preview. */
function withBot(next: () => number): Uint8Array[] {
  const [botId, roomId] = [34, 5];
  const bot = { username: "bot", usernameKey: "bot", displayName: "Bot", sealKey: tokenHash(502) };
  const token = { botId, kind: 2 as const, tokenHash: tokenHash(503), scopes: [], roomId: 0 };
  const linking = messageOf(SendCommand, { roomId, body: "https://a.test/", clientMessageId: "a" });
  const steps: [number, Op][] = [
    [1, { $case: "createBot", value: bot }],
    [1, { $case: "createBotToken", value: token }],
    [botId, { $case: "joinRoom", value: { roomId, inviteHash: new Uint8Array(0) } }],
    [botId, { $case: "connectApp", value: {} }],
    [1, { $case: "setLinkPreviews", value: { enabled: true, requestId: "" } }],
    [2, { $case: "send", value: linking }],
  ];
  return steps.map(([account, op]) => made(account, next(), op));
}

function made(account: number, n: number, made: Op): Uint8Array {
  const bytes = Command.encode({
    version: versionOf(made),
    stampMs: 0,
    accountId: account,
    sessionId: 0,
    requestId: uuid(START_MS, 1_000 + n),
    op: made,
  }).finish();
  return stampCommand(bytes, START_MS);
}

/** Bytes that are no command, or one cut short; never of a newer version. */
const garbage = fc.oneof(
  fc.uint8Array({ minLength: 1, maxLength: 40 }).map((bytes) => {
    bytes[0] = 0xff;
    return bytes;
  }),
  fc.tuple(command, fc.nat(60)).map(([bytes, length]) => bytes.slice(0, Math.max(2, length))),
  fc.constant(new Uint8Array(0)),
);

const story = fc
  .tuple(fc.constantFrom(...STORIES), fc.integer({ min: 1, max: 1_000 }))
  .map(([tell, n]) => tell(`story ${n}`).map(([who, op], at) => made(who, 100 * n + at, op)));

/** A log's commands, the prologue first. */
export const arbitraryLog: fc.Arbitrary<Uint8Array[]> = fc
  .array(fc.oneof({ weight: 14, arbitrary: command }, { weight: 1, arbitrary: garbage }, story), {
    minLength: 20,
    maxLength: 120,
    size: "max",
  })
  .map((commands) => [...prologue(), ...commands.flat()]);

/** Sizes of batches that a log is cut into, repeated as needed. */
export const arbitraryCuts: fc.Arbitrary<number[]> = fc.array(fc.integer({ min: 1, max: 17 }), {
  minLength: 1,
  maxLength: 12,
});

export interface LogEntry {
  readonly index: number;
  readonly term: number;
  readonly command: Uint8Array;
}

export function asEntries(commands: readonly Uint8Array[]): LogEntry[] {
  return commands.map((bytes, i) => ({ index: i + 1, term: 1, command: bytes }));
}

export function cut(log: readonly LogEntry[], cuts: readonly number[]): LogEntry[][] {
  const batches: LogEntry[][] = [];
  for (let at = 0, i = 0; at < log.length; i++) {
    const size = cuts[i % cuts.length] ?? 1;
    batches.push(log.slice(at, at + size));
    at += size;
  }
  return batches;
}
