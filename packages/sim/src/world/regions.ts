// The distance between servers, and what TCP makes of the packets that are lost on the way.
import type { Prng } from "./prng.ts";

export interface RegionOptions {
  /** Between regions 1 and 2, 1 and 3, and 2 and 3. Server n4 is in region 1 again, and so on. */
  readonly roundTripsMs: readonly [number, number, number];
  /** The share of packets that are lost between two regions. */
  readonly loss: number;
}

const ROUND_TRIP_MS_MAX = 300;
const JITTER_SHARE = 0.1;
/** Linux's timeouts before the first retransmission. Each further one waits twice as long. */
const SYN_TIMEOUT_MS = 1_000;
const DATA_TIMEOUT_MS_MIN = 200;

/** Three equal distances, two near regions and a far one, or any triangle. */
export function drawRegions(random: Prng): RegionOptions {
  const farMs = random.between(30, ROUND_TRIP_MS_MAX);
  const nearMs = random.pick([farMs, 4, random.between(4, farMs)]);
  const thirdMs = nearMs === farMs ? farMs : random.between(farMs - nearMs, farMs);
  const [first = 0, second = 0, third = 0] = random.shuffled([farMs, nearMs, thirdMs]);
  return { roundTripsMs: [first, second, third], loss: random.pick([0, 0.01, 0.03]) };
}

/** Between two machines, by their names. Clients are near every server. */
export function roundTripMs({ roundTripsMs }: RegionOptions, from: string, to: string): number {
  const one = regionOf(from);
  const other = regionOf(to);
  if (one === undefined || other === undefined || one === other) return 0;
  return roundTripsMs[one + other - 1] ?? 0;
}

function regionOf(machine: string): number | undefined {
  return /^n\d+$/.test(machine) ? (Number(machine.slice(1)) - 1) % 3 : undefined;
}

export type PacketKind = "syn" | "data";

/** How long a packet takes one way, with its retransmissions. */
export function travelUs(tripMs: number, loss: number, kind: PacketKind, random: Prng): number {
  if (tripMs === 0) return 0;
  let travelMs = (tripMs / 2) * (1 + JITTER_SHARE * (2 * random.unit() - 1));
  let timeoutMs = kind === "syn" ? SYN_TIMEOUT_MS : DATA_TIMEOUT_MS_MIN + tripMs;
  for (; random.chance(loss); timeoutMs *= 2) travelMs += timeoutMs;
  return travelMs * 1_000;
}
