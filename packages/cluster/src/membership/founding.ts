// When may nodes with empty disks found a cluster (P9)? They also look empty when all their disks
// were lost while servers that joined later live on. Only those servers can tell, by calling: a
// member dials every other at least once in CALLED_WITHIN_MS, for ever.
//
// So each empty node listens that long, and its hello says whether it still listens or was called.
// The cluster is founded when all have listened and none was called. One call is enough, since the
// other nodes may have been removed. Members that are down or cut off meanwhile go unnoticed.
import { BootstrapRecord, MemberRole, messageOf } from "@parley/protocol";
import type { ClusterConfig, ConfiguredNode } from "../config.ts";
import type { OwnHello } from "../peers/handshake.ts";
import { CALLED_WITHIN_MS } from "../peers/peer-link.ts";
import type { Clock, Timer } from "../ports.ts";

const STEP_MS = 500;
/** The last step is for a call that was on its way. */
const STEPS = Math.ceil(CALLED_WITHIN_MS / STEP_MS) + 1;
/** A process that stood still for longer may have missed a call. */
const STILL_MS_MAX = 1_000;

export const LISTENING_MS = STEPS * STEP_MS;

/** Calls `onDone` after LISTENING_MS without a stall. */
export function listenForMembers(clock: Clock, onDone: () => void): Timer {
  let timer: Timer;
  const step = (left: number) => {
    const sinceMs = clock.monotonicMs();
    timer = clock.after(STEP_MS, () => {
      if (clock.monotonicMs() - sinceMs > STEP_MS + STILL_MS_MAX) step(STEPS);
      else if (left > 1) step(left - 1);
      else onDone();
    });
  };
  step(STEPS);
  return { cancel: () => timer.cancel() };
}

/** The lowest data node writes the record, since the application has a part in it. */
export function founderOf(nodes: readonly ConfiguredNode[]): number {
  return Math.min(...nodes.filter(({ isWitness }) => isWitness !== true).map(({ id }) => id));
}

/** It has no settings: each founding member has them in its own file. */
export function genesisRecord(
  clusterId: string,
  { nodes, recordFields }: ClusterConfig,
  hellos: readonly OwnHello[],
): BootstrapRecord {
  return messageOf(BootstrapRecord, {
    ...recordFields,
    clusterId,
    configHash: hellos[0]?.configHash ?? "",
    members: nodes.map((node) => ({
      nodeId: node.id,
      raftId: node.id,
      serverUuid: hellos.find(({ nodeId }) => nodeId === node.id)?.serverUuid ?? "",
      address: node.address,
      httpAddress: node.httpAddress,
      role: node.isWitness === true ? MemberRole.MEMBER_ROLE_WITNESS : MemberRole.MEMBER_ROLE_VOTER,
    })),
  });
}
