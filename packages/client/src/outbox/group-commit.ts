/** Writes batches one at a time. Changes that arrive during a write share the next one. */
export class GroupCommit<Change> {
  readonly #write: (batch: readonly Change[]) => Promise<void>;
  readonly #waiting: Change[] = [];
  #latest = Promise.resolve();

  constructor(write: (batch: readonly Change[]) => Promise<void>) {
    this.#write = write;
  }

  /** Settles with the change's batch. The caller may ignore the result. */
  add(change: Change): Promise<void> {
    if (this.#waiting.push(change) === 1) {
      const write = () => this.#write(this.#waiting.splice(0));
      this.#latest = this.#latest.then(write, write);
      this.#latest.catch(() => {});
    }
    return this.#latest;
  }

  async idle(): Promise<void> {
    const latest = this.#latest;
    await latest.catch(() => {});
    if (latest !== this.#latest) await this.idle();
  }
}
