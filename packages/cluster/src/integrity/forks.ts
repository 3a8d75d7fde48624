// Two servers whose histories have forked must not talk at all. The one that returns may have the
// higher term, and Raft would then let it depose a cluster that has long gone on without it.
import type { LogReach } from "@parley/protocol";
import type { Logger, MonotonicClock } from "../ports.ts";
import { forkOf, type History } from "./history.ts";

/** A hello is small. A fork further back shows in the leader's history. */
export const HELLO_SPANS_MAX = 64;
/** Refused peers dial again sooner than this. */
const REMEMBERED_MS = 15_000;

export type Log = Pick<LogReach, "term" | "commit" | "isLed"> & { readonly spans: History };

/** Where the logs differ in a way that Raft rules out, if they do. */
export function forkBetween(one: Log, other: Log): number | undefined {
  return contradiction(one, other) ?? contradiction(other, one);
}

/** What `one` has committed is in every committed log, and in that of every later leader. */
function contradiction(one: Log, other: Log): number | undefined {
  const later = other.spans.filter(({ term }) => term > one.term);
  const binding = [...committedOf(other).filter(({ term }) => term <= one.term), ...later];
  return forkOf(committedOf(one), binding);
}

function committedOf({ spans, commit }: Log): History {
  const begun = spans.filter(({ first }) => first <= commit);
  return begun.map((span) => ({ ...span, last: Math.min(span.last, commit) }));
}

interface Needs {
  readonly clock: MonotonicClock;
  readonly logger: Logger;
}

/** Forks in which neither side is the working cluster yet. The side that gets a majority stays. */
export class Standoffs {
  /** By node id. */
  readonly #seen = new Map<number, { readonly text: string; readonly atMs: number }>();

  add({ clock, logger }: Needs, nodeId: number, firstIndex: number): void {
    const text = `its history differs from that of n${nodeId} from entry ${firstIndex} on. Start the other servers: the side without a majority will stop`;
    if (!this.#seen.has(nodeId)) logger.error({ event: "forked", peer: nodeId, firstIndex }, text);
    this.#seen.set(nodeId, { text, atMs: clock.monotonicMs() });
  }

  problem({ clock }: Needs): string | undefined {
    for (const [nodeId, { atMs }] of this.#seen) {
      if (clock.monotonicMs() - atMs > REMEMBERED_MS) this.#seen.delete(nodeId);
    }
    return [...this.#seen.values()][0]?.text;
  }
}
