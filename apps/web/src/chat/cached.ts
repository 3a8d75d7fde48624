import { setNewest } from "@parley/client/browser";

/** Gets or creates an entry, and evicts the least recently used one. */
export function cached<K, V>(map: Map<K, V>, key: K, sizeMax: number, create: () => V): V {
  const value = map.get(key) ?? create();
  setNewest(map, key, value, sizeMax);
  return value;
}
