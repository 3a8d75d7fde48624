// Unsaved edits. They survive switching rooms.
import type { Message } from "@parley/client/browser";

/** Unsaved changes to a message. */
export interface Edit {
  readonly body: string;
  readonly removedFileIds: readonly number[];
  /** The version that they started from. */
  readonly version: number;
}

export class Subjects {
  /** By room and message. */
  readonly #edits = new Map<number, Map<number, Edit>>();

  editOf({ roomId, seq }: Message): Edit | undefined {
    return this.#edits.get(roomId)?.get(seq);
  }

  setEdit({ roomId, seq, body }: Message, edit: Edit | undefined): void {
    const room = this.#edits.get(roomId) ?? new Map<number, Edit>();
    this.#edits.set(roomId, room);
    if (edit === undefined || (edit.body === body && edit.removedFileIds.length === 0))
      room.delete(seq);
    else room.set(seq, edit);
  }

  forget(roomId: number): void {
    this.#edits.delete(roomId);
  }

  /** The texts of all unsaved edits. */
  get edits(): readonly string[] {
    return [...this.#edits.values()].flatMap((room) => [...room.values()].map(({ body }) => body));
  }
}
