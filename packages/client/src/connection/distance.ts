// How far away the client's node and the other nodes are, and what that means for its timers.
import type { Welcome } from "@parley/protocol";
import { TIMING } from "../timing.ts";
import type { Link } from "./link.ts";

/** Queues and busy processes only add time, so the quickest of so many pings is the round trip. */
export const SAMPLES = 3;

/** From the welcoming node to the farthest member that it hears. 0 if all are in one place. */
export function spreadMs(welcome: Welcome | undefined): number {
  const members = welcome?.cluster?.members ?? [];
  return Math.max(0, ...members.map(({ heard, roundTripMs = 0 }) => (heard ? roundTripMs : 0)));
}

/** Whether the link's round trip could be long enough to matter, and is not known yet. */
export function needsSample({ pings, quickestMs, welcome }: Link): boolean {
  const mattersMs = spreadMs(welcome) > 0 ? TIMING.nearerByMsMin : TIMING.probeMs / 3;
  return pings < SAMPLES && quickestMs >= mattersMs;
}

/** As of the last primary link. */
export class Distance {
  #ownMs = 0;
  #spreadMs = 0;

  learn(link: Link): void {
    this.#ownMs = link.roundTripMs;
    this.#spreadMs = spreadMs(link.welcome);
  }

  /** Lengthens a time of `TIMING`. A write goes to the node, the leader and a majority. */
  stretch(ms: number): number {
    const factor = (this.#ownMs + 2 * this.#spreadMs) / TIMING.unstretchedWriteMs;
    return ms * Math.min(Math.max(1, factor), TIMING.stretchMax);
  }

  /** Enough for a ping that has to be retransmitted once. */
  get probeMs(): number {
    return Math.min(Math.max(TIMING.probeMs, 3 * this.#ownMs), TIMING.probeMsMax);
  }
}
