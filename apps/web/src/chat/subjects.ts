// Unsaved edits, and the message that each draft replies to. They survive switching rooms.
import type { Message } from "@parley/client/browser";

/** Unsaved changes to a message. */
export interface Edit {
  readonly body: string;
  /** The version that they started from. */
  readonly version: number;
}

export class Subjects {
  /** By room, and by thread of it. */
  readonly #replies = new Map<number, Map<number, Message | undefined>>();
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

  replyOf(roomId: number, threadRootSeq: number): Message | undefined {
    return this.#replies.get(roomId)?.get(threadRootSeq);
  }

  setReply(roomId: number, threadRootSeq: number, message: Message | undefined): void {
    const room = this.#replies.get(roomId) ?? new Map<number, Message | undefined>();
    this.#replies.set(roomId, room.set(threadRootSeq, message));
  }

  forget(roomId: number): void {
    this.#replies.delete(roomId);
    this.#edits.delete(roomId);
  }

  /** The texts of all unsaved edits. */
  get edits(): readonly string[] {
    return [...this.#edits.values()].flatMap((room) => [...room.values()].map(({ body }) => body));
  }
}
