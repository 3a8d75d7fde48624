// A muted member cannot write in the room until the mute ends, and nobody else is refused as muted.
// Modelled from the log, using the chat's age, which is the same on every node.
import type { AppliedBatch, AppliedEntry, CommittedEntry } from "@parley/chat";
import type { Command } from "@parley/protocol";
import type { Coverage } from "../../coverage.ts";
import type { Checker, Report } from "../../observer.ts";
import { FirstApplied } from "../shared/first-applied.ts";

const PROPERTY = "muting";
const ADMIN = 2;

export class Muting implements Checker {
  readonly property = PROPERTY;
  readonly #report: Report;
  readonly #coverage: Coverage;
  /** The chat's age at which each mute ends, by room and account. */
  readonly #mutedUntilMs = new Map<string, number>();
  readonly #roles = new Map<string, number>();
  /** Commands already applied. A retry changes nothing. */
  readonly #done = new Set<string>();
  #ageMs = 0;
  readonly #first = new FirstApplied();

  constructor(report: Report, coverage: Coverage) {
    this.#report = report;
    this.#coverage = coverage;
  }

  onApplied(_nodeId: number, batch: AppliedBatch, entries: readonly CommittedEntry[]): void {
    for (const { command, applied, ageMs } of this.#first.of(batch, entries)) {
      this.#ageMs = ageMs;
      this.#look(command, applied);
      for (const change of applied.changes) {
        if (change.kind !== "member") continue;
        const member = key(change.roomId, change.accountId);
        // Becoming an admin lifts a mute. Being one does not: an owner can mute an admin.
        const isNewRole = change.role !== this.#roles.get(member);
        if (isNewRole && change.role >= ADMIN) this.#mutedUntilMs.delete(member);
        this.#roles.set(member, change.role);
      }
    }
  }

  #look({ op, accountId, requestId }: Command, { index, outcome }: AppliedEntry): void {
    switch (op?.$case) {
      case "muteMember": {
        if (outcome.kind !== "ok" || !this.#isNew(`${accountId} ${requestId}`)) return;
        const { roomId, accountId: target, muted, durationMs } = op.value;
        const untilMs = durationMs === 0 ? Number.POSITIVE_INFINITY : this.#ageMs + durationMs;
        if (muted) this.#mutedUntilMs.set(key(roomId, target), untilMs);
        else this.#mutedUntilMs.delete(key(roomId, target));
        return;
      }
      case "send":
        this.#judge(index, op.value.roomId, accountId, outcome, `send ${op.value.clientMessageId}`);
        return;
      case "edit":
      case "vote":
        this.#judge(index, op.value.roomId, accountId, outcome, requestId);
        return;
      case "react":
        if (op.value.add) this.#judge(index, op.value.roomId, accountId, outcome, requestId);
        return;
    }
  }

  #judge(
    index: number,
    roomId: number,
    accountId: number,
    outcome: AppliedEntry["outcome"],
    request: string,
  ): void {
    const id = `${accountId} ${request}`;
    const isMuted = this.#ageMs < (this.#mutedUntilMs.get(key(roomId, accountId)) ?? 0);
    const what = `account ${accountId} in room ${roomId} at index ${index}`;
    if (outcome.kind === "refused" && outcome.error.reason === "MUTED") {
      this.#coverage.add("writes-of-muted-refused");
      if (!isMuted) this.#fail(`${what} is refused as muted, and is not`);
    } else if (outcome.kind === "ok" && this.#isNew(id) && isMuted) {
      this.#fail(`${what} writes, and is muted`);
    }
  }

  #isNew(id: string): boolean {
    if (this.#done.has(id)) return false;
    this.#done.add(id);
    return true;
  }

  #fail(detail: string): void {
    this.#report({ property: PROPERTY, detail });
  }
}

function key(roomId: number, accountId: number): string {
  return `${roomId} ${accountId}`;
}
