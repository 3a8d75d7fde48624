// Imports and exports, modelled from the log. Each key is stored once, in the order of the export.
// Its latest edition wins, and a deletion is for good. An export shows the room as it was at its
// revision, but for what was deleted since.
import type { AppliedBatch, CommittedEntry } from "@parley/chat";
import { ImportedKind, type ImportedMessage, type Message } from "@parley/protocol";
import type { Coverage } from "../../coverage.ts";
import type { Checker, FinalState, Report } from "../../observer.ts";
import { FirstApplied } from "../shared/first-applied.ts";

const PROPERTY = "imports and exports";
const NOW = Number.POSITIVE_INFINITY;

export class Imports implements Checker {
  readonly property = PROPERTY;
  readonly #report: Report;
  readonly #coverage: Coverage;
  readonly #first = new FirstApplied();
  readonly #accepted: (ImportedMessage & { index: number })[] = [];

  constructor(report: Report, coverage: Coverage) {
    this.#report = report;
    this.#coverage = coverage;
  }

  onApplied(_nodeId: number, batch: AppliedBatch, entries: readonly CommittedEntry[]): void {
    for (const {
      command: { op },
      applied,
    } of this.#first.of(batch, entries)) {
      if (op?.$case !== "importMessage" || !op.value.message || applied.outcome.kind !== "ok")
        continue;
      // The rehearsal's; see corrections.ts.
      if (op.value.message.key.includes(".")) continue;
      this.#accepted.push({ ...op.value.message, index: applied.index });
      this.#coverage.add("messages-imported");
    }
  }

  onExported(revision: number, messages: readonly Message[]): void {
    this.#coverage.add("messages-exported", messages.length);
    this.#compare(`the export of revision ${revision}`, messages, revision);
  }

  atEnd({ nodes }: FinalState): void {
    const roomId = this.#accepted[0]?.roomId ?? 0;
    for (const { nodeId, rooms } of nodes)
      this.#compare(`node ${nodeId}`, rooms.get(roomId) ?? [], NOW);
  }

  #compare(where: string, messages: readonly Message[], revision: number): void {
    const [then, now] = [this.#bodiesAt(revision), this.#bodiesAt(NOW)];
    const isRight = ({ seq, sentAtMs, body }: Message) =>
      sentAtMs === seq && (body === then.get(seq) || (body === "" && now.get(seq) === ""));
    const wrong = messages.find((one) => !isRight(one));
    if (wrong === undefined && messages.length === then.size) return;
    const found = wrong
      ? `"${wrong.body}" of key ${wrong.sentAtMs} at ${wrong.seq}, not "${then.get(wrong.seq)}"`
      : `${messages.length} messages, not ${then.size}`;
    this.#report({ property: PROPERTY, detail: `${where} has ${found}` });
  }

  /** By key. That of a deleted message is empty. */
  #bodiesAt(revision: number): Map<number, string> {
    const bodies = new Map<number, string>();
    const known = this.#accepted.filter(({ index }) => index <= revision);
    for (const { key, kind, body } of known.sort((x, y) => x.editedAtMs - y.editedAtMs)) {
      const isGone = kind === ImportedKind.IMPORTED_KIND_DELETION || bodies.get(Number(key)) === "";
      bodies.set(Number(key), isGone ? "" : body);
    }
    return bodies;
  }
}
