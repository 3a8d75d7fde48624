// Requests other than sends. They are retried across failovers until their deadline. A write keeps
// its id, so it happens once (P2). A read never goes back behind what was seen (P4).
import {
  LIMITS,
  OPERATIONS,
  type OperationName,
  ParleyError,
  type RequestOf,
  type ResponseOf,
} from "@parley/protocol";
import type { Link } from "../connection/link.ts";
import type { Timer } from "../ports.ts";
import { TIMING } from "../timing.ts";
import { Alarm, Deferred } from "../waiting.ts";
import type { Ask, Op, Outcome } from "./exchange.ts";
import { Part } from "./part.ts";
import { INCONCLUSIVE, isTransient, retryDelayMs } from "./retry.ts";
import type { Session } from "./session.ts";

export interface CallOptions {
  /** Rejects the call with CANCELLED. A write may still happen. */
  readonly signal?: AbortSignal | undefined;
  /** The time for all attempts together. Defaults to 10 s for reads and 30 s for writes. */
  readonly deadlineMs?: number | undefined;
}

/** A reply. It is `stale` if no node had data as new as this client has already seen (P4). */
export type CallResult<N extends OperationName> = ResponseOf<N> & { readonly stale: boolean };

/** Operations that go through `call`. Messages go through `send`. */
export type CallName = Exclude<OperationName, "send">;

/** Half of what a session may leave unanswered is reserved for sends. */
const CALLS_MAX = Math.min(1_024, LIMITS.unansweredRequestsPerSessionMax / 2);
const EMPTY = new Uint8Array(0);

const givenUp = () => new ParleyError("CANCELLED", "the request was cancelled");

export class Calls extends Part {
  readonly pending = new Set<Call>();
  /** Every node was just found to be behind. Until this time, reads accept stale data. */
  relaxedUntilMs = 0;

  call<N extends CallName>(
    name: N,
    fields: Partial<RequestOf<N>>,
    options: CallOptions = {},
  ): Promise<CallResult<N>> {
    if (options.signal?.aborted) return Promise.reject(givenUp());
    if (this.pending.size >= (this.session.options.callsMax ?? CALLS_MAX)) {
      return Promise.reject(new ParleyError("OVERLOADED", "too many pending requests"));
    }
    try {
      const call = new Call(this.session, name, fields, options);
      this.pending.add(call);
      // `answer` checks the reply's case against the name.
      return call.result.promise as Promise<CallResult<N>>;
    } catch (cause) {
      return Promise.reject(cause);
    }
  }

  online(link: Link): void {
    for (const call of this.#awaiting("node")) if (!call.behind.has(link.address)) call.submit();
    this.relaxHopeless();
  }

  quorumBack(): void {
    this.relaxedUntilMs = 0;
    for (const call of this.#awaiting("quorum")) call.submit();
  }

  /** A request made as one account must not be answered to another. */
  tokenChanged(): void {
    const error = new ParleyError("UNAUTHENTICATED", "the sign-in changed before the reply came");
    for (const call of this.pending) {
      if (call.token !== "" && call.token !== this.session.signIn.token) call.settle(error);
    }
  }

  unfit(address: string): void {
    for (const call of this.#awaiting("node")) call.behind.add(address);
    this.relaxHopeless();
  }

  /** Lets reads for which every node is behind accept stale data. */
  relaxHopeless(): void {
    const { book } = this.session;
    for (const call of this.#awaiting("node")) if (book.allAmong(call.behind)) call.relax();
  }

  releaseGoal(): void {
    if (this.#awaiting("node").length === 0) this.session.hedging.unseek("revision");
  }

  close(): void {
    const error = new ParleyError("CANCELLED", "the client was closed");
    for (const call of this.pending) call.settle(error);
  }

  #awaiting(what: Call["awaits"]): Call[] {
    return [...this.pending].filter((call) => call.awaits === what);
  }
}

class Call extends Part implements Ask {
  readonly result: Deferred<object>;
  /** "" if the operation needs no sign-in. */
  readonly token: string;
  readonly behind = new Set<string>();
  /** `quorum`: held back, so that it can be refused safely. `node`: one that is not `behind`. */
  awaits: "quorum" | "node" | "answer" = "quorum";
  readonly #name: CallName;
  readonly #request: object & { requestId?: string; minRevision?: number };
  readonly #isWrite: boolean;
  readonly #startedAtMs = this.clock.monotonicMs();
  readonly #deadlineAtMs: number;
  readonly #deadline: Timer;
  readonly #alarm = new Alarm(this.clock);
  #exchangeId = 0;
  #attempts = 0;
  #acceptsStale = false;
  #wasSent = false;
  /** An earlier attempt may still take effect, whatever a later one is answered. */
  #isInDoubt = false;

  constructor(session: Session, name: CallName, fields: object, options: CallOptions) {
    super(session);
    const { kind, auth, request } = OPERATIONS[name];
    this.#name = name;
    this.#isWrite = kind === "write";
    this.#request = { ...request.decode(EMPTY), ...fields };
    this.token = auth === "account" ? session.signIn.token : "";
    this.result = new Deferred(options.signal, () => this.settle(givenUp()));
    const defaultMs = this.#isWrite ? TIMING.writeDeadlineMs : TIMING.readDeadlineMs;
    const deadlineMs = options.deadlineMs ?? defaultMs;
    this.#deadlineAtMs = this.#startedAtMs + deadlineMs;
    this.#deadline = this.clock.after(deadlineMs, () => this.#expire());
    const { patienceMs } = session.cluster;
    if (this.#isWrite && options.deadlineMs === undefined && patienceMs !== undefined) {
      const error = new ParleyError("NO_QUORUM", "can't reach a majority; nothing was sent");
      this.#alarm.set(patienceMs, () => this.settle(error));
    } else this.submit();
  }

  submit(): void {
    this.awaits = "answer";
    this.#alarm.cancel();
    this.#acceptsStale ||= this.clock.monotonicMs() < this.session.calls.relaxedUntilMs;
    this.#exchangeId = this.session.exchange.submit(this);
  }

  relax(): void {
    this.session.calls.relaxedUntilMs = this.clock.monotonicMs() + TIMING.relaxedMs;
    this.submit();
    this.session.calls.releaseGoal();
  }

  settle(outcome: object): void {
    this.#deadline.cancel();
    this.#alarm.cancel();
    this.session.exchange.withdraw(this.#exchangeId);
    this.session.calls.pending.delete(this);
    if (this.awaits === "node") this.session.calls.releaseGoal();
    this.result.settle(outcome);
  }

  build(): { op: Op; timeoutMs: number } {
    this.#wasSent = true;
    const request = this.#request;
    const remainingMs = this.#deadlineAtMs - this.clock.monotonicMs();
    const timeoutMs = Math.max(1, Math.min(TIMING.attemptMs, Math.ceil(remainingMs)));
    // The id is made this late because it needs the servers' time, which comes with the welcome.
    const needsId = this.#isWrite && request.requestId === "";
    if (needsId) request.requestId = this.session.requestIds.next();
    const value = this.#isWrite ? request : { ...request, minRevision: this.#minRevision() };
    return { op: { $case: this.#name, value } as Op, timeoutMs };
  }

  answer(outcome: Outcome, link: Link, isInDoubt: boolean): void {
    this.#isInDoubt ||= isInDoubt;
    if (outcome instanceof ParleyError) this.#refused(outcome, link);
    else if (outcome.$case !== this.#name) {
      const message = `the node answered ${this.#name} with ${outcome.$case}`;
      this.settle(new ParleyError("INTERNAL", message));
    } else {
      const { revision } = outcome.value as { revision: number };
      const stale = !this.#isWrite && revision < this.session.seenRevision;
      if (!this.#isWrite && !stale) this.session.calls.relaxedUntilMs = 0;
      this.session.observe(revision);
      this.settle(Object.assign(outcome.value, { stale }));
    }
  }

  #minRevision(): number {
    if (this.#acceptsStale) return 0;
    return Math.max(this.#request.minRevision ?? 0, this.session.seenRevision);
  }

  #refused(error: ParleyError, link: Link): void {
    if (error.reason === "UNAUTHENTICATED") {
      this.session.signIn.requestRefused(link, this.token);
      this.settle(error);
    } else if (error.reason === "BEHIND") this.#seekNewerNode(link);
    else if (isTransient(error)) this.#retry(error, link);
    else this.settle(error);
  }

  #retry(error: ParleyError, link: Link): void {
    this.#isInDoubt ||= INCONCLUSIVE.has(error.reason);
    const delayMs = retryDelayMs(error, this.#attempts++, this.session.random);
    // The refusal tells the caller more than a long wait or a missed deadline would.
    const isLongPause = error.reason === "RATE_LIMITED" && delayMs > TIMING.pauseShownMs;
    if (isLongPause || this.clock.monotonicMs() + delayMs > this.#deadlineAtMs) {
      this.settle(this.#isWrite && this.#isInDoubt ? unknownOutcome(this.#name, error) : error);
      return;
    }
    this.#alarm.set(delayMs, () => this.submit());
    this.session.connection.leaveIfAtFault(link, error);
  }

  #seekNewerNode(link: Link): void {
    this.behind.add(link.address);
    this.awaits = "node";
    const needed = this.#minRevision();
    this.session.calls.relaxHopeless();
    if (this.awaits !== "node") return;
    const sinceMs = this.clock.monotonicMs() - this.#startedAtMs;
    this.#alarm.set(Math.max(0, TIMING.behindMs - sinceMs), () => this.relax());
    this.session.hedging.seek("revision", ({ revision, cluster }) => {
      return !this.#isWrite && (revision >= needed || cluster?.hasQuorum === true);
    });
  }

  #expire(): void {
    const subject = this.#isWrite && this.#wasSent ? "write" : undefined;
    const outcome = subject === "write" ? "; the outcome is unknown" : "";
    const message = `${this.#name} timed out${outcome}`;
    this.settle(new ParleyError("DEADLINE_EXCEEDED", message, { subject }));
  }
}

function unknownOutcome(name: CallName, { message, retryAfterMs }: ParleyError): ParleyError {
  const text = `an earlier attempt at ${name} may have gone through; the last one was refused: ${message}`;
  return new ParleyError("OUTCOME_UNKNOWN", text, { retryAfterMs });
}
