// A witness's snapshot is only a log position and the membership, so it travels in a peer frame.
// The position is at or below the data floor, since a data node may need what follows. The
// membership is the newest, since a witness that was just added must find itself in it.
import { messageOf, ServerRecord, WitnessState as WireState } from "@parley/protocol";
import type { RawNode, Snapshot, Unavailable } from "@parley/raft";
import type { Members } from "../membership/members.ts";
import type { Membership, SnapshotHead } from "../ports.ts";
import type { LogCache } from "../replication/log-cache.ts";

interface Needs {
  readonly raft: Pick<RawNode, "applied">;
  readonly cache: Pick<LogCache, "compactedIndex" | "term">;
  readonly members: Pick<Members, "membership" | "asOf">;
}

/** "unavailable": the witness's log cannot begin at or below `indexMax` yet. */
export function witnessSnapshot(node: Needs, indexMax: number): Snapshot | Unavailable {
  const { membership, asOf } = node.members;
  const index = Math.min(indexMax, node.raft.applied);
  if (index < Math.max(1, node.cache.compactedIndex)) return "unavailable";
  const term = node.cache.term(index);
  if (typeof term !== "number") return "unavailable";
  const { servers, nextRaftId, lastChangeId, ...confState } = membership;
  const data = WireState.encode({
    membershipIndex: Math.max(asOf, index),
    servers: servers.map((server) => messageOf(ServerRecord, server)),
    nextRaftId,
    lastChangeId,
  }).finish();
  return { index, term, confState, data };
}

/** What is to be installed; undefined for what no correct leader sends. Never throws. */
export function headOfWitnessSnapshot({ data, ...position }: Snapshot): SnapshotHead | undefined {
  let state: WireState;
  try {
    state = WireState.decode(data);
  } catch {
    return undefined;
  }
  const { membershipIndex, ...table } = state;
  if (membershipIndex < position.index || table.servers.length === 0) return undefined;
  const membership: Membership = { ...position.confState, ...table };
  const witness = { membership, membershipIndex };
  return {
    ...position,
    snapshotId: "",
    bytes: 0,
    sha256: new Uint8Array(0),
    stateHash: "",
    witness,
  };
}
