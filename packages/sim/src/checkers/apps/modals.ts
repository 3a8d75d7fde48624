// The modals that are open, modelled from the log. One trigger opens at most one, whichever nodes
// its app asks. A read shows exactly those that were open at its revision.
import type { AppliedBatch, CommittedEntry } from "@parley/chat";
import { Event, type ListAppsResponse, ViewStep } from "@parley/protocol";
import type { Coverage } from "../../coverage.ts";
import type { Checker, Report } from "../../observer.ts";
import { type AppliedCommand, FirstApplied } from "../shared/first-applied.ts";

export const MODAL_ONCE = "apps: one modal for a trigger";
export const MODALS_KEPT = "apps: modals outlast failures";

/** The workload has one person, whose app only opens modals. */
export class Modals implements Checker {
  readonly property = MODAL_ONCE;
  readonly #report: Report;
  readonly #coverage: Coverage;
  readonly #first = new FirstApplied();
  readonly #spent = new Set<number>();
  /** From each index on, the id of the open modal, or 0. Undefined = it may have expired. */
  readonly #history: { readonly index: number; readonly id: number | undefined }[] = [];

  constructor(report: Report, coverage: Coverage) {
    this.#report = report;
    this.#coverage = coverage;
  }

  onApplied(_nodeId: number, batch: AppliedBatch, entries: readonly CommittedEntry[]): void {
    for (const entry of this.#first.of(batch, entries)) this.#follow(entry);
  }

  onListed({ modals, revision }: ListAppsResponse): void {
    const { id } = this.#history.findLast(({ index }) => index <= revision) ?? { id: 0 };
    const shown = modals.map((view) => view.id).join() || "0";
    if (id === undefined || shown === String(id)) return;
    const detail = `at revision ${revision} the modal ${shown} is shown, and not ${id}`;
    this.#report({ property: MODALS_KEPT, detail });
  }

  #follow({ command: { op }, applied: { index, deliveries } }: AppliedCommand): void {
    if (op?.$case !== "sweep" && op?.$case !== "closeView" && op?.$case !== "showView") return;
    // A refusal and a retry change no view. Any entry may tell that somebody's status has ended.
    if (!deliveries.some(({ event }) => Event.decode(event).event?.$case === "views")) return;
    if (op.$case === "sweep") this.#history.push({ index, id: undefined });
    if (op.$case === "closeView") {
      this.#history.push({ index, id: 0 });
      this.#coverage.add("modals-closed");
    }
    if (op.$case !== "showView" || op.value.step !== ViewStep.VIEW_STEP_OPEN) return;
    const { triggerRevision } = op.value;
    if (this.#spent.has(triggerRevision)) {
      const detail = `the trigger of revision ${triggerRevision} opens another at ${index}`;
      this.#report({ property: MODAL_ONCE, detail });
    }
    this.#spent.add(triggerRevision);
    this.#history.push({ index, id: index });
  }
}
