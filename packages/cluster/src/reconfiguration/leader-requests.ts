// Any node accepts a membership change and forwards it to the leader, with retries. The change id
// makes retries idempotent, so a lost request, reply or leader only costs time.
import {
  dropOldest,
  encode,
  LeaderReply,
  LeaderRequest,
  messageOf,
  ParleyError,
  PeerFrameFields,
  REASONS,
  type Reason,
} from "@parley/protocol";
import type { RawNode } from "@parley/raft";
import { RESEND_ROUND_TRIPS } from "../config.ts";
import { cancelled, shuttingDown } from "../errors.ts";
import { uuidV4 } from "../ids.ts";
import type { Members } from "../membership/members.ts";
import { isJoint, serverOfNode } from "../membership/membership.ts";
import type { PeerMesh } from "../peers/peer-mesh.ts";
import type { RoundTrips } from "../peers/round-trips.ts";
import type { ClusterPorts, MonotonicClock } from "../ports.ts";
import type { Driver } from "../replication/driver.ts";
import type { ProposeOptions } from "../state-machine.ts";
import { sleep } from "../time/timers.ts";
import { isReplaced } from "./change-plan.ts";
import type { ConfigChanges } from "./config-changes.ts";
import type { JoinRequests } from "./join-requests.ts";

type AnyOperation = NonNullable<LeaderRequest["op"]>;
/** What an operator may ask for. */
export type Operation = Exclude<AnyOperation, { readonly $case: "admission" }>;
export type Answer = Partial<LeaderReply>;

const ASK_AGAIN_MS = 100;
const REPLY_MS_MAX = 1_000;
/** Both are far more than is ever under way at once (P11). */
const PENDING_MAX = 256;
const APPLIED_MAX = 64;

export function waiting(waitingFor: string, waitingReason: Reason = "OUTCOME_UNKNOWN"): Answer {
  return { waitingFor, waitingReason };
}

interface Needs {
  readonly clock: MonotonicClock;
  readonly ports: Pick<ClusterPorts, "random">;
  readonly raft: Pick<RawNode, "lead">;
  readonly driver: Pick<Driver, "schedulePump">;
  readonly members: Pick<Members, "self" | "standing" | "membership" | "nodeIdOf">;
  readonly mesh: Pick<PeerMesh, "to">;
  readonly configChanges: Pick<ConfigChanges, "answer">;
  readonly joinRequests: Pick<JoinRequests, "admit">;
  readonly isLeader: boolean;
  readonly roundTrips: Pick<RoundTrips, "farthestMs">;
}

export class LeaderRequests {
  readonly #node: Needs;
  readonly #pending = new Map<number, (reply: LeaderReply) => void>();
  readonly #appliedChanges = new Set<string>();
  #nextId = 1;
  #isClosed = false;

  constructor(node: Needs) {
    this.#node = node;
  }

  /** Rejects with the leader's refusal or, at the deadline, with what it was waiting for. */
  async carryOut(operation: Operation, { deadlineMs, signal }: ProposeOptions): Promise<void> {
    const { raft, clock, ports } = this.#node;
    const leaderBefore = raft.lead;
    const changeId = uuidV4(ports.random);
    let answer: Answer | undefined;
    while (!this.#isApplied(operation, changeId, leaderBefore)) {
      if (answer?.done === true && this.#isVisible(operation)) return;
      if (this.#isClosed) throw shuttingDown();
      if (signal?.aborted === true) throw cancelled();
      answer = (await this.#askOnce(operation, changeId)) ?? answer;
      if (answer?.error !== undefined) throw ParleyError.fromWire(answer.error);
      if (clock.monotonicMs() >= deadlineMs) throw answer ? notYet(answer) : noLeader();
      await sleep(clock, ASK_AGAIN_MS);
    }
  }

  #isApplied({ $case, value }: Operation, changeId: string, leaderBefore: number): boolean {
    const { raft, members } = this.#node;
    if ($case === "transferLeadership") {
      if (value.toId !== 0) return members.nodeIdOf(raft.lead) === value.toId;
      return raft.lead !== 0 && leaderBefore !== 0 && raft.lead !== leaderBefore;
    }
    if (this.#appliedChanges.has(changeId) && !isJoint(members.membership)) return true;
    // A server may never see the entry that removes it. The others tell it instead.
    if (members.standing !== "removed") return false;
    if ($case === "removeServer") return value.id === members.self.nodeId;
    return $case === "replaceServer" && value.oldId === members.self.nodeId;
  }

  /** The leader found nothing left to do. The caller still waits until this node shows it too. */
  #isVisible({ $case, value }: Operation): boolean {
    const { membership } = this.#node.members;
    if ($case === "addServer") return serverOfNode(membership, value.id) !== undefined;
    return $case !== "replaceServer" || isReplaced(membership, value);
  }

  noteApplied(changeId: string): void {
    this.#appliedChanges.add(changeId);
    dropOldest(this.#appliedChanges, APPLIED_MAX);
  }

  /** Undefined: there is nobody to ask, or no reply came in time. */
  #askOnce(operation: Operation, changeId: string): Promise<Answer | undefined> {
    const { isLeader, configChanges, clock, roundTrips } = this.#node;
    if (isLeader) return Promise.resolve(configChanges.answer(operation, changeId));
    const replyMsMax = REPLY_MS_MAX + RESEND_ROUND_TRIPS * roundTrips.farthestMs;
    return new Promise((resolve) => {
      const timer = clock.after(replyMsMax, () => resolve(undefined));
      const settle = (reply?: LeaderReply) => {
        timer.cancel();
        resolve(reply);
      };
      if (!this.send(operation, changeId, settle)) settle();
    });
  }

  /** False if there is no link to a leader. `onReply` is called at most once. */
  send(op: AnyOperation, changeId: string, onReply: (reply: LeaderReply) => void): boolean {
    const { raft, mesh, driver } = this.#node;
    const id = this.#nextId;
    const request = encode(LeaderRequest, { id, changeId, op });
    if (!mesh.to(raft.lead)?.queue(PeerFrameFields.leaderRequests, request)) return false;
    this.#nextId += 1;
    this.#pending.set(id, onReply);
    // Requests whose reply was lost are the oldest.
    dropOldest(this.#pending, PENDING_MAX);
    driver.schedulePump();
    return true;
  }

  onRequest(peerId: number, request: LeaderRequest): void {
    const reply = messageOf(LeaderReply, { id: request.id, ...this.#answer(request) });
    this.#node.mesh.to(peerId)?.queue(PeerFrameFields.leaderReplies, encode(LeaderReply, reply));
    this.#node.driver.schedulePump();
  }

  #answer({ op, changeId }: LeaderRequest): Answer {
    const { isLeader, joinRequests, configChanges } = this.#node;
    if (op === undefined || !isLeader) return waiting("a leader", "NO_QUORUM");
    if (op.$case === "admission") return { admission: joinRequests.admit(op.value) };
    try {
      return configChanges.answer(op, changeId);
    } catch (error) {
      if (error instanceof ParleyError) return { error: error.toWire() };
      throw error;
    }
  }

  onReply(reply: LeaderReply): void {
    this.#pending.get(reply.id)?.(reply);
    this.#pending.delete(reply.id);
  }

  close(): void {
    this.#isClosed = true;
    this.#pending.clear();
  }
}

function noLeader(): ParleyError {
  return new ParleyError(
    "NO_QUORUM",
    "There is no leader: start a majority of the voters. If they are gone for good, `parley cluster recover` rebuilds the cluster " +
      "from a surviving disk.",
    { retryAfterMs: 500 },
  );
}

function notYet({ done, waitingFor, waitingReason = "" }: Answer): ParleyError {
  return new ParleyError(
    Object.hasOwn(REASONS, waitingReason) ? (waitingReason as Reason) : "OUTCOME_UNKNOWN",
    `Still waiting for ${done ? "this node to catch up" : waitingFor}. Repeat the request to continue.`,
    { retryAfterMs: 500 },
  );
}
