/**
 * Witnesses are voters that keep the log but no state. With two of them, three data nodes survive
 * the loss of any two: if the third is behind, the witnesses have the entries it lacks.
 *
 * So no log may be compacted past the *data floor*, the index up to which every data voter has
 * stored the log. The floor only rises: it covers only committed entries, and no member below it is
 * promoted to data voter. Any election winner can therefore catch up every data voter. The floor is
 * kept even while there are no witnesses, so it is valid when the first one joins.
 *
 * A witness leads only to catch others up. It appends only its no-op and configuration changes, and
 * hands over once a data voter has everything. docs/witnesses.md has the full argument.
 */
import { asV2 } from "./confchange.ts";
import { isVoter, jointVoters } from "./quorum/joint.ts";
import type { RaftState } from "./state.ts";
import { hex } from "./state.ts";
import { startTransfer } from "./transfer.ts";
import type { ConfChange, Index, NodeId } from "./types.ts";
import { NO_LIMIT, NONE } from "./types.ts";

/** A learner that lacks no more entries than this follows closely. */
const CLOSE_ENTRIES = 1_000;

/** How far this member knows that a log may be compacted. Unlimited without witnesses. */
export function dataFloor(r: RaftState): Index {
  if (r.isWitness(r.id)) return r.dataFloor;
  for (const id of r.tracker.progress.keys()) if (r.isWitness(id)) return r.dataFloor;
  return NO_LIMIT;
}

/**
 * Raises the leader's data floor and returns it for the heartbeats.
 *
 * It waits until this term's first entry is applied, since the leader may not know all data voters
 * before. It never passes the commit index: an uncommitted entry can be lost even from all disks.
 */
export function raiseDataFloor(r: RaftState): Index {
  if (r.settings.isWitness === null || r.log.applied < r.termStart) return r.dataFloor;
  const dataVoters = jointVoters(r.tracker.voters).filter((id) => !r.isWitness(id));
  if (dataVoters.length === 0) return r.dataFloor;
  let floor = r.log.committed;
  for (const id of dataVoters) floor = Math.min(floor, matchOf(r, id));
  // A pending promotion counts already, because others may apply it first.
  const isPromoting = r.log.applied < r.pendingConfIndex;
  if (isPromoting) for (const id of r.promoting) floor = Math.min(floor, matchOf(r, id));
  // Otherwise steady writes keep the floor ahead of a learner, which blocks its promotion.
  for (const [id, { isLearner, recentActive, match }] of r.tracker.progress) {
    const isClose = recentActive && match + CLOSE_ENTRIES >= r.log.committed;
    if (isLearner && isClose && !r.isWitness(id)) floor = Math.min(floor, match);
  }
  r.dataFloor = Math.max(r.dataFloor, floor);
  return r.dataFloor;
}

function matchOf(r: RaftState, id: NodeId): Index {
  return r.tracker.progress.get(id)?.match ?? 0;
}

/** The members that a change turns into data voters. */
export function promotedBy(r: RaftState, change: ConfChange): readonly NodeId[] {
  if (r.settings.isWitness === null) return [];
  return asV2(change)
    .changes.filter(
      ({ kind, nodeId }) =>
        kind === "add-voter" && !r.isWitness(nodeId) && !isVoter(r.tracker.voters, nodeId),
    )
    .map(({ nodeId }) => nodeId);
}

/**
 * A new data voter needs the log up to any floor that this leader or an earlier one may have set.
 * Earlier floors are below this term's first entry.
 */
export function promotionFloor(r: RaftState): Index {
  return r.settings.isWitness === null ? 0 : Math.max(r.dataFloor, r.termStart);
}

/** Explains which promoted member may need entries that no log has any more; null if none. */
export function lacksForPromotion(r: RaftState, change: ConfChange): string | null {
  const floor = promotionFloor(r);
  for (const id of promotedBy(r, change)) {
    const match = matchOf(r, id);
    if (match < floor) {
      return `${hex(id)} has the log up to ${match}, and from the others it may be gone up to ${floor}`;
    }
  }
  return null;
}

/** A leading witness looks for a successor whenever it hears from a member. */
export function handOverAsWitness(r: RaftState): void {
  if (!r.isWitness(r.id) || r.state !== "StateLeader" || r.leadTransferee !== NONE) return;
  const to = successor(r);
  if (to !== NONE) startTransfer(r, to);
}

/**
 * After a snapshot, a data node's log may start above the floor. As leader it then cannot catch up
 * a witness that is further behind. If commits stall without that witness, a member whose log may
 * reach further back must lead: the next up-to-date one by id.
 *
 * Call once per election timeout. Returns NONE if all is well.
 */
export function successorOfStuck(r: RaftState): NodeId {
  const { committed } = r.log;
  const isStuck = committed === r.commitSeen && committed < r.log.lastIndex();
  r.commitSeen = committed;
  if (!isStuck) return NONE;
  const active = jointVoters(r.tracker.voters).filter(
    (id) => id !== r.id && r.tracker.progress.get(id)?.recentActive === true,
  );
  if (!active.some((id) => r.isWitness(id) && isBeyondReach(r, id))) return NONE;
  const able = active.filter((id) => matchOf(r, id) === r.log.lastIndex()).sort((a, b) => a - b);
  return able.find((id) => id > r.id) ?? able[0] ?? NONE;
}

/** Whether the member needs compacted entries. */
function isBeyondReach(r: RaftState, id: NodeId): boolean {
  const progress = r.tracker.progress.get(id);
  return progress !== undefined && r.log.term(progress.next - 1) === "compacted";
}

/**
 * In order of preference:
 * - An up-to-date data voter. But until this term's first entry commits, keep catching up lagging
 *   witnesses, which the successor might be unable to do.
 * - Another witness, if the active data voters need an entry that this log lost to damage.
 * - Nobody: a member still has to catch up.
 */
function successor(r: RaftState): NodeId {
  const lastIndex = r.log.lastIndex();
  let lacks = false;
  let isNeeded = false;
  let witness = NONE;
  let data = NONE;
  let helps = false;
  for (const id of r.tracker.voters.incoming) {
    const progress = r.tracker.progress.get(id);
    if (progress === undefined || id === r.id || !progress.recentActive) continue;
    if (r.isWitness(id)) {
      if (witness === NONE || progress.match > matchOf(r, witness)) witness = id;
      if (progress.match < lastIndex && !isBeyondReach(r, id)) helps = true;
    } else if (progress.match === lastIndex) {
      if (data === NONE) data = id;
    } else if (isBeyondReach(r, id)) {
      lacks = true;
    } else {
      isNeeded = true;
    }
  }
  // For one election timeout at most: the witness may be gone, or a data node need a snapshot.
  const isHelping = helps && r.log.committed < r.termStart && r.commitSeen === 0;
  if (data !== NONE) return isHelping ? NONE : data;
  return lacks && !isNeeded ? witness : NONE;
}
