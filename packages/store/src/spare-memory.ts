/** When a thread gives back the memory that a burst of work has left. */

const PERIOD_MS = 15_000;
/**
 * With more processor time in a period, the process is busy and its threads keep what they have.
 * A thread can't tell by itself: on a full machine, even the main loop gets only a few percent.
 */
const QUIET_MS_MAX = 0.08 * PERIOD_MS;
/** Less work leaves too little behind to be worth a collection. */
const BURST_MS_MIN = 100;
/** A larger heap would stop its thread for too long. V8 shrinks it later, in small steps. */
const HEAP_BYTES_MAX = 64 * 1024 * 1024;

/** Processor time. */
interface Usage {
  readonly threadMs: number;
  readonly processMs: number;
}

/**
 * Takes the last period's usage, and the thread's time in its busiest one since the last release.
 * A steady load never ends a burst, so it pays for no extra collections.
 */
export function hasBurstEnded({ threadMs, processMs }: Usage, peakMs: number): boolean {
  return processMs <= QUIET_MS_MAX && peakMs >= 2 * threadMs + BURST_MS_MIN;
}

export interface SpareMemoryHooks {
  /** Drops the thread's caches. */
  readonly afterBurst?: () => void;
  readonly afterPeriod?: () => void;
}

/** Collects the calling thread's garbage after each burst, for as long as the thread lives. */
export function releaseSpareMemory({ afterBurst, afterPeriod }: SpareMemoryHooks = {}): void {
  let measure = watchUsage();
  let peakMs = 0;
  setInterval(async () => {
    const used = measure();
    peakMs = Math.max(peakMs, used.threadMs);
    if (hasBurstEnded(used, peakMs)) {
      peakMs = 0;
      afterBurst?.();
      // Where the inspector is refused, V8 collects in its own time.
      await collectGarbage().catch(() => {});
    }
    afterPeriod?.();
    measure = watchUsage();
  }, PERIOD_MS).unref();
}

/** The function that it returns tells what has been used since. */
function watchUsage(): () => Usage {
  const threadBefore = process.threadCpuUsage();
  const processBefore = process.cpuUsage();
  return () => ({
    threadMs: totalMs(process.threadCpuUsage(threadBefore)),
    processMs: totalMs(process.cpuUsage(processBefore)),
  });
}

function totalMs({ user, system }: NodeJS.CpuUsage): number {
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
