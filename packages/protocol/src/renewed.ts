const RENEW_EVERY = 1_024;

/**
 * Now and then returns a copy of a map or set whose entries come and go quickly. Once V8 takes it
 * for long-lived, the tables that it discards keep all their values alive until a full collection.
 * A copy starts young again. A large one stays: its entries grow old anyway, and copies cost more.
 * Without this, a send is 3 % dearer.
 */
export function renewed<Kept extends Map<unknown, unknown> | Set<unknown>>(
  kept: Kept,
  additions: number,
): Kept {
  if (additions % RENEW_EVERY !== 0 || kept.size > RENEW_EVERY) return kept;
  return (kept instanceof Map ? new Map(kept) : new Set(kept)) as Kept;
}
