// A page of 0.1.0 may still be open in another tab, and write to the same cache. It drops the
// fields of a room that it does not know. A store that finds its cache in that state says so, and
// the sync takes those fields from a fresh list of the rooms. The cached messages stay.
import type { Room } from "@parley/protocol";

export interface PartialContents {
  /** A page of 0.1.0 has written to the cache since it was last complete. */
  readonly isPartial?: boolean;
}

export interface RepairsPartialContents<Contents> {
  /** Repairs a partial cache with freshly listed rooms, and keeps its messages. */
  complete?(listed: Contents): Promise<void>;
}

/** The key of a second cursor. 0.1.0 does not move it, so the two differ once it has written. */
export const COMPLETE = "complete";

/** The row, with the fields that 0.1.0 leaves out taken from the listed room. */
export function completed<Row extends { readonly room: Room }>(
  row: Row,
  { peer, group, former }: Room,
): Row {
  return { ...row, room: { ...row.room, peer, group, former } };
}
