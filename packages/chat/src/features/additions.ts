// Who added a member to a room. It tells being added from joining, which notifies nobody.
import type { Addition } from "@parley/protocol";
import { erasedWithAccount, type Feature } from "../feature.ts";
import { int, rowId, Table } from "../sql/table.ts";
import type { Rows } from "../state/context.ts";
import type { MemberRow } from "../state/tables.ts";
import { STATE_VERSION_0_3_0 } from "../state-version.ts";

/** A row's id is its member's `joinedRevision`. It goes when they leave. */
export const ADDITIONS = new Table("additions", {
  tag: 56,
  columns: { id: rowId, accountId: int, roomId: int, byAccountId: int },
  indexes: { additions_by_account: "(account_id, id)" },
});

/** Undefined if the member came by themselves. */
export function additionOf({ db }: Rows, member: MemberRow): Addition | undefined {
  const row = db.get(ADDITIONS.byKey, member.joinedRevision);
  return row && { byAccountId: row.byAccountId, atMs: member.joinedAtMs };
}

export const ADDITIONS_FEATURE: Feature = {
  operations: [],
  tables: [erasedWithAccount(ADDITIONS)],
  onMemberJoined({ db, state }, { member, byId: byAccountId }) {
    const { joinedRevision: id, accountId, roomId } = member;
    if (byAccountId === accountId || state.stateVersion < STATE_VERSION_0_3_0) return;
    db.insert(ADDITIONS, { id, accountId, roomId, byAccountId });
  },
  onMemberLeft({ db }, { joinedRevision }) {
    const row = db.get(ADDITIONS.byKey, joinedRevision);
    if (row !== undefined) db.delete(ADDITIONS, [row]);
  },
};
