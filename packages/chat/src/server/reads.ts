// Queries of the chat file: as fresh as asked for (P4), and bounded in number and time (P11).
import { Consistency, LIMITS, ParleyError } from "@parley/protocol";
import { CountMap } from "../collections.ts";
import type { ChatAnswer, ChatQuery } from "../types.ts";
import type { Caller, ServiceParts } from "./context.ts";
import { becomeCurrent, reachRevision } from "./freshness.ts";

const RETRY = { retryAfterMs: 100 };

/** What every read request says about freshness. */
export interface Freshness {
  readonly consistency: Consistency;
  readonly minRevision: number;
}

export class Reads {
  pending = 0;
  readonly #parts: ServiceParts;
  /** By account. A search holds its thread for a while, and others want to search too. */
  readonly #searches = new CountMap<number>();

  constructor(parts: ServiceParts) {
    this.#parts = parts;
  }

  async freshen(freshness: Freshness, caller: Caller): Promise<void> {
    const { replica, clock } = this.#parts;
    if (freshness.consistency === Consistency.CONSISTENCY_LINEARIZABLE) {
      await becomeCurrent(replica, clock, caller, "whole");
    }
    if (freshness.minRevision > replica.appliedRevision) {
      await reachRevision(replica, clock, freshness.minRevision, caller);
    }
  }

  query(query: ChatQuery, caller: Caller): Promise<ChatAnswer> {
    const { chatStore, clock, tuning } = this.#parts;
    if (this.pending >= tuning.pendingReadsMax)
      throw new ParleyError("OVERLOADED", "too many reads in progress on this node", RETRY);
    const isSearch = query.kind === "operation" && query.operation === "search";
    if (isSearch && this.#searches.get(query.accountId) === LIMITS.searchesPerAccountMax) {
      throw new ParleyError("RATE_LIMITED", "you have too many searches in progress", RETRY);
    }
    const count = (step: number) => {
      this.pending += step;
      if (isSearch) this.#searches.add(query.accountId, step);
    };
    count(1);
    return new Promise((resolve, reject) => {
      const leftMs = Math.max(0, caller.deadlineMs - clock.monotonicMs());
      const timer = clock.after(leftMs, () => {
        reject(new ParleyError("DEADLINE_EXCEEDED", "the read timed out"));
      });
      // The slot is free when the store is done, not when the caller gave up.
      chatStore.read(query).then(
        (answer) => {
          count(-1);
          timer.cancel();
          resolve(answer);
        },
        (cause: unknown) => {
          count(-1);
          timer.cancel();
          reject(ParleyError.from(cause));
        },
      );
    });
  }
}

export function expectAnswer<Kind extends ChatAnswer["kind"]>(
  answer: ChatAnswer,
  kind: Kind,
  asked: string,
): Extract<ChatAnswer, { kind: Kind }> {
  if (answer.kind === kind) return answer as Extract<ChatAnswer, { kind: Kind }>;
  throw new ParleyError("INTERNAL", `the chat store answered ${asked} with ${answer.kind}`);
}
