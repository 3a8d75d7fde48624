// An operator's wish, carried out through whichever node it was asked of.
import type { LeaderRequests, Operation } from "../leader-requests.ts";
import { isReplaced } from "./change-plan.ts";
import type { Members } from "./members.ts";
import { isJoint, serverOfNode } from "./membership.ts";

/** Changes that are remembered as applied: far more than are asked for at a time. */
const APPLIED_MAX = 64;

export class MembershipChanges {
  readonly #requests: LeaderRequests;
  readonly #members: Members;
  readonly #lead: () => number;
  readonly #applied = new Set<string>();

  /** `lead`: the raft id of the leader, 0 = none known. */
  constructor(requests: LeaderRequests, members: Members, lead: () => number) {
    this.#requests = requests;
    this.#members = members;
    this.#lead = lead;
    members.onChanged(() => this.#note());
  }

  /** Resolves when it is complete; rejects as `LeaderRequests.ask` does. */
  async carryOut(
    operation: Operation,
    options: { readonly deadlineMs: number; readonly signal?: AbortSignal | undefined },
  ): Promise<void> {
    const leaderBefore = this.#lead();
    await this.#requests.ask(operation, {
      ...options,
      isApplied: (changeId) => {
        if (operation.$case === "transferLeadership") {
          return this.#hasTaken(operation.value.toId, leaderBefore);
        }
        const isThrough = this.#applied.has(changeId) && !isJoint(this.#members.membership);
        return isThrough || this.#isOwnRemoval(operation);
      },
      isVisible: () => this.#isVisible(operation),
    });
  }

  /** Whether this node, too, shows what was there before it was asked for again. */
  #isVisible(operation: Operation): boolean {
    const { membership } = this.#members;
    switch (operation.$case) {
      case "addServer":
        return serverOfNode(membership, operation.value.id) !== undefined;
      case "replaceServer":
        return isReplaced(membership, operation.value);
      default:
        return true;
    }
  }

  /** A server that was asked for its own removal may never see the entry that did it; it is told so by the others. */
  #isOwnRemoval(operation: Operation): boolean {
    if (this.#members.standing !== "removed") return false;
    const { nodeId } = this.#members.self;
    switch (operation.$case) {
      case "removeServer":
        return operation.value.id === nodeId;
      case "replaceServer":
        return operation.value.oldId === nodeId;
      default:
        return false;
    }
  }

  #hasTaken(toId: number, leaderBefore: number): boolean {
    const lead = this.#lead();
    if (lead === 0) return false;
    if (toId !== 0) return this.#members.nodeIdOf(lead) === toId;
    return leaderBefore !== 0 && lead !== leaderBefore;
  }

  #note(): void {
    const { lastChangeId } = this.#members.membership;
    if (lastChangeId === "") return;
    this.#applied.add(lastChangeId);
    const [oldest] = this.#applied;
    if (this.#applied.size > APPLIED_MAX && oldest !== undefined) this.#applied.delete(oldest);
  }
}
