// The message that each draft edits or replies to. It survives switching rooms.
import type { Message } from "@parley/client/browser";

/** Empty for a plain new message. */
export interface Subject {
  readonly editing?: Message | undefined;
  /** The edited text, once the user has typed. */
  readonly changed?: string | undefined;
  readonly replying?: Message | undefined;
}

/** Unsaved changes to a message. */
export interface Edit {
  readonly body: string;
  /** The version that they started from. */
  readonly version: number;
}

const NONE: Subject = {};

export class Subjects {
  /** By room, and by thread of it. */
  readonly #rooms = new Map<number, Map<number, Subject>>();
  /** By room and message. */
  readonly #edits = new Map<number, Map<number, Edit>>();

  editOf({ roomId, seq }: Message): Edit | undefined {
    return this.#edits.get(roomId)?.get(seq);
  }

  setEdit({ roomId, seq, body }: Message, edit: Edit | undefined): void {
    const room = this.#edits.get(roomId) ?? new Map<number, Edit>();
    this.#edits.set(roomId, room);
    if (edit === undefined || edit.body === body) room.delete(seq);
    else room.set(seq, edit);
  }

  of(roomId: number, threadRootSeq: number): Subject {
    return this.#rooms.get(roomId)?.get(threadRootSeq) ?? NONE;
  }

  set(roomId: number, threadRootSeq: number, subject: Subject): void {
    const room = this.#rooms.get(roomId) ?? new Map<number, Subject>();
    this.#rooms.set(roomId, room.set(threadRootSeq, subject));
  }

  forget(roomId: number): void {
    this.#rooms.delete(roomId);
    this.#edits.delete(roomId);
  }

  /** Whether closing the page would lose an edit. */
  get isChanging(): boolean {
    const all = [...this.#rooms.values()].flatMap((room) => [...room.values()]);
    return all.some(({ editing, changed }) => changed !== undefined && changed !== editing?.body);
  }
}
