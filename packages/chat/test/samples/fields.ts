// Random values for the fields of commands. Ids and names come from small pools, so most hit
// something that the log's prologue has made. Some are absurd.
import { messageOf, Repeat } from "@parley/protocol";
import * as fc from "fast-check";
import { HOUR_MS, START_MS, tokenHash } from "../world.ts";

/** The weight of a command that would otherwise crowd out the everyday ones. */
export const RARE = 0.3;

/** Ids are log indices, so small numbers name what the log has made. */
export const someId = fc.oneof(
  { weight: 20, arbitrary: fc.integer({ min: 1, max: 14 }) },
  { weight: 1, arbitrary: fc.constantFrom(0, 999, 2 ** 32, Number.MAX_SAFE_INTEGER) },
);
/** Mostly the prologue's people, and its bot. */
export const accountId = fc.oneof(
  { weight: 8, arbitrary: fc.constantFrom(1, 2, 3, 4, 1, 2, 3, 4, 34) },
  someId,
);
export const roomId = fc.oneof({ weight: 8, arbitrary: fc.integer({ min: 5, max: 9 }) }, someId);
export const seq = fc.oneof({ weight: 8, arbitrary: fc.integer({ min: 0, max: 6 }) }, someId);
/** Often a thread of the first messages, which the prologue sent. */
export const threadRootSeq = fc.oneof(
  { weight: 5, arbitrary: fc.constant(0) },
  { weight: 5, arbitrary: fc.constantFrom(1, 2) },
  seq,
);
const absurdText = fc.constantFrom(
  "",
  "\0",
  "__proto__",
  "a".repeat(20_000),
  "\ud800",
  "\u202e",
  "‮x",
);
export const text = (...usual: string[]) =>
  fc.oneof(
    { weight: 12, arbitrary: fc.constantFrom(...usual) },
    { weight: 1, arbitrary: absurdText },
  );
export const token = fc.integer({ min: 0, max: 20 }).map(tokenHash);
export const inviteSecret = fc.integer({ min: 500, max: 501 }).map(tokenHash);
export const maybeInvite = fc.oneof(
  { weight: 3, arbitrary: fc.constant(new Uint8Array(0)) },
  { weight: 2, arbitrary: inviteSecret },
);
export const clientId = text("m1", "m2", "m3", "m4", "m5", "constructor");
export const zeros = (...sizes: number[]) =>
  fc.constantFrom(...sizes.map((size) => new Uint8Array(size)));
export const clientFileId = text("f1", "f2", "f3", "f4");
export const dueAtMs = fc.constantFrom(START_MS, START_MS + 500, START_MS + HOUR_MS, 0);
export const DAILY = messageOf(Repeat, { frequency: 1, minute: 540, timeZone: "Europe/Berlin" });
/** Mostly the repeating reminders of the prologue. */
export const repeatingId = fc.oneof({ weight: 6, arbitrary: fc.constantFrom(40, 41) }, someId);
/** Mostly what the prologue has left for later. */
export const laterId = fc.oneof(
  { weight: 6, arbitrary: fc.integer({ min: 31, max: 33 }) },
  repeatingId,
  someId,
);

/** Mostly what the prologue has made last: a bot, its token and a message with a link. */
export const botId = fc.oneof({ weight: 6, arbitrary: fc.integer({ min: 34, max: 40 }) }, someId);

export const maybe = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined, freq: 2 });
export const flag = fc.boolean();
export const choice = maybe(flag);
/** The command around the fields carries the real one. */
export const requestId = fc.constant("");
export const word = text("one", "two");
export const email = text("a@x.org", "b@x.org", "");
/** None, or what the log has made since the prologue. */
export const madeId = fc.oneof(fc.constant(0), fc.integer({ min: 38, max: 50 }));
