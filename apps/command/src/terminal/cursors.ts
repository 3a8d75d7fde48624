// Where the lists that slash commands show page by page continue.

export interface Cursor {
  readonly pageToken: string;
  /** What the list was asked for, if its command takes that only once. */
  readonly query: string;
}

export class Cursors {
  readonly #byList = new Map<string, Cursor>();

  /** Undefined if the list has ended, or was never shown. */
  of(list: string): Cursor | undefined {
    return this.#byList.get(list);
  }

  /** An empty token ends the list, as in the servers' replies. */
  set(list: string, pageToken: string, query = ""): void {
    if (pageToken === "") this.#byList.delete(list);
    else this.#byList.set(list, { pageToken, query });
  }
}
