import { dropOldest } from "@parley/protocol";

/** Makes the entry the map's newest, and drops the oldest if there are now too many (P11). */
export function setNewest<K, V>(map: Map<K, V>, key: K, value: V, sizeMax: number): void {
  map.delete(key);
  dropOldest(map.set(key, value), sizeMax);
}
