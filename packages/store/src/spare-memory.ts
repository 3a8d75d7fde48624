/** When a thread gives back the memory that a burst of work has left. */

const PERIOD_MS = 15_000;
/** With more processor time in a period, a thread is busy and keeps what it has. */
const QUIET_MS_MAX = 0.05 * PERIOD_MS;
/** Less work leaves too little behind to be worth a collection. */
const BURST_MS_MIN = 100;
/** A larger heap would stop its thread for too long. V8 shrinks it later, in small steps. */
const HEAP_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Takes the processor time of the last period, and of the busiest since the last release.
 * A steady load never ends a burst, so it pays for no extra collections.
 */
export function hasBurstEnded(usedMs: number, peakMs: number): boolean {
  return usedMs <= QUIET_MS_MAX && peakMs >= 2 * usedMs + BURST_MS_MIN;
}

export interface SpareMemoryHooks {
  /** Drops the thread's caches. */
  readonly afterBurst?: () => void;
  /** Called after every period in which the thread was not busy. */
  readonly whileQuiet?: () => void;
}

/** Collects the calling thread's garbage after each burst, for as long as the thread lives. */
export function releaseSpareMemory({ afterBurst, whileQuiet }: SpareMemoryHooks = {}): void {
  let beforeMs = threadCpuMs();
  let peakMs = 0;
  setInterval(async () => {
    const usedMs = threadCpuMs() - beforeMs;
    peakMs = Math.max(peakMs, usedMs);
    if (hasBurstEnded(usedMs, peakMs)) {
      peakMs = 0;
      afterBurst?.();
      // Where the inspector is refused, V8 collects in its own time.
      await collectGarbage().catch(() => {});
    }
    if (usedMs <= QUIET_MS_MAX) whileQuiet?.();
    beforeMs = threadCpuMs();
  }, PERIOD_MS).unref();
}

function threadCpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}

/** Also shrinks the young generation. The session is within the thread, and opens no port. */
async function collectGarbage(): Promise<void> {
  const { getHeapStatistics } = process.getBuiltinModule("node:v8");
  if (!process.features.inspector || getHeapStatistics().used_heap_size > HEAP_BYTES_MAX) return;
  const session = new (process.getBuiltinModule("node:inspector/promises").Session)();
  session.connect();
  await session.post("HeapProfiler.collectGarbage");
  session.disconnect();
}
