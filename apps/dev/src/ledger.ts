// Compares acknowledgements with deliveries, to find lost (P1) and doubled (P2) messages.

export class Ledger {
  readonly #told = new Set<string>();
  /** The revisions of messages that are acknowledged but not yet delivered. */
  readonly #owed = new Map<string, number>();
  acknowledged = 0;
  /** Acknowledged, but the subscriber passed its revision without receiving it. */
  lost = 0;
  /** Delivered as new more than once. */
  doubled = 0;

  get owed(): number {
    return this.#owed.size;
  }

  /** The subscriber restarts from now, so earlier messages can no longer be judged. */
  readerBegins(): void {
    this.#owed.clear();
  }

  wasAcknowledged(clientMessageId: string, revision: number): void {
    this.acknowledged += 1;
    if (!this.#told.has(clientMessageId)) this.#owed.set(clientMessageId, revision);
  }

  wasTold(clientMessageId: string): void {
    if (this.#told.has(clientMessageId)) this.doubled += 1;
    this.#told.add(clientMessageId);
    this.#owed.delete(clientMessageId);
  }

  /** Whatever is still owed at or before `cursor` is lost. */
  readUpTo(cursor: number): void {
    for (const [id, revision] of this.#owed) {
      if (revision > cursor) continue;
      this.#owed.delete(id);
      this.lost += 1;
    }
  }
}
