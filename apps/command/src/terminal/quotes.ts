// The messages that replies quote: remembered from the screen, or fetched from a node.

import type { ParleyClient } from "@parley/client";
import type { Message } from "@parley/protocol";
import { messageOf } from "../connect/lookups.ts";

const KEPT_MAX = 500;
/** Per page of history. Further replies go without a quote. */
const LOOKED_UP_MAX = 10;
const DEADLINE_MS = 2_000;

export class Quotes {
  readonly #client: ParleyClient;
  /** Undefined marks a failed lookup. */
  readonly #messages = new Map<number, Message | undefined>();
  #roomId = 0;

  constructor(client: ParleyClient) {
    this.#client = client;
  }

  reset(roomId: number): void {
    this.#roomId = roomId;
    this.#messages.clear();
  }

  keep(message: Message): void {
    if (message.roomId === this.#roomId) this.#put(message.seq, message);
  }

  /** Updates the message if it is kept, and returns its previous state. */
  changed(message: Message): Message | undefined {
    if (message.roomId !== this.#roomId) return undefined;
    const before = this.#messages.get(message.seq);
    // An event may be older than the history that was shown.
    const isOlder = before !== undefined && before.revision > message.revision;
    if (this.#messages.has(message.seq) && !isOlder) this.keep(message);
    return before;
  }

  #put(seq: number, message: Message | undefined): void {
    this.#messages.delete(seq);
    this.#messages.set(seq, message);
    const [oldest] = this.#messages.keys();
    if (this.#messages.size > KEPT_MAX && oldest !== undefined) this.#messages.delete(oldest);
  }

  of(message: Message): Message | undefined {
    return this.#messages.get(message.replyToSeq);
  }

  lacks(message: Message): boolean {
    return message.replyToSeq > 0 && !this.#messages.has(message.replyToSeq);
  }

  /** Never rejects. */
  async lookUp(messages: readonly Message[]): Promise<void> {
    const roomId = this.#roomId;
    const lacking = messages.filter((message) => this.lacks(message));
    const seqs = [...new Set(lacking.map(({ replyToSeq }) => replyToSeq))];
    const fetch = (seq: number) =>
      messageOf(this.#client, roomId, seq, { deadlineMs: DEADLINE_MS }).catch(() => undefined);
    const found = await Promise.all(seqs.slice(-LOOKED_UP_MAX).map(fetch));
    if (roomId !== this.#roomId) return;
    for (const seq of seqs) this.#put(seq, undefined);
    for (const message of found) if (message !== undefined) this.keep(message);
  }
}
