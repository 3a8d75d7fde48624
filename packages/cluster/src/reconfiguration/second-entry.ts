// A member may never hear that a change was committed, or forget it in a crash, and then needs a
// majority of the voters before. So a change ends with an entry that may be forgotten without harm
// (P6, P8). If its own entry is not of that kind, a second one follows. DESIGN.md has the argument.
import type { ConfChangeSingle } from "@parley/raft";
import { majorityOf, serverOfNode } from "../membership/membership.ts";
import type { Membership } from "../ports.ts";
import type { Change } from "./change-plan.ts";

export interface ChangeEntry extends Change {
  readonly changeId: string;
}

/** The first entry's id names the second, so that any leader finds it in the membership. */
const FIRST_ID = /^(.+), then (?:confirm|remove (\d+))$/;
/** An entry without any change would mean the end of a joint configuration. */
const NO_CHANGE: ConfChangeSingle = { kind: "update", nodeId: 0 };

/** The whole change, if one entry is enough. Otherwise a server that goes only loses its vote. */
export function firstEntry(membership: Membership, change: Change, changeId: string): ChangeEntry {
  const { changes } = change;
  const isWhole = mayBeForgotten(membership, changes) || replacesDisk(membership, change);
  if (isWhole) return { ...change, changeId };
  const removal = changes.find(({ kind }) => kind === "remove");
  return {
    ...change,
    changes: changes.map((one) => (one === removal ? { ...one, kind: "add-learner" } : one)),
    changeId: `${changeId}, then ${removal ? `remove ${removal.nodeId}` : "confirm"}`,
  };
}

/** Undefined unless the newest change has had only its first entry. */
export function secondEntry({ lastChangeId, learners }: Membership): ChangeEntry | undefined {
  const [, changeId, leaving] = FIRST_ID.exec(lastChangeId) ?? [];
  if (changeId === undefined) return undefined;
  const nodeId = learners.find((raftId) => raftId === Number(leaving));
  return {
    kind: "change",
    changes: [nodeId === undefined ? NO_CHANGE : { kind: "remove", nodeId }],
    servers: [],
    what: "completing the membership change",
    changeId,
  };
}

/** The id under which the change of an entry was asked for. */
export function askedId(entryId: string): string {
  return FIRST_ID.exec(entryId)?.[1] ?? entryId;
}

/** Whether every majority of the voters afterwards holds a majority of those before. */
function mayBeForgotten({ voters }: Membership, changes: readonly ConfChangeSingle[]): boolean {
  const after = new Set(voters);
  for (const { kind, nodeId } of changes) {
    if (kind === "add-voter") after.add(nodeId);
    else if (kind !== "update") after.delete(nodeId);
  }
  const added = [...after].filter((raftId) => !voters.includes(raftId));
  return majorityOf([...after]) - added.length >= majorityOf(voters);
}

/** A lost disk has no vote to keep. */
function replacesDisk(membership: Membership, { servers }: Change): boolean {
  return servers.some(({ nodeId, raftId }) => serverOfNode(membership, nodeId)?.raftId !== raftId);
}
