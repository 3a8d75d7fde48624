// The message that each draft edits or replies to. It survives switching rooms.
import type { Message } from "@parley/client/browser";

/** Empty for a plain new message. */
export interface Subject {
  readonly editing?: Message | undefined;
  /** The edited text, once the user has typed. */
  readonly changed?: string | undefined;
  readonly replying?: Message | undefined;
}

const NONE: Subject = {};

export class Subjects {
  /** By room, and by thread of it. */
  readonly #rooms = new Map<number, Map<number, Subject>>();

  of(roomId: number, threadRootSeq: number): Subject {
    return this.#rooms.get(roomId)?.get(threadRootSeq) ?? NONE;
  }

  set(roomId: number, threadRootSeq: number, subject: Subject): void {
    const room = this.#rooms.get(roomId) ?? new Map<number, Subject>();
    this.#rooms.set(roomId, room.set(threadRootSeq, subject));
  }

  forget(roomId: number): void {
    this.#rooms.delete(roomId);
  }

  /** Whether closing the page would lose an edit. */
  get isChanging(): boolean {
    const all = [...this.#rooms.values()].flatMap((room) => [...room.values()]);
    return all.some(({ editing, changed }) => changed !== undefined && changed !== editing?.body);
  }
}
