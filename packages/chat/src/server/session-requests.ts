// The requests of one session: started in the order in which they came, bounded in number, each
// answered once.
import {
  Error as ErrorCodec,
  LIMITS,
  OPERATIONS,
  ParleyError,
  type Request,
} from "@parley/protocol";
import type { Caller } from "./context.ts";
import { withLeader } from "./leader-hint.ts";
import type { Operations } from "./operations.ts";
import type { Outbox } from "./outbox.ts";
import type { Clock } from "./ports.ts";
import { ReadQueue } from "./read-queue.ts";
import type { Replica } from "./replica.ts";
import type { Answer } from "./writes.ts";

const ERROR_FIELD = 2;
const RETRY_AFTER_MS = 200;

export interface SessionRequestsParts {
  readonly replica: Pick<Replica, "view">;
  readonly clock: Clock;
  readonly operations: Operations;
  readonly outbox: Outbox;
  /** Called when an answer has been gathered in the outbox. */
  readonly onAnswer: () => void;
}

export class SessionRequests {
  readonly #parts: SessionRequestsParts;
  readonly #reads: ReadQueue;
  #unanswered = 0;
  #closed = false;

  constructor(parts: SessionRequestsParts) {
    this.#parts = parts;
    this.#reads = new ReadQueue(parts.clock, () => parts.outbox.backlogBytes);
  }

  get unanswered(): number {
    return this.#unanswered;
  }

  /**
   * Writes are proposed before this returns, so that pipelined ones keep their order (P3).
   */
  start(request: Request, caller: Caller): void {
    const { id, op } = request;
    if (op === undefined) {
      this.refuse(id, new ParleyError("UNKNOWN_OPERATION", "this node knows no such operation"));
      return;
    }
    if (this.#unanswered >= LIMITS.unansweredRequestsPerSessionMax) {
      const error = new ParleyError("OVERLOADED", "too many unanswered requests in this session", {
        retryAfterMs: RETRY_AFTER_MS,
      });
      this.refuse(id, error);
      return;
    }
    const { kind, fieldNumber } = OPERATIONS[op.$case];
    const { operations } = this.#parts;
    const reply = new PendingReply(this, id, fieldNumber);
    this.#unanswered += 1;
    if (op.$case === "send") {
      operations.send(op.value, caller, reply);
      return;
    }
    const run = () =>
      operations.execute(op.$case, op.value, caller).then(
        (response) => reply.resolve(response),
        (cause: unknown) => reply.reject(cause),
      );
    if (kind === "read") this.#reads.add(run);
    else void run();
  }

  refuse(requestId: number, error: ParleyError): void {
    this.#parts.outbox.reply(requestId, ERROR_FIELD, this.#encodeError(error));
    this.#parts.onAnswer();
  }

  /** Nothing is answered any more. */
  close(): void {
    this.#closed = true;
    this.#reads.close();
  }

  #encodeError(cause: unknown): Uint8Array {
    const error = withLeader(cause, this.#parts.replica);
    this.#parts.operations.refusals.count(error);
    return ErrorCodec.encode(error.toWire()).finish();
  }

  fail(requestId: number, cause: unknown): void {
    this.answer(requestId, ERROR_FIELD, this.#encodeError(cause));
  }

  answer(requestId: number, resultField: number, result: Uint8Array): void {
    this.#unanswered -= 1;
    if (this.#closed) return;
    this.#parts.outbox.reply(requestId, resultField, result);
    this.#parts.onAnswer();
  }
}

class PendingReply implements Answer {
  readonly #requests: SessionRequests;
  readonly #id: number;
  readonly #resultField: number;

  constructor(requests: SessionRequests, id: number, resultField: number) {
    this.#requests = requests;
    this.#id = id;
    this.#resultField = resultField;
  }

  resolve(response: Uint8Array): void {
    this.#requests.answer(this.#id, this.#resultField, response);
  }

  reject(cause: unknown): void {
    this.#requests.fail(this.#id, cause);
  }
}

export function timeoutMsOf(request: Request): number {
  const { timeoutMs } = request;
  return timeoutMs === 0
    ? LIMITS.requestTimeoutMsDefault
    : Math.min(timeoutMs, LIMITS.requestTimeoutMsMax);
}
