// Unsaved edits. They survive switching rooms.
import type { Message } from "@parley/client/browser";
import { type MessageText, typedFormOf } from "@parley/protocol/text";

/** Unsaved changes to a message. */
export interface Edit extends MessageText {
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

  setEdit({ roomId, seq, body, exact }: Message, edit: Edit | undefined): void {
    const room = this.#edits.get(roomId) ?? new Map<number, Edit>();
    this.#edits.set(roomId, room);
    const hasSameText = edit?.body === body && !edit.exact === !exact;
    if (edit === undefined || (hasSameText && edit.removedFileIds.length === 0)) room.delete(seq);
    else room.set(seq, edit);
  }

  forget(roomId: number): void {
    this.#edits.delete(roomId);
  }

  /** The texts of all unsaved edits. */
  get edits(): readonly string[] {
    return [...this.#edits.values()].flatMap((room) => [...room.values()].map(typedFormOf));
  }
}
