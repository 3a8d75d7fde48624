// Blocking, modelled from the log. A blocked account cannot open, write or pin in the direct
// conversation, or add the blocker to a room or a new group. Nobody else is refused as blocked.
import type { AppliedBatch, AppliedEntry, CommittedEntry } from "@parley/chat";
import { type Command, OpenDirectResponse } from "@parley/protocol";
import type { Coverage } from "../../coverage.ts";
import type { Checker, Report } from "../../observer.ts";
import { FirstApplied } from "../shared/first-applied.ts";

const PROPERTY = "blocking";
/** The state version that extends blocking to pins and rooms. */
const SINCE_VERSION = 20;

type Outcome = AppliedEntry["outcome"];

export class Blocking implements Checker {
  readonly property = PROPERTY;
  readonly #report: Report;
  readonly #coverage: Coverage;
  /** Who has blocked whom, as "blocker blocked". */
  readonly #blocked = new Set<string>();
  /** The participants of each direct conversation. */
  readonly #pairs = new Map<number, readonly [number, number]>();
  /** Commands already applied. A retry changes nothing. */
  readonly #done = new Set<string>();
  readonly #first = new FirstApplied();
  #stateVersion = 1;

  constructor(report: Report, coverage: Coverage) {
    this.#report = report;
    this.#coverage = coverage;
  }

  onApplied(_nodeId: number, batch: AppliedBatch, entries: readonly CommittedEntry[]): void {
    for (const { command, applied } of this.#first.of(batch, entries)) this.#look(command, applied);
  }

  #look({ op, accountId, requestId }: Command, { index, outcome, changes }: AppliedEntry): void {
    const isKept = this.#stateVersion >= SINCE_VERSION;
    const id = op?.$case === "send" ? op.value.clientMessageId : requestId;
    const isDone = outcome.kind === "ok" && this.#isNew(accountId, id);
    switch (op?.$case) {
      case "raiseStateVersion":
        this.#stateVersion = Math.max(this.#stateVersion, op.value.stateVersion);
        return;
      case "pin":
        if (isKept) this.#written(index, op.value.roomId, accountId, outcome, isDone);
        return;
      case "inviteMember":
        if (isKept) this.#judge(index, accountId, op.value.accountId, outcome, isDone);
        return;
      case "block": {
        if (!isDone) return;
        const pair = `${accountId} ${op.value.accountId}`;
        if (op.value.blocked) this.#blocked.add(pair);
        else this.#blocked.delete(pair);
        return;
      }
      case "openDirect": {
        this.#judge(index, accountId, op.value.accountId, outcome, isDone);
        if (outcome.kind !== "ok") return;
        const roomId = OpenDirectResponse.decode(outcome.response).room?.id ?? 0;
        this.#pairs.set(roomId, [accountId, op.value.accountId]);
        return;
      }
      case "openGroup": {
        const blocker = op.value.accountIds.find((id) => this.#blocked.has(`${id} ${accountId}`));
        const isFounded = changes.some(({ kind }) => kind === "room");
        this.#judge(index, accountId, blocker ?? 0, outcome, isFounded);
        return;
      }
      case "send":
        this.#written(index, op.value.roomId, accountId, outcome, isDone);
        return;
      case "edit":
      case "react":
      case "vote":
        this.#written(index, op.value.roomId, accountId, outcome, isDone);
        return;
    }
  }

  #written(
    index: number,
    roomId: number,
    accountId: number,
    outcome: Outcome,
    isDone: boolean,
  ): void {
    const pair = this.#pairs.get(roomId);
    const peer = pair?.[0] === accountId ? pair[1] : (pair?.[0] ?? 0);
    this.#judge(index, accountId, peer, outcome, isDone);
  }

  /** `peer`: the recipient, or 0. `isDone`: the command took effect and was not a retry. */
  #judge(index: number, accountId: number, peer: number, outcome: Outcome, isDone: boolean): void {
    const isBlocked = this.#blocked.has(`${peer} ${accountId}`);
    const what = `account ${accountId} to account ${peer} at index ${index}`;
    if (outcome.kind === "refused" && outcome.error.reason === "BLOCKED") {
      this.#coverage.add("writes-of-blocked-refused");
      if (!isBlocked) this.#fail(`${what} is refused as blocked, and is not`);
    } else if (isDone && isBlocked) {
      this.#fail(`${what} comes through, and is blocked`);
    }
  }

  #isNew(accountId: number, request: string): boolean {
    const id = `${accountId} ${request}`;
    if (this.#done.has(id)) return false;
    this.#done.add(id);
    return true;
  }

  #fail(detail: string): void {
    this.#report({ property: PROPERTY, detail });
  }
}
