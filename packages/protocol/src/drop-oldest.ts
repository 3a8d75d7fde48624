/**
 * Bounds a map or a set (P11), by dropping the keys that were added first. Setting a key again
 * does not make it newer: delete it first for that.
 */
export function dropOldest<Key>(kept: Map<Key, unknown> | Set<Key>, sizeMax: number): void {
  if (kept.size <= sizeMax) return;
  for (const key of kept.keys()) {
    kept.delete(key);
    if (kept.size <= sizeMax) return;
  }
}
