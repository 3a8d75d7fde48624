// A body never parts from its flag. The workload puts one word into every exact body and into no
// other, so each message shows by itself whether a client, a node or an edit has lost the flag.
import type { AppliedBatch, CommittedEntry } from "@parley/chat";
import { STATE_VERSION_0_5_0 } from "@parley/chat/state-version";
import { Event } from "@parley/protocol";
import type { Coverage } from "../../coverage.ts";
import type { Checker, Report } from "../../observer.ts";
import { FirstApplied } from "../shared/first-applied.ts";

const PROPERTY = "exact bodies";

/** Readers see "answers". */
export const EXACT_WORD = "**ans**wers";

export class ExactBodies implements Checker {
  readonly property = PROPERTY;
  readonly #report: Report;
  readonly #coverage: Coverage;
  readonly #first = new FirstApplied();

  constructor(report: Report, coverage: Coverage) {
    this.#report = report;
    this.#coverage = coverage;
  }

  onApplied(_nodeId: number, batch: AppliedBatch, entries: readonly CommittedEntry[]): void {
    for (const { applied, stateVersion } of this.#first.of(batch, entries)) {
      for (const delivery of applied.deliveries) {
        const { event } = Event.decode(delivery.event);
        if (event?.$case !== "message" && event?.$case !== "messageChanged") continue;
        const { body, exact = false } = event.value;
        if (exact) this.#coverage.add("exact-bodies");
        const isEarly = exact && stateVersion < STATE_VERSION_0_5_0;
        if (exact === body.includes(EXACT_WORD) && !isEarly) continue;
        const detail = `entry ${applied.index} shows "${body}" with exact = ${exact} in version ${stateVersion}`;
        this.#report({ property: PROPERTY, detail });
      }
    }
  }
}
