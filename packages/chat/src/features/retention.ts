// Messages expire from the start of each room, and are then deleted like any other.
import { LIMITS, type SetRetentionRequest, ThreadSummary } from "@parley/protocol";
import { checkRoomId, ensure, isWhole } from "../checks.ts";
import { type Feature, impersonal } from "../feature.ts";
import { everyField, internalCommand, internalRead, read, write } from "../operation.ts";
import { scalar } from "../sql/database.ts";
import { canSeeMessage, moderates, noRoom } from "../state/access.ts";
import type { Rows } from "../state/context.ts";
import { positionOf, scanPage } from "../state/paging.ts";
import {
  type AccountRow,
  MESSAGES,
  type MessageRow,
  ROOMS,
  type RoomRow,
} from "../state/tables.ts";
import { dateShift, timeAfter } from "../state/time.ts";
import { STATE_VERSION_0_3_0 } from "../state-version.ts";
import { changed } from "./audit.ts";
import { firstSince } from "./dates.ts";
import { eraseMessages } from "./editing.ts";
import { stretchesOf } from "./import-store.ts";
import {
  CLOCK_SETS,
  isExpired,
  KEEP_MS,
  keepMsOf,
  RETENTION,
  type RetentionRow,
  retentionOf,
} from "./retention-store.ts";

/** Also deleted ones, whose messages are still stored. */
const ROOMS_AFTER = ROOMS.where("id > ? ORDER BY id LIMIT ?");
const RULES = RETENTION.where("room_id >= 0 AND keep_ms > 0");
const AFTER = MESSAGES.where("room_id = ? AND seq > ? ORDER BY seq LIMIT ?");
const DELETED = scalar(
  "SELECT count(*) FROM messages WHERE room_id = ? AND seq > ? AND seq <= ? AND deleted = 1",
);
const FILE_BYTES = scalar(
  `SELECT sum(size) FROM files WHERE message_id > 0 AND room_id = ?1 AND dropped = 0
   AND message_id <= (SELECT id FROM messages WHERE room_id = ?1 AND seq = ?2)`,
);

const ROOMS_PER_READ = 200;
/** Each member hears of each deletion, so a command deletes fewer in a large room. */
const EVENTS_PER_COMMAND = 2_000;
const SKIPPED_PER_COMMAND = 500;
const DAY_MS = 86_400_000;

type Change = Pick<SetRetentionRequest, "roomId" | "keepMs" | "hold">;

function checkChange({ roomId, keepMs = 0, hold }: Change): void {
  const isInRange = keepMs >= LIMITS.keepMsMin && isWhole(keepMs, LIMITS.keepMsMax);
  ensure(keepMs === 0 || isInRange, "Messages can be kept for 5 seconds to 100 years.");
  ensure(isWhole(roomId) && (roomId > 0 || !hold), "Name the room to hold.");
}

/** Throws unless the account knows of the room. */
function ruleAfter(
  rows: Rows,
  account: AccountRow,
  { roomId, keepMs, hold }: Change,
): RetentionRow {
  const isKnown =
    roomId === 0 ||
    moderates(rows, rows.room(roomId), account) ||
    canSeeMessage(rows, roomId, Number.MAX_SAFE_INTEGER, account);
  if (!isKnown) throw noRoom();
  const before = retentionOf(rows, roomId);
  return { ...before, keepMs: keepMs ?? before.keepMs, hold: hold ?? before.hold };
}

const setRetention = write("setRetention", {
  since: STATE_VERSION_0_3_0,
  check: checkChange,
  retryKey: everyField,
  by: "admin",
  action: "choose how long messages are kept",
  audit: ({ roomId, keepMs, hold }) => ({
    action: "settings.retention",
    roomId,
    detail: changed({ days: keepMs === 0 ? "" : keepMs && keepMs / DAY_MS, "on hold": hold }),
  }),
  apply({ state, db, changes }, admin, change) {
    const rule = ruleAfter(state, admin, change);
    db.put(RETENTION, rule);
    changes.push(KEEP_MS.change(rule.roomId, rule.keepMs || undefined));
  },
});

const getRetention = read("getRetention", {
  answer(context, account, { roomId }) {
    const own = ruleAfter(context, account, { roomId });
    return {
      keepMs: keepMsOf(own, retentionOf(context, 0)),
      ownKeepMs: own.keepMs,
      hold: own.hold,
    };
  },
});

/** It goes by dates alone, so it may count what is kept a little longer. */
const previewRetention = read("previewRetention", {
  by: "admin",
  action: "choose how long messages are kept",
  answer(context, admin, request) {
    const { db, time } = context;
    checkChange(request);
    const wanted = ruleAfter(context, admin, request);
    const ruleOf = (id: number) => (id === wanted.roomId ? wanted : retentionOf(context, id));
    const [rooms, nextPageToken] = roomsOf(context, request);
    const sum = { messages: 0, fileBytes: 0, nextPageToken };
    for (const room of rooms) {
      const own = ruleOf(room.id);
      const keepMs = keepMsOf(own, ruleOf(0));
      if (keepMs === 0) continue;
      const lastSeq = lastOld(context, room, own.expiredSeq, time.dateMs - keepMs);
      sum.messages +=
        lastSeq - own.expiredSeq - db.number(DELETED, room.id, own.expiredSeq, lastSeq);
      sum.fileBytes += db.number(FILE_BYTES, room.id, lastSeq);
    }
    return sum;
  },
});

/** The last message before the first that was sent after `untilMs`. */
function lastOld(rows: Rows, room: RoomRow, floor: number, untilMs: number): number {
  for (const [from, end] of stretchesOf(rows, room, floor)) {
    const kept = firstSince(rows, { ...room, lastSeq: end - 1 }, from - 1, untilMs + 1);
    if (kept < end) return kept - 1;
  }
  return room.lastSeq;
}

function roomsOf(
  { db }: Rows,
  { roomId, pageToken }: { roomId: number; pageToken: string },
): [RoomRow[], string] {
  if (roomId > 0) return [db.all(ROOMS.byKey, roomId), ""];
  const rooms = db.iterate(ROOMS_AFTER, Number(positionOf(["retention"], pageToken)), -1);
  return scanPage(
    ["retention"],
    rooms,
    ROOMS_PER_READ,
    ({ id }) => `${id}`,
    () => true,
  );
}

function leading<T>(items: readonly T[], isWanted: (item: T) => boolean): readonly T[] {
  const end = items.findIndex((item) => !isWanted(item));
  return end < 0 ? items : items.slice(0, end);
}

function expiredIn(
  rows: Rows,
  own: RetentionRow,
  countMax: number,
  now = rows.time,
): readonly MessageRow[] {
  const keepMs = keepMsOf(own, retentionOf(rows, 0));
  const next = keepMs > 0 ? rows.db.all(AFTER, own.roomId, own.expiredSeq, countMax) : [];
  return leading(next, (row) => isExpired(rows, row, keepMs, now));
}

function emptyIn(
  { db }: Rows,
  { roomId, expiredSeq, emptySeq }: RetentionRow,
  countMax: number,
): number {
  const next = db.all(AFTER, roomId, emptySeq, Math.min(countMax, expiredSeq - emptySeq));
  return leading(
    next,
    ({ thread }) => !thread || ThreadSummary.decode(thread).lastReplySeq <= expiredSeq,
  ).length;
}

/** Those with work among the next few. `lastId` is 0 after the last of all. */
export const expiringRooms = internalRead(
  "expiringRooms",
  (rows, { afterId, nowMs }: { afterId: number; nowMs: number }) => {
    const now = timeAfter(rows.time, nowMs, rows.meta.stateVersion);
    const ids = rows.db.all(ROOMS_AFTER, afterId, ROOMS_PER_READ).map(({ id }) => id);
    const hasWork = (own: RetentionRow) =>
      expiredIn(rows, own, 1, now).length + emptyIn(rows, own, 1) > 0;
    return {
      roomIds: ids.filter((id) => hasWork(retentionOf(rows, id))),
      lastId: ids[ROOMS_PER_READ - 1] ?? 0,
    };
  },
);

const expireMessages = internalCommand("expireMessages", {
  since: STATE_VERSION_0_3_0,
  check: checkRoomId,
  apply(context, { roomId }) {
    const { state, db } = context;
    const [room, before] = [state.room(roomId), retentionOf(state, roomId)];
    if (room === undefined) return;
    const countMax = Math.min(
      Math.ceil(EVENTS_PER_COMMAND / room.memberCount),
      LIMITS.deleteSeqsMax,
    );
    const expired = expiredIn(state, before, countMax);
    eraseMessages(
      context,
      room,
      expired.filter(({ deleted }) => !deleted),
    );
    const after = { ...before, expiredSeq: before.expiredSeq + expired.length };
    db.put(RETENTION, {
      ...after,
      emptySeq: after.emptySeq + emptyIn(state, after, SKIPPED_PER_COMMAND),
    });
  },
});

export const RETENTION_FEATURE: Feature = {
  operations: [setRetention, getRetention, previewRetention, expiringRooms, expireMessages],
  tables: [impersonal(RETENTION), impersonal(CLOCK_SETS)],
  cached: ({ db }) => db.all(RULES).map(({ roomId, keepMs }) => KEEP_MS.change(roomId, keepMs)),
  onClocksSet({ state, db, revision }, byMs) {
    if (state.stateVersion < STATE_VERSION_0_3_0) return;
    db.insert(CLOCK_SETS, { revision, shiftBeforeMs: dateShift(state.time) - byMs });
  },
};
