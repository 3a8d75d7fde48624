// What peers say, brought to whom it concerns; and what the core says to them: messages over the mesh, copies on streams of their own.
import type { PeerFrame } from "@parley/protocol";
import { type Message, makeMessage, type Snapshot, type Unavailable } from "@parley/raft";
import type { LeaderRequests } from "../leader-requests.ts";
import type { Members } from "../membership/members.ts";
import { headOfWitnessSnapshot, witnessSnapshot } from "../membership/witness-snapshot.ts";
import type { Clock, Logger } from "../ports.ts";
import type { Driver } from "../replication/driver.ts";
import type { LogCache } from "../replication/log-cache.ts";
import type { Proposals } from "../replication/proposals.ts";
import type { SnapshotExchange } from "../snapshots/snapshot-exchange.ts";
import { Throttle } from "../throttle.ts";
import type { Gossip } from "./gossip.ts";
import type { PeerLiveness } from "./peer-liveness.ts";
import type { PeerMesh } from "./peer-mesh.ts";
import { judgePeerMessage } from "./peer-messages.ts";
import { encodeMessage } from "./raft-codec.ts";

/** Those whom the frames of peers concern. */
export interface PeerFrameParts {
  readonly members: Members;
  readonly mesh: PeerMesh;
  readonly driver: Driver;
  readonly cache: LogCache;
  readonly liveness: PeerLiveness;
  readonly clock: Clock;
  readonly proposals: Proposals;
  readonly snapshots: SnapshotExchange;
  readonly requests: LeaderRequests;
  readonly gossip: Gossip;
  readonly logger: Logger;
}

export class PeerFrames {
  readonly #parts: PeerFrameParts;
  readonly #isWitness: boolean;
  #isInstalling = false;
  /** The last MsgApp or MsgAppResp to each peer. */
  readonly #said = new Map<number, Pick<Message, "term" | "index" | "commit">>();
  readonly #throttle: Throttle;
  /** A follower has yet to hear of a commit. */
  #hasNews = false;

  constructor(parts: PeerFrameParts) {
    this.#parts = parts;
    this.#isWitness = parts.members.isWitness(parts.members.raftId);
    this.#throttle = new Throttle(parts.clock, () => parts.driver.pump());
  }

  receive(peerId: number, frame: PeerFrame): void {
    const { liveness, proposals, requests, gossip } = this.#parts;
    liveness.heard(peerId, frame.clockMs);
    this.#takeMessages(peerId, frame);
    for (const forward of frame.forwards) proposals.onForward(peerId, forward);
    for (const reply of frame.forwardReplies) proposals.onForwardReply(peerId, reply);
    if (frame.copyRequest !== undefined) this.#copyWanted(peerId, frame.copyRequest.minIndex);
    for (const request of frame.leaderRequests) requests.receive(peerId, request);
    for (const reply of frame.leaderReplies) requests.replied(reply);
    gossip.receive(peerId, frame);
  }

  /** What the core says to one of them. */
  send(message: Message): void {
    const { members, snapshots, mesh, driver } = this.#parts;
    const { type, to } = message;
    const isSnapshot = type === "MsgSnap";
    if (isSnapshot && !members.isWitness(to)) {
      snapshots.send(message);
      return;
    }
    const isQueued = mesh.queue(to, "messages", encodeMessage(message), this.#isUrgent(message));
    if (isSnapshot) driver.raft.reportSnapshot(to, isQueued);
    else if (!isQueued) driver.raft.reportUnreachable(to);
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
    if (this.#parts.proposals.awaitedBy(to) > before.commit) return true;
    this.#hasNews = true;
    return false;
  }

  /** What was queued goes out. */
  flush(): void {
    const tellsNews = this.#hasNews && this.#throttle.allows();
    if (tellsNews) this.#hasNews = false;
    this.#parts.mesh.flush(this.#onDropped, tellsNews);
  }

  readonly #onDropped = (peerId: number): void => {
    this.#parts.driver.raft.reportUnreachable(peerId);
    this.#parts.proposals.onLinkLost(peerId);
  };

  /** For the core: what the follower `to` gets that the log can't catch up; no further than `indexMax`. */
  snapshotFor(to: number, indexMax: number): Snapshot | Unavailable {
    const { members, snapshots, cache, driver } = this.#parts;
    if (!members.isWitness(to)) return snapshots.cache.snapshot();
    const { compactedIndex } = cache;
    const log = {
      compactedIndex,
      applied: driver.raft.applied,
      term: (index: number) => cache.term(index),
    };
    return witnessSnapshot(log, members.membership, members.asOf, indexMax);
  }

  #takeMessages(peerId: number, { messages }: PeerFrame): void {
    const { driver, members, logger } = this.#parts;
    let refused = 0;
    let problem = "";
    for (const wire of messages) {
      const judged = judgePeerMessage(wire, peerId, members.raftId, driver.raft, this.#isWitness);
      if (judged.kind === "refused") {
        refused += 1;
        problem = judged.problem;
      }
      if (judged.kind !== "message") continue;
      if (judged.message.type === "MsgSnap") this.#takeSnapshot(judged.message);
      else driver.step(judged.message);
      this.#noteLeaderContact(judged.message);
    }
    if (refused === 0) return;
    // Once for a frame, however many there are in it.
    logger.warn({ peer: peerId, refused, problem }, "dropped messages that no correct peer sends");
  }

  #copyWanted(peerId: number, minIndex: number): void {
    const { members, snapshots, driver } = this.#parts;
    if (!members.isWitness(peerId)) {
      snapshots.requested(peerId, minIndex);
      return;
    }
    const { raft } = driver;
    const snapshot = this.snapshotFor(peerId, raft.applied);
    // From anybody else than the leader it would pass for the word of one.
    if (raft.state !== "StateLeader" || snapshot === "unavailable") return;
    const from = members.raftId;
    this.send(makeMessage({ type: "MsgSnap", from, to: peerId, term: raft.term, snapshot }));
  }

  /** As a witness. What comes while another one is being installed comes again. */
  #takeSnapshot(message: Message): void {
    const { driver } = this.#parts;
    const { snapshot } = message;
    if (snapshot === null || this.#isInstalling) return;
    if (driver.acknowledgeSnapshot(message)) return;
    const head = headOfWitnessSnapshot(snapshot);
    if (head === undefined) return;
    this.#isInstalling = true;
    driver.stepSnapshot(message, head).then(
      () => {
        this.#isInstalling = false;
      },
      () => {
        // Whatever failed has stopped the node.
      },
    );
  }

  #noteLeaderContact({ type, from, term }: Message): void {
    const { lead, term: ours } = this.#parts.driver.raft;
    if (from !== lead || term !== ours) return;
    if (type === "MsgApp" || type === "MsgHeartbeat") this.#parts.liveness.heardLeader();
  }
}
