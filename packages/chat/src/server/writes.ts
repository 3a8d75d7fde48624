// The one way into the log: checked in memory, proposed, and answered with what applying gave.
import type { AppliedEntry } from "@parley/chat";
import { type Command, joinBytes, ParleyError, varintField } from "@parley/protocol";
import type { ProposeOptions, Proposer, Replica } from "./replica.ts";

const RETRY_AFTER_MS = 100;
const SEND_RESPONSE_REPLICAS = 2;

/** Takes the outcome of a request, once. */
export interface Answer {
  /** `revision`: of a write. */
  resolve(response: Uint8Array, revision: number): void;
  reject(error: ParleyError): void;
}

/** A command that was applied, and the encoded response that it gave. */
export interface Written {
  readonly revision: number;
  readonly response: Uint8Array;
}

export class Writes {
  readonly #replica: Replica;
  readonly #pendingMax: number;

  constructor(replica: Replica, pendingMax: number) {
    this.#replica = replica;
    this.#pendingMax = pendingMax;
  }

  /**
   * Proposes at once, so that calls in one turn keep their order (P3). What is not refused for
   * certain is proposed: the node may be behind, or the request be a retry, and apply knows.
   */
  start(command: Command, caller: ProposeOptions, answer: Answer): void {
    const replica = this.#replica;
    const refusal = replica.accessCache.refusal(command);
    if (refusal !== undefined) answer.reject(refusal);
    else if (replica.pendingWrites >= this.#pendingMax) {
      const message = "too many writes are waiting on this node";
      answer.reject(new ParleyError("OVERLOADED", message, { retryAfterMs: RETRY_AFTER_MS }));
    } else replica.propose(command, new Write(replica, command, caller, answer));
  }

  /** `start` for those who go on afterwards. Rejects with a ParleyError. */
  submit(command: Command, caller: ProposeOptions): Promise<Written> {
    return new Promise((done, reject) => {
      const resolve = (response: Uint8Array, revision: number) => done({ response, revision });
      this.start(command, caller, { resolve, reject });
    });
  }
}

class Write implements Proposer {
  readonly deadlineMs: number;
  readonly signal: AbortSignal | undefined;
  readonly #replica: Replica;
  readonly #isSend: boolean;
  readonly #answer: Answer;

  constructor(replica: Replica, command: Command, caller: ProposeOptions, answer: Answer) {
    this.deadlineMs = caller.deadlineMs;
    this.signal = caller.signal;
    this.#replica = replica;
    this.#isSend = command.op?.$case === "send";
    this.#answer = answer;
  }

  onApplied({ index, outcome }: AppliedEntry): void {
    if (outcome.kind === "refused") this.onFailed(ParleyError.fromWire(outcome.error));
    else if (outcome.kind === "empty") {
      this.onFailed(new ParleyError("INTERNAL", "a command was applied as an empty entry"));
    } else if (this.#isSend) {
      const replicas = varintField(SEND_RESPONSE_REPLICAS, this.#replica.replicasAt(index));
      this.#answer.resolve(joinBytes([outcome.response, replicas]), index);
    } else this.#answer.resolve(outcome.response, index);
  }

  onFailed(error: ParleyError): void {
    this.#answer.reject(error);
  }
}
