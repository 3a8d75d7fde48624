// Retention, modelled from the log. A message expires once, only under a rule without a hold, and
// never before the chat has aged by that rule's time. In the end, all under such a rule are gone.
import type { AppliedBatch, CommittedEntry } from "@parley/chat";
import { Event } from "@parley/protocol";
import type { Coverage } from "../coverage.ts";
import type { Checker, Report } from "../observer.ts";
import { type AppliedCommand, FirstApplied, sentBy } from "./first-applied.ts";

export class Expiry implements Checker {
  readonly property = "retention";
  readonly #report: Report;
  readonly #coverage: Coverage;
  readonly #first = new FirstApplied();
  readonly #done = new Set<string>();
  /** By room; 0 while it is on hold. */
  readonly #keepMs = new Map<number, number>();
  /** By room and number, the chat's age when each message that is left was sent. */
  readonly #left = new Map<number, Map<number, number>>();

  constructor(report: Report, coverage: Coverage) {
    this.#report = report;
    this.#coverage = coverage;
  }

  /** A room in which something is still to expire. */
  get someWaiting(): number | undefined {
    return [...this.#keepMs].find(
      ([roomId, keepMs]) => keepMs && this.#left.get(roomId)?.size,
    )?.[0];
  }

  onApplied(_nodeId: number, batch: AppliedBatch, entries: readonly CommittedEntry[]): void {
    for (const entry of this.#first.of(batch, entries)) {
      const [{ op, requestId }, sent] = [entry.command, sentBy(entry)];
      if (sent)
        this.#left.set(
          sent.roomId,
          (this.#left.get(sent.roomId) ?? new Map()).set(sent.seq, entry.ageMs),
        );
      if (op?.$case === "expireMessages") this.#expired(entry);
      if (op?.$case !== "setRetention" || entry.applied.outcome.kind !== "ok") continue;
      const { roomId, keepMs = 0, hold } = op.value;
      if (!this.#done.has(requestId)) this.#keepMs.set(roomId, hold ? 0 : keepMs);
      this.#done.add(requestId);
    }
  }

  #expired({ applied, ageMs }: AppliedCommand): void {
    for (const delivery of applied.deliveries) {
      const { event } = Event.decode(delivery.event);
      if (event?.$case !== "messageChanged") continue;
      const { roomId, seq, body } = event.value;
      const [left, keepMs = 0] = [this.#left.get(roomId), this.#keepMs.get(roomId)];
      const livedMs = ageMs - (left?.get(seq) ?? ageMs);
      if (body === "") left?.delete(seq);
      this.#coverage.add("messages-expired");
      if (keepMs > 0 && livedMs >= keepMs) continue;
      const detail = `room ${roomId} seq ${seq} expires after ${livedMs} ms, under a rule of ${keepMs}`;
      this.#report({ property: this.property, detail });
    }
  }
}
