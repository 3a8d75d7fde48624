// P7 quick failover: the application sees a delay, but no error that a retry could cure.
import { ParleyError, type Reason } from "@parley/protocol";
import type { Checker, Operation, Outcome, Report } from "../../observer.ts";

const PROPERTY = "P7 quick failover";

/** Errors about the cluster rather than the request. */
const CURABLE: ReadonlySet<Reason> = new Set<Reason>([
  "NOT_LEADER",
  "NO_QUORUM",
  "BEHIND",
  "OUTCOME_UNKNOWN",
  "SHUTTING_DOWN",
  "NOT_READY",
  "OVERLOADED",
  "SLOW_SUBSCRIBER",
  "INTERNAL",
]);

export function isCurable(reason: Reason): boolean {
  return CURABLE.has(reason);
}

/** What a cluster may take to recover, and a client to find out, in the worst order of events. */
const RECOVERY_US = 10_000_000;

export class P7NoErrors implements Checker {
  readonly property = PROPERTY;
  readonly #report: Report;
  readonly #isSdk: (client: string) => boolean;
  readonly #servedSinceUs: (client: string) => number;
  readonly #now: () => number;

  /**
   * The promise covers only SDK clients, and requests with deadlines only while a majority can
   * serve. `servedSinceUs` is the start of that period.
   */
  constructor(
    report: Report,
    isSdk: (client: string) => boolean,
    servedSinceUs: (client: string) => number,
    now: () => number,
  ) {
    this.#report = report;
    this.#isSdk = isSdk;
    this.#servedSinceUs = servedSinceUs;
    this.#now = now;
  }

  onOutcome(operation: Operation, outcome: Outcome): void {
    if (!this.#isSdk(operation.client)) return;
    const reason = failureOf(outcome);
    if (reason === undefined) return;
    // A send has no deadline: it waits in the outbox for as long as it takes.
    const isSend = operation.kind.kind === "send" && !operation.kind.isPoll;
    const servedUs = this.#now() - this.#servedSinceUs(operation.client);
    if (!isSend && servedUs < RECOVERY_US) return;
    this.#report({
      property: PROPERTY,
      detail: `${operation.client}: ${describe(operation)} failed with ${reason}`,
    });
  }
}

/** What the application saw as an error of the cluster. */
function failureOf(outcome: Outcome): string | undefined {
  if (outcome.kind === "refused" && CURABLE.has(outcome.reason)) {
    return `${outcome.reason}: ${outcome.detail}`;
  }
  const { reason } = outcome.kind === "unknown" ? outcome : { reason: "" };
  return reason === "DEADLINE_EXCEEDED" || reason === "OUTCOME_UNKNOWN" ? reason : undefined;
}

function describe(operation: Operation): string {
  return operation.kind.kind === "write" ? operation.kind.name : operation.kind.kind;
}

export function outcomeOf(cause: unknown): Outcome {
  const error = ParleyError.from(cause);
  switch (error.reason) {
    case "DEADLINE_EXCEEDED":
    case "CANCELLED":
    case "OUTCOME_UNKNOWN":
      return { kind: "unknown", reason: error.reason };
    default:
      return { kind: "refused", reason: error.reason, detail: error.message };
  }
}
