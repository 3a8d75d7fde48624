// What a running node does when its core has news, and as time passes.
import type { DriverEvents } from "../replication/driver.ts";
import type { Batch, StoredState } from "../state-machine.ts";
import type { NodeState } from "./state.ts";

/** On an idle node with the default heartbeat, chores run at every fourth look. */
const CHORES_MS = 180;

export function driverEvents(node: NodeState): DriverEvents {
  return {
    send: (message) => node.frames.send(message),
    flush: () => node.frames.flush(),
    propose: () => node.proposals.flush(),
    look: () => look(node),
    onReadState: ({ context, index }) => node.reads.confirmed(context, index),
    onLeadershipChanged: () => onLeadershipChanged(node),
    applying: {
      isAwaited: (index) => node.proposals.awaits(index) || node.reads.awaits(index),
      onApplied: (batch) => onApplied(node, batch),
      onInstalled: (state) => onInstalled(node, state),
    },
  };
}

function onApplied(node: NodeState, batch: Batch): void {
  node.choresDueMs = 0;
  node.status.invalidate();
  for (const entry of batch.entries) {
    node.applied = entry.index;
    node.service.onEntry(entry);
    node.proposals.onApplied(entry);
  }
  node.applied = batch.appliedIndex;
  node.reads.onApplied();
  node.service.onBatchEnd(batch);
}

function onInstalled(node: NodeState, state: StoredState): void {
  node.status.invalidate();
  state.restore();
  if (state.membership !== undefined) node.members.replace(state.membership, state.membershipIndex);
  node.service.onJump();
  node.applied = state.appliedIndex;
  node.proposals.onJump(state.appliedIndex);
  node.reads.onApplied();
}

function onLeadershipChanged(node: NodeState): void {
  node.choresDueMs = 0;
  if (node.isLeader) node.liveness.heardLeader();
  if (node.raft.lead !== 0) {
    node.leadership.countLeader();
    node.proposals.retry();
    node.reads.poke(true);
  }
  node.view.publish();
}

function look(node: NodeState): void {
  const { raft, liveness, members } = node;
  if (members.hasLeft) return;
  if (node.isLeader) liveness.leading(raft.id, members.membership);
  node.silence.look();
  node.proposals.tick();
  node.reads.poke(false);
  // Writes would wait as long as this node is stuck. Their clients are better off elsewhere.
  const committed = liveness.reportOf(raft.lead)?.commitIndex ?? 0;
  if (node.backpressure.progress.look(node.applied, committed)) node.proposals.giveUp();
  const now = node.clock.monotonicMs();
  if (now < node.choresDueMs) return;
  // Gossip is a chore, and it is all that followers hear of each other.
  node.choresDueMs = now + Math.min(CHORES_MS, liveness.freshMs / 3);
  doChores(node);
}

function doChores(node: NodeState): void {
  if (node.isLeader) {
    node.invitations.expire();
    node.configChanges.tick();
    node.leadership.spareDisk();
    node.preferred.tick(node.leadership.priority);
  }
  node.joinRequests.answerAll(false);
  node.frames.gossip();
  node.service.gossip.tell();
  node.view.publish();
  node.backpressure.checkDisk();
  node.compaction.check(node.applied);
  node.compaction.releaseMemory();
  node.snapshotCache.tidy();
  node.status.measureStorage();
  node.versions.noteInLog();
  node.time.warnIfOff();
}
