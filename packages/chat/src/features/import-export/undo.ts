// Removes what imports have brought, in steps, and the latest first. Each step finds its work in
// the tables, so the next call goes on from there.

import { denied } from "../../checks.ts";
import type { Feature } from "../../feature.ts";
import { read, write } from "../../operation.ts";
import { importsIgnoreAccess } from "../../releases/0.4.0.ts";
import { query, scalar } from "../../sql/database.ts";
import { isInUse, isPublic } from "../../state/access.ts";
import type { ApplyContext, Rows } from "../../state/context.ts";
import {
  type AccountRow,
  IMPORTED_MARK,
  IS_IMPORTED,
  MESSAGES,
  type RoomRow,
} from "../../state/tables.ts";
import { STATE_VERSION_0_4_0 } from "../../state-version.ts";
import { dropGroup, eraseAccount, originOf, Source } from "../identity/index.ts";
import { eraseMessages } from "../messages/index.ts";
import { dissolveRoom } from "../rooms/index.ts";
import {
  IMPORTED,
  importedMessagesOf,
  KEYS_OF,
  type KeyRow,
  wasImported,
} from "../shared/import-store.ts";
import { USER_GROUPS, type UserGroupRow } from "../shared/user-group-store.ts";
import {
  HELD_IMPORTED_ROOMS,
  hasAccessDecision,
  keepAddressChange,
  keepInvitationPaused,
} from "./access-rules.ts";
import { BY_OWNER } from "./imports.ts";
import { restoreSettings } from "./merged-rooms.ts";
import { keepRemovals } from "./removals.ts";

/** For one step (P11). */
const ROWS_MAX = 200;
const NAMES_MAX = 20;
/** Begins the client id of an undone message. It sorts before every key, and is none. */
const UNDONE = `${IMPORTED_MARK}!`;
const FIRST_KEY = `${IMPORTED_MARK}+`;
/** See `importedAt`. */
const IS_EDITED_HERE = "(deleted = 0 AND edited_at_ms > content_hash)";
const IS_KEPT = `(NOT ${IS_IMPORTED} OR ${IS_EDITED_HERE})`;

const idsIn = (table: string) =>
  scalar(
    `SELECT DISTINCT i.id FROM imported i CROSS JOIN ${table} t ON t.id = i.id
     WHERE i.id > 0 AND NOT i.undone ORDER BY i.id`,
  );
/** Only for reads: while commands are applied, these tables lag behind the state in memory. */
const ROOM_IDS = idsIn("rooms");
const ACCOUNT_IDS = idsIn("accounts");
const GROUP_IDS = idsIn("user_groups");
const LATEST_ID = scalar(
  "SELECT id FROM imported WHERE id > 0 AND NOT undone ORDER BY id DESC LIMIT 1",
);
const LIVE = "FROM messages WHERE room_id = ? AND deleted = 0";
const COUNTS = query<[all: number, kept: number]>(
  `SELECT count(*), count(*) FILTER (WHERE ${IS_KEPT}) ${LIVE}`,
);
const ANY_KEPT = scalar(`SELECT 1 ${LIVE} AND ${IS_KEPT} LIMIT 1`);
const ANY_UNDONE = scalar(
  `SELECT 1 FROM messages WHERE room_id = ? AND ${IS_IMPORTED} AND client_message_id < ? LIMIT 1`,
);
const TO_UNDO = MESSAGES.where(
  `room_id = ? AND ${IS_IMPORTED} AND client_message_id >= ? AND NOT ${IS_EDITED_HERE}
   ORDER BY client_message_id LIMIT ${ROWS_MAX}`,
);
const LATEST_KEYS = IMPORTED.where(`id > 0 AND NOT undone ORDER BY id DESC LIMIT ${ROWS_MAX}`);
const ANY_SIGN_IN = scalar("SELECT 1 FROM sessions WHERE account_id = ? LIMIT 1");

/** One that has begun to lose its messages isn't searched again for those that stay. */
function roomStays({ db }: Rows, { id, isDefault }: RoomRow): boolean {
  return isDefault || db.number(ANY_UNDONE, id, FIRST_KEY) === 1 || db.number(ANY_KEPT, id) === 1;
}

/** A bot is in use once it has a token. */
function accountStays(rows: Rows, account: AccountRow, hasToken: boolean): boolean {
  const isOurs = originOf(rows, account.id).source === Source.import;
  return !isOurs || isInUse(account) || hasToken || keepsKeys(rows, account);
}

/** Then the next import finds this account, and makes no new one that lacks its bans. */
function keepsKeys(rows: Rows, account: AccountRow): boolean {
  if (hasAccessDecision(rows, account)) return true;
  if (importsIgnoreAccess(rows.meta) || isInUse(account)) return false;
  return rows.memberRowsOf(account.id).some(({ roomId, banned }) => {
    const room = banned ? rows.room(roomId) : undefined;
    return room?.deleted === false && (!wasImported(rows, roomId) || roomStays(rows, room));
  });
}

/** A group that the directory has taken over stays. */
function findGroupToRemove({ db }: Rows, id: number): UserGroupRow | undefined {
  const group = db.get(USER_GROUPS.byKey, id);
  return group?.title === "" ? group : undefined;
}

const previewUndoImports = read("previewUndoImports", {
  ...BY_OWNER,
  answer(context) {
    const { db } = context;
    const sum = {
      messages: 0,
      rooms: 0,
      accounts: 0,
      keptMessages: 0,
      keptRooms: 0,
      keptAccounts: 0,
    };
    const names: string[] = [];
    for (const room of db.all(ROOM_IDS).map((id) => context.room(id))) {
      if (room === undefined || room.deleted) continue;
      const [all = 0, kept = 0] = db.get(COUNTS, room.id) ?? [];
      sum.messages += all - kept;
      sum.keptMessages += kept;
      const stays = roomStays(context, room);
      sum[stays ? "keptRooms" : "rooms"] += 1;
      if (!stays && isPublic(room)) names.push(room.name);
    }
    for (const account of db.all(ACCOUNT_IDS).map((id) => context.account(id))) {
      if (account === undefined || account.deleted) continue;
      sum[
        accountStays(context, account, db.number(ANY_SIGN_IN, account.id) === 1)
          ? "keptAccounts"
          : "accounts"
      ] += 1;
    }
    return {
      ...sum,
      userGroups: db.all(GROUP_IDS).filter((id) => findGroupToRemove(context, id)).length,
      heldRooms: db.all(HELD_IMPORTED_ROOMS).length,
      roomNames: names.slice(0, NAMES_MAX),
    };
  },
});

const undoImports = write("undoImports", {
  ...BY_OWNER,
  since: STATE_VERSION_0_4_0,
  costUs: 20_000,
  retryKey: () => [],
  audit(_command, { state, db }) {
    const id = db.number(LATEST_ID);
    return {
      action: "import.undo",
      roomId: state.room(id)?.id ?? 0,
      accountId: state.account(id)?.id,
    };
  },
  apply(context, owner) {
    const { state, db } = context;
    if (db.all(HELD_IMPORTED_ROOMS).length > 0)
      throw denied("An imported room is on legal hold, so nothing can be undone.", "legal_hold");
    const id = db.number(LATEST_ID);
    const room = state.room(id);
    const account = state.account(id);
    const group = findGroupToRemove(state, id);
    if (account) undoAccount(context, account);
    else if (group) dropGroup(context, group);
    else if (!room) db.delete(IMPORTED, latestOtherKeys(context));
    else if (undoRoom(context, room, owner)) db.delete(IMPORTED, db.all(KEYS_OF, id));
    return { done: id === 0 };
  },
});

function undoAccount(context: ApplyContext, account: AccountRow): void {
  const { state, db } = context;
  const keys = db.all(KEYS_OF, account.id);
  if (keepsKeys(state, account)) {
    for (const key of keys) db.update(IMPORTED, key, { undone: true });
    return;
  }
  keepAddressChange(context, account);
  keepRemovals(context, state.memberRowsOf(account.id));
  if (account.deleted || accountStays(state, account, state.signInsOf(account.id).length > 0))
    keepInvitationPaused(context, account);
  else eraseAccount(context, account);
  db.delete(IMPORTED, keys);
}

/** Of files, removed groups and the stand-ins for missing roots, up to the next thing to undo. */
function latestOtherKeys({ state, db }: ApplyContext): KeyRow[] {
  const keys = db.all(LATEST_KEYS);
  const end = keys.findIndex(
    ({ id }) => state.room(id) ?? state.account(id) ?? findGroupToRemove(state, id),
  );
  return end < 0 ? keys : keys.slice(0, end);
}

/** Returns whether nothing is left to do in it. */
function undoRoom(context: ApplyContext, room: RoomRow, owner: AccountRow): boolean {
  const { state, db } = context;
  importedMessagesOf(state).forget(room.id);
  keepRemovals(context, state.memberRowsIn(room.id));
  if (room.deleted) return true;
  if (!roomStays(state, room)) {
    dissolveRoom(context, room, owner.id);
    return true;
  }
  restoreSettings(context, room);
  const rows = db
    .all(TO_UNDO, room.id, FIRST_KEY)
    .map((row) => state.messages.update(row, { clientMessageId: UNDONE + row.id }));
  eraseMessages(
    context,
    room,
    rows.filter(({ deleted }) => !deleted),
  );
  return rows.length < ROWS_MAX;
}

export const UNDO_IMPORTS_FEATURE: Feature = { operations: [previewUndoImports, undoImports] };
