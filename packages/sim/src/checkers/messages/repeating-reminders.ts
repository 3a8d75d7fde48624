// Repeating reminders, modelled from the log for the checker in scheduled.ts. Each occurrence fires
// once and not early. The next lies ahead at the same local time, however far the clocks leap.
import { DAY_MINUTES, Event, type FireRepeatingReminderCommand } from "@parley/protocol";
import type { Coverage } from "../../coverage.ts";
import type { Report } from "../../observer.ts";
import type { AppliedCommand } from "../shared/first-applied.ts";

const PROPERTY = "repeats: each occurrence once";
const DAY_MS = 86_400_000;

/** It has no summer time, so the model needs no time zone database. */
export const TIME_ZONE = "Asia/Kolkata";
const OFFSET_MINUTES = 330;

export function localMinuteAt(atMs: number): number {
  return (Math.floor(atMs / 60_000) + OFFSET_MINUTES) % DAY_MINUTES;
}

interface RoomMessage {
  readonly roomId: number;
  readonly body: string;
}

interface Reminder {
  readonly minute: number;
  /** Undefined for a personal one. */
  readonly message: RoomMessage | undefined;
  dueAtMs: number;
  /** Undefined after the clocks were set back, until the job has planned it again. */
  occurrenceMs: number | undefined;
}

export class RepeatingReminders {
  /** The messages that every node must have. */
  readonly sent: (RoomMessage & { readonly id: number })[] = [];
  readonly #report: Report;
  readonly #coverage: Coverage;
  readonly #reminders = new Map<number, Reminder>();
  #dateMs = 0;

  constructor(report: Report, coverage: Coverage) {
    this.#report = report;
    this.#coverage = coverage;
  }

  /** The id of one that waits for `dateMs` or an earlier date. */
  someWaiting(dateMs: number): number | undefined {
    return [...this.#reminders].find(([, { dueAtMs }]) => dueAtMs <= dateMs)?.[0];
  }

  /** Also for a refused command, since its stamp can set the clocks. */
  onEntry(entry: AppliedCommand): void {
    const { command, dateMs } = entry;
    for (const reminder of dateMs < this.#dateMs - DAY_MS ? this.#reminders.values() : [])
      if (reminder.dueAtMs > dateMs)
        Object.assign(reminder, { dueAtMs: 0, occurrenceMs: undefined });
    this.#dateMs = dateMs;
    if (command.op?.$case === "fireRepeatingReminder") this.#fired(command.op.value, entry);
  }

  /** Follows a request's first success. True if it concerns a repeating reminder alone. */
  takeRequest({ command: { op }, applied: { index } }: AppliedCommand): boolean {
    switch (op?.$case) {
      case "addRepeatingReminder": {
        const { repeat, dueAtMs, send: message } = op.value;
        const minute = repeat?.minute ?? 0;
        this.#reminders.set(index, { minute, message, dueAtMs, occurrenceMs: dueAtMs });
        return true;
      }
      case "rescheduleLater": {
        const reminder = this.#reminders.get(op.value.id);
        if (reminder) reminder.dueAtMs = op.value.dueAtMs;
        return reminder !== undefined;
      }
      case "sendScheduled": {
        const message = this.#reminders.get(op.value.id)?.message;
        if (message) this.sent.push({ ...message, id: index });
        return message !== undefined;
      }
      case "removeLater":
      case "stopRoomReminder":
        return this.#reminders.delete(op.value.id);
      case "deleteRoom":
        for (const [id, { message }] of this.#reminders)
          if (message?.roomId === op.value.roomId) this.#reminders.delete(id);
        return false;
      default:
        return false;
    }
  }

  /** Judges by what people are told. */
  #fired(fired: FireRepeatingReminderCommand, { applied, dateMs }: AppliedCommand): void {
    const { id, occurrenceMs, nextOccurrenceMs } = fired;
    const say = (problem: string): void =>
      this.#report({ property: PROPERTY, detail: `reminder ${id} at ${applied.index} ${problem}` });
    const told = applied.deliveries.map(({ event }) => Event.decode(event).event);
    const counts = told.find((event) => event?.$case === "later")?.value;
    const reminder = this.#reminders.get(id);
    const isDue = reminder !== undefined && reminder.dueAtMs <= dateMs && nextOccurrenceMs > dateMs;
    if (counts === undefined) {
      this.#coverage.add("repeats-fired-in-vain");
      if (isDue && reminder.occurrenceMs === occurrenceMs) say("is due, and nothing happens");
      return;
    }
    if (!isDue || (reminder.occurrenceMs ?? occurrenceMs) !== occurrenceMs) {
      say(`fires ${occurrenceMs} at ${dateMs}, and was ${JSON.stringify(reminder)}`);
      return;
    }
    if (localMinuteAt(nextOccurrenceMs) !== reminder.minute) say("loses its local time");
    // Planning it again delivers nothing.
    if (reminder.dueAtMs > 0) {
      if (reminder.message) this.sent.push({ ...reminder.message, id: applied.index });
      else if (counts.dueCount === 0) say("leaves nothing due");
      this.#coverage.add(reminder.message ? "repeats-sent" : "repeats-reminded");
    }
    reminder.dueAtMs = nextOccurrenceMs;
    reminder.occurrenceMs = nextOccurrenceMs;
  }
}
