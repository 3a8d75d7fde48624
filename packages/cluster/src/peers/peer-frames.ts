// The contents of peer frames: routes what arrives, and queues the core's messages and the gossip.
import { encode, MemberState, NodeReport, type PeerFrame } from "@parley/protocol";
import type { Message } from "@parley/raft";
import type { NodeState } from "../node/state.ts";
import { Interval, Throttle } from "../time/timers.ts";
import { PEER_FIELD } from "./peer-link.ts";
import { encodeMessage, judgePeerMessage } from "./raft-codec.ts";

/** A peer with another program or other settings may be less patient than this node. */
const REPEAT_MS_MAX = 175;
const REPORTED_MEMBERS_MAX = 1_024;

export class PeerFrames {
  readonly #node: NodeState;
  readonly #throttle: Throttle;
  readonly #reports: Interval;
  /** The last MsgApp or MsgAppResp to each peer. */
  readonly #said = new Map<number, Pick<Message, "term" | "index" | "commit">>();
  /** A follower has yet to hear of a commit. */
  #hasNews = false;
  #lastReport: Uint8Array = new Uint8Array(0);

  constructor(node: NodeState) {
    this.#node = node;
    this.#throttle = new Throttle(node.clock, () => node.driver.pump());
    this.#reports = new Interval(Math.min(node.liveness.freshMs / 3, REPEAT_MS_MAX));
  }

  readonly receive = (peerId: number, frame: PeerFrame): void => {
    const { liveness, proposals, requests, snapshots, status, service, isHalted } = this.#node;
    if (isHalted) return;
    liveness.heard(peerId, frame.clockMs);
    this.#takeMessages(peerId, frame);
    for (const forward of frame.forwards) proposals.onForward(peerId, forward);
    for (const reply of frame.forwardReplies) proposals.onForwardReply(peerId, reply);
    if (frame.copyRequest !== undefined) snapshots.requested(peerId, frame.copyRequest.minIndex);
    for (const request of frame.leaderRequests) requests.onRequest(peerId, request);
    for (const reply of frame.leaderReplies) requests.onReply(reply);
    if (frame.report?.raftId === peerId && isSane(frame.report)) {
      liveness.report(frame.report);
      status.invalidate();
    }
    service.gossip.receive(peerId, frame);
  };

  #takeMessages(peerId: number, { messages }: PeerFrame): void {
    const { raft, driver, snapshots, liveness, logger, isWitness } = this.#node;
    let refused = 0;
    let problem = "";
    for (const wire of messages) {
      const judged = judgePeerMessage(wire, peerId, raft.id, raft, isWitness);
      if (judged.kind === "refused") {
        refused += 1;
        problem = judged.problem;
      }
      if (judged.kind !== "message") continue;
      const { type, term } = judged.message;
      if (type === "MsgSnap") snapshots.installAsWitness(judged.message);
      else driver.step(judged.message);
      const isFromLeader = peerId === raft.lead && term === raft.term;
      if (isFromLeader && (type === "MsgApp" || type === "MsgHeartbeat")) liveness.heardLeader();
    }
    if (refused === 0) return;
    logger.warn({ peer: peerId, refused, problem }, "dropped messages that no correct peer sends");
  }

  send(message: Message): void {
    const { members, snapshots, mesh, raft } = this.#node;
    const { type, to } = message;
    if (type === "MsgSnap" && !members.isWitness(to)) {
      snapshots.send(message);
      return;
    }
    const isUrgent = this.#isUrgent(message);
    const isQueued = mesh.queue(to, PEER_FIELD.messages, encodeMessage(message), isUrgent);
    if (type === "MsgSnap") raft.reportSnapshot(to, isQueued);
    else if (!isQueued) raft.reportUnreachable(to);
  }

  /**
   * Two messages need no frame of their own: an acknowledgement that repeats the last one, and the
   * news of a commit for which none of that follower's clients waits.
   */
  #isUrgent({ type, to, term, index, commit, entries, reject }: Message): boolean {
    if ((type !== "MsgApp" && type !== "MsgAppResp") || reject) return true;
    const before = this.#said.get(to);
    this.#said.set(to, { term, index, commit });
    if (before?.term !== term || entries.length > 0) return true;
    if (type === "MsgAppResp") return index !== before.index;
    if (this.#node.proposals.awaitedBy(to) > before.commit) return true;
    this.#hasNews = true;
    return false;
  }

  flush(): void {
    const tellsNews = this.#hasNews && this.#throttle.allows();
    if (tellsNews) this.#hasNews = false;
    this.#node.mesh.flush(this.#onDropped, tellsNews);
  }

  readonly #onDropped = (peerId: number): void => {
    this.#node.raft.reportUnreachable(peerId);
    this.#node.proposals.onLinkLost(peerId);
  };

  /** Queues this node's report if it has changed, or is due as a sign of life. */
  gossip(): void {
    const { status, mesh, clock } = this.#node;
    const report = encode(NodeReport, status.report());
    const last = this.#lastReport;
    const isNew = report.length !== last.length || report.some((byte, at) => byte !== last[at]);
    if (!this.#reports.isDue(clock, isNew)) return;
    this.#lastReport = report;
    for (const peerId of mesh.peerIds) mesh.queue(peerId, PEER_FIELD.report, report);
  }
}

/** Reports are kept and shown to operators, so they are bounded (P11). */
function isSane({ state, matches, heardRaftIds }: NodeReport): boolean {
  const members = Math.max(matches.length, heardRaftIds.length);
  return members <= REPORTED_MEMBERS_MAX && state <= MemberState.MEMBER_STATE_LEADER;
}
