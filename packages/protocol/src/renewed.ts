const RENEW_EVERY = 1_024;

/**
 * Now and then returns a copy of a map whose entries come and go quickly. Once V8 takes a map for
 * long-lived, the tables that it discards keep all their values alive until a full collection.
 * A copy starts young again. A large map stays: its entries grow old anyway, and copies cost more.
 */
export function renewed<Key, Value>(map: Map<Key, Value>, additions: number): Map<Key, Value> {
  return additions % RENEW_EVERY === 0 && map.size <= RENEW_EVERY ? new Map(map) : map;
}
