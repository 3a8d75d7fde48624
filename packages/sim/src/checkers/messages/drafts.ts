// Drafts, modelled from the log. A save counts only if it was made from the stored draft, so that
// no device overwrites words that it has not seen. Each list must match the model at its revision.
import type { AppliedBatch, CommittedEntry } from "@parley/chat";
import { type Draft, SaveDraftResponse } from "@parley/protocol";
import type { Coverage } from "../../coverage.ts";
import type { Answer, Checker, Report } from "../../observer.ts";
import { FirstApplied } from "../shared/first-applied.ts";
import { Timelines } from "../shared/timelines.ts";

const PROPERTY = "drafts";

type Saved = Pick<Draft, "text" | "exact" | "attached" | "revision">;

function describe({ text, exact = false, attached }: Saved): string {
  const files = attached?.files.map((one) => one.clientFileId) ?? "";
  return `${text} (exact: ${exact}, files: ${files}, more on: ${attached?.moreOnDevice ?? ""})`;
}

export class Drafts implements Checker {
  readonly property = PROPERTY;
  readonly #report: Report;
  readonly #coverage: Coverage;
  readonly #first = new FirstApplied();
  /** By "account room thread". */
  readonly #drafts = new Timelines<Saved | undefined>();

  constructor(report: Report, coverage: Coverage) {
    this.#report = report;
    this.#coverage = coverage;
  }

  onApplied(_nodeId: number, batch: AppliedBatch, entries: readonly CommittedEntry[]): void {
    for (const { command, applied } of this.#first.of(batch, entries)) {
      const { index, changes, outcome } = applied;
      const end = (keys: string[]) => keys.map((key) => this.#drafts.set(key, index, undefined));
      for (const change of changes) {
        if (change.kind === "member-removed") {
          end(this.#drafts.keysFrom(`${change.accountId} ${change.roomId} `));
        } else if (change.kind === "room" && change.deleted) {
          end(this.#drafts.keysFrom("").filter((key) => key.includes(` ${change.roomId} `)));
        }
      }
      if (command.op?.$case !== "saveDraft" || outcome.kind !== "ok") continue;
      // A retry gets the first answer again, and saves nothing.
      if (SaveDraftResponse.decode(outcome.response).revision < index) continue;
      const { roomId, threadRootSeq, text, baseRevision } = command.op.value;
      const key = `${command.accountId} ${roomId} ${threadRootSeq}`;
      const before = this.#drafts.at(key, index);
      const isCurrent = baseRevision === (before?.revision ?? 0);
      const { exact = text === before?.text && before.exact, attached = before?.attached } =
        command.op.value;
      if (isCurrent) this.#drafts.set(key, index, { text, exact, attached, revision: index });
      this.#coverage.add(isCurrent ? "drafts-saved" : "drafts-in-conflict");
    }
  }

  onAnswer(client: string, accountId: number, { name, response }: Answer): void {
    if (name !== "listDrafts") return;
    const told = new Map(
      response.drafts.map((one) => [
        `${accountId} ${one.roomId} ${one.threadRootSeq}`,
        describe(one),
      ]),
    );
    for (const key of new Set([...this.#drafts.keysFrom(`${accountId} `), ...told.keys()])) {
      const saved = this.#drafts.at(key, response.revision);
      const due = saved && describe(saved);
      if (told.get(key) === due) continue;
      const detail = `${client} reads "${told.get(key)}" as the draft ${key}, which is "${due}"`;
      this.#report({ property: PROPERTY, detail });
    }
  }
}
