// What clients were refused, by reason: as many counters as there are reasons, and none of them names
// anybody (P11). Where it was a limit of this node, its log says so.

import { RareWarnings } from "@parley/cluster";
import type { ParleyError, Reason } from "@parley/protocol";
import type { Clock, Logger } from "./ports.ts";

/** Operators can raise these limits, or have to look who runs into them. */
const TOLD: ReadonlySet<Reason> = new Set<Reason>(["OVERLOADED", "RATE_LIMITED"]);

export class Refusals {
  readonly #byReason = new Map<Reason, number>();
  readonly #warnings: RareWarnings;

  constructor(logger: Logger, clock: Clock) {
    this.#warnings = new RareWarnings(logger, clock);
  }

  get byReason(): ReadonlyMap<Reason, number> {
    return this.#byReason;
  }

  count({ reason, subject, message }: ParleyError): void {
    this.#byReason.set(reason, (this.#byReason.get(reason) ?? 0) + 1);
    // Nobody can send files until somebody does something about it.
    const isTold = TOLD.has(reason) || subject === "all_files";
    if (isTold) this.#warnings.warn(reason, { reason }, `refused a client: ${message}`);
  }
}
