// Maps of sets, of maps and of counts. They drop a key when nothing is left under it.

const NO_VALUES: ReadonlySet<never> = new Set();
const NO_ENTRIES: ReadonlyMap<number, never> = new Map<number, never>();

export class SetMap<Value> extends Map<number, Set<Value>> {
  of(key: number): ReadonlySet<Value> {
    return this.get(key) ?? NO_VALUES;
  }

  add(key: number, value: Value): void {
    this.set(key, (this.get(key) ?? new Set<Value>()).add(value));
  }

  remove(key: number, value: Value): void {
    const values = this.get(key);
    if (values?.delete(value) && values.size === 0) this.delete(key);
  }
}

/** Rows by room, then by account. */
export class RoomMap<Row extends { roomId: number; accountId: number }> extends Map<
  number,
  Map<number, Row>
> {
  of(roomId: number): ReadonlyMap<number, Row> {
    return this.get(roomId) ?? NO_ENTRIES;
  }

  add(row: Row): void {
    this.set(row.roomId, (this.get(row.roomId) ?? new Map()).set(row.accountId, row));
  }

  remove(roomId: number, accountId: number): void {
    const rows = this.get(roomId);
    if (rows?.delete(accountId) && rows.size === 0) this.delete(roomId);
  }
}

export class CountMap<Key> extends Map<Key, number> {
  /** Returns the new count. */
  add(key: Key, step: number): number {
    const count = (this.get(key) ?? 0) + step;
    if (count > 0) this.set(key, count);
    else this.delete(key);
    return count;
  }
}
