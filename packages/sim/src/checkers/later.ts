// Reminders and scheduled messages, modelled from the log. Each comes due once for each time that
// it was given, and never before. A message is sent at most once, and not after it was cancelled.
// In the end nothing overdue waits, and every node has exactly the messages that were sent.
import type { AppliedBatch, CommittedEntry } from "@parley/chat";
import { Event } from "@parley/protocol";
import type { Coverage } from "../coverage.ts";
import type { Checker, FinalState, Report } from "../observer.ts";
import { type AppliedCommand, FirstApplied } from "./first-applied.ts";

export const LATER_ONCE = "later: exactly once";
export const LATER_NOT_EARLY = "later: not early";

const ID_OF_MESSAGE = /^#later-(\d+)$/;

interface Item {
  /** Undefined for a reminder. */
  readonly message?: { readonly roomId: number; readonly body: string } | undefined;
  dueAtMs: number;
  state: "waiting" | "due" | "sent" | "removed";
}

export class Later implements Checker {
  readonly property = LATER_ONCE;
  readonly #report: Report;
  readonly #coverage: Coverage;
  readonly #first = new FirstApplied();
  readonly #items = new Map<number, Item>();
  /** Commands already applied. A retry changes nothing. */
  readonly #done = new Set<string>();
  readonly #deletedRooms = new Set<number>();

  constructor(report: Report, coverage: Coverage) {
    this.#report = report;
    this.#coverage = coverage;
  }

  /** The id of an item that waits for `dateMs` or an earlier date. */
  someWaiting(dateMs: number): number | undefined {
    for (const [id, { state, dueAtMs }] of this.#items) {
      if (state === "waiting" && dueAtMs <= dateMs) return id;
    }
    return undefined;
  }

  onApplied(_nodeId: number, batch: AppliedBatch, entries: readonly CommittedEntry[]): void {
    for (const entry of this.#first.of(batch, entries)) {
      if (entry.applied.outcome.kind === "ok") this.#follow(entry);
    }
  }

  #follow(entry: AppliedCommand): void {
    const { command, applied } = entry;
    const { op, accountId, requestId } = command;
    if (op?.$case === "fireLater") {
      this.#fired(op.value.id, entry);
      return;
    }
    const key = `${accountId} ${requestId}`;
    if (requestId === "" || this.#done.has(key)) return;
    this.#done.add(key);
    if (op?.$case === "addReminder" || op?.$case === "scheduleMessage") {
      const message = op.$case === "scheduleMessage" ? op.value.send : undefined;
      this.#items.set(applied.index, { message, dueAtMs: op.value.dueAtMs, state: "waiting" });
    } else if (op?.$case === "rescheduleLater") {
      this.#change(op.value.id, applied.index, { dueAtMs: op.value.dueAtMs, state: "waiting" });
    } else if (op?.$case === "sendScheduled") {
      this.#change(op.value.id, applied.index, { state: "sent" });
    } else if (op?.$case === "removeLater") {
      this.#change(op.value.id, applied.index, { state: "removed" });
    } else if (op?.$case === "deleteRoom") this.#deletedRooms.add(op.value.roomId);
  }

  #change(id: number, index: number, change: Partial<Item>): void {
    const item = this.#items.get(id);
    if (item?.state === "waiting" || item?.state === "due") Object.assign(item, change);
    else this.#say(LATER_ONCE, `item ${id} is ${item?.state}, and is changed at ${index}`);
  }

  /** Judges by what people are told. The workload refuses a message only by deleting its room. */
  #fired(id: number, { applied, dateMs }: AppliedCommand): void {
    const item = this.#items.get(id);
    const told = applied.deliveries.map(({ event }) => Event.decode(event).event?.$case);
    const isOwed = item?.state === "waiting" && item.dueAtMs <= dateMs;
    const what = `item ${id} at index ${applied.index}`;
    if (!told.includes("later") && !told.includes("message")) {
      this.#coverage.add("later-fired-in-vain");
      if (isOwed) this.#say(LATER_ONCE, `${what} is due, and nothing happens`);
    } else if (item?.state !== "waiting") {
      this.#say(LATER_ONCE, `${what} is fired, and was ${item?.state}`);
    } else if (!isOwed) {
      this.#say(LATER_NOT_EARLY, `${what} is fired ${item.dueAtMs - dateMs} ms early`);
    } else {
      const isSent = item.message !== undefined && !this.#deletedRooms.has(item.message.roomId);
      if (isSent !== told.includes("message"))
        this.#say(LATER_ONCE, `${what} is ${isSent ? "not sent" : "sent into nowhere"}`);
      item.state = isSent ? "sent" : "due";
      this.#coverage.add(isSent ? "later-sent" : item.message ? "later-kept" : "later-reminded");
    }
  }

  atEnd({ nodes }: FinalState): void {
    const due = [...this.#items].flatMap(([id, { state, message }]) =>
      state === "sent" && message && !this.#deletedRooms.has(message.roomId)
        ? `${id} ${message.roomId} ${message.body}`
        : [],
    );
    for (const { nodeId, rooms } of nodes) {
      const stored = [...rooms.values()].flat().flatMap(({ clientMessageId, roomId, body }) => {
        const [, id] = ID_OF_MESSAGE.exec(clientMessageId) ?? [];
        return id === undefined || this.#deletedRooms.has(roomId) ? [] : `${id} ${roomId} ${body}`;
      });
      if (stored.sort().join() === due.sort().join()) continue;
      this.#say(LATER_ONCE, `node ${nodeId} has the scheduled messages [${stored}], not [${due}]`);
    }
  }

  #say(property: string, detail: string): void {
    this.#report({ property, detail });
  }
}
