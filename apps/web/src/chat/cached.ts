/** Gets or creates an entry, and evicts the least recently used one. */
export function cached<K, V>(map: Map<K, V>, key: K, sizeMax: number, create: () => V): V {
  const value = map.get(key) ?? create();
  map.delete(key);
  const [oldest = key] = map.set(key, value).keys();
  if (map.size > sizeMax) map.delete(oldest);
  return value;
}
