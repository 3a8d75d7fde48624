// The two kinds of load. In a closed loop each writer waits for its answer. In an open loop writes
// come by the clock, whatever became of the earlier ones.
import { setTimeout as sleep } from "node:timers/promises";
import { type Usage, watchCpu } from "./cpu.ts";
import type { Writers } from "./peers/contestant.ts";
import { percentile } from "./stats.ts";
import { textOfBytes } from "./texts.ts";

/** Made beforehand, so that making them is not measured. */
export const TEXTS: readonly string[] = Array.from({ length: 10_007 }, () => textOfBytes(200));
/** An open loop that is behind still reads its answers after so many writes. */
const BURST_MAX = 5_000;

export interface Latency {
  readonly p50Ms: number;
  readonly p99Ms: number;
}

export interface ClosedLoop {
  readonly count: number;
  readonly warmUpMs: number;
  readonly windowMs: number;
  /** The processes whose CPU time is measured. */
  readonly pids?: readonly number[];
}

export interface Throughput extends Latency {
  readonly perSecond: number;
  readonly errors: number;
  /** One for each of `pids`. */
  readonly cpu: readonly Usage[];
}

/** Runs `count` writers, and measures the window that follows the warm-up. */
export async function closedLoop(
  writers: Writers,
  { count, warmUpMs, windowMs, pids = [] }: ClosedLoop,
): Promise<Throughput> {
  const latenciesMs: number[] = [];
  let errors = 0;
  let isRunning = true;
  const loops = Array.from({ length: count }, async (_, writer) => {
    for (let turn = writer; isRunning; turn += count) {
      const sentMs = performance.now();
      try {
        await writers.write(writer, inTurn(TEXTS, turn));
        latenciesMs.push(performance.now() - sentMs);
      } catch {
        errors += 1;
        // A client that refuses at once would starve the timers.
        await sleep(1);
      }
    }
  });
  try {
    await sleep(warmUpMs);
    const usage = watchCpu(pids);
    latenciesMs.length = 0;
    const beganMs = performance.now();
    await sleep(windowMs);
    const perSecond = perSecondSince(beganMs, latenciesMs.length);
    return { perSecond, errors, cpu: usage(), ...latencyOf(latenciesMs) };
  } finally {
    isRunning = false;
    await Promise.all(loops);
  }
}

/**
 * Calls `write` at the given rate and resolves with the number of calls. Latencies must count from
 * `dueMs`, or a generator that falls behind would hide them.
 */
export async function openLoop(
  perSecond: number,
  windowMs: number,
  write: (turn: number, dueMs: number) => void,
): Promise<number> {
  const beganMs = performance.now();
  let turn = 0;
  for (let elapsedMs = 0; elapsedMs < windowMs; ) {
    await sleep(2);
    elapsedMs = Math.min(windowMs, performance.now() - beganMs);
    const due = Math.min(turn + BURST_MAX, (elapsedMs * perSecond) / 1_000);
    for (; turn < due; turn += 1) write(turn, beganMs + (turn * 1_000) / perSecond);
  }
  return turn;
}

/** Maps `items`, with at most `width` under way. */
export async function inParallel<Item, Result>(
  items: readonly Item[],
  width: number,
  work: (item: Item, at: number) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  const left = items.entries();
  const lanes = Array.from({ length: width }, async () => {
    for (const [at, item] of left) results[at] = await work(item, at);
  });
  await Promise.all(lanes);
  return results;
}

/** Rejects if `work` takes longer, though it goes on. */
export function within<Result>(ms: number, what: string, work: Promise<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`${what} took over ${ms / 1_000} s`)), ms);
    work.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

export function latencyOf(latenciesMs: readonly number[]): Latency {
  const sorted = latenciesMs.toSorted((a, b) => a - b);
  return { p50Ms: percentile(sorted, 0.5), p99Ms: percentile(sorted, 0.99) };
}

export function perSecondSince(beganMs: number, count: number): number {
  return (count * 1_000) / (performance.now() - beganMs);
}

/** Round robin: the item whose turn it is. */
export function inTurn<Item>(items: readonly Item[], turn: number): Item {
  const item = items[turn % items.length];
  if (item === undefined) throw new Error(`no item for turn ${turn}`);
  return item;
}
