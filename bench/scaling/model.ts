// The model of docs/scaling.md. People talk in rooms of very different sizes. Each message is
// charged, at the measured costs, to every thread that it passes.
import { seededRandom } from "../../tests/harness/seeded-random.ts";
import type { Costs } from "./costs.ts";

/** The share of a core that a thread is planned to use. The rest is for bursts and failures. */
export const LOAD_MAX = 0.6;
export const SENDS_PER_PERSON_SECOND = 1 / 120;
const PEOPLE_PER_ROOM = 5;
const [LISTENERS_MIN, LISTENERS_MAX] = [3, 1_000];
/** The liveliest room has so many times the messages of the calmest. */
const LIVELINESS_MAX = 1_000;
const VOTERS = 3;
/** The messages that one simulation draws. */
const MESSAGES = 20_000;
const MACHINES_MAX = 100_000;

export type Layout =
  /** One group. Every node applies every message and serves its share of the people. */
  { readonly kind: "one"; readonly replicas: number } | Spread;

/** Each room is in one group. Gateways hold the sessions and get only their people's rooms. */
export interface Spread {
  readonly kind: "spread";
  readonly groups: number;
  readonly gateways: number;
}

/** The shares of a core that the busiest threads use. */
export interface Load {
  readonly nodes: number;
  readonly gateways: number;
}

interface Room {
  /** Stands for the hash of its id, from 0 to 1. */
  readonly hash: number;
  readonly listeners: number;
  readonly messages: number;
}

/** The same arguments give the same result. */
export function simulate(costs: Costs, people: number, layout: Layout, seed = 1): Load {
  const random = uniform(seed);
  const isOne = layout.kind === "one";
  const groups = isOne ? 1 : layout.groups;
  const size = isOne ? VOTERS + layout.replicas : VOTERS;
  const loops = new Threads(groups * size);
  const chats = new Threads(groups);
  const fronts = isOne ? loops : new Threads(layout.gateways);
  const anyFront = (): number => Math.floor(random() * fronts.count);
  // An upper bound: as if the leader did nothing but feed its two followers.
  const feedUs = costs.leaderUs / (VOTERS - 1);

  for (const { hash, listeners, messages } of drawRooms(people, uniform(seed + 1))) {
    const group = Math.floor(hash * groups);
    const leader = group * size;
    loops.charge(leader, messages * feedUs * (size - 1));
    for (let at = 1; at < size; at += 1) loops.charge(leader + at, messages * costs.followerUs);
    chats.charge(group, messages * costs.applyUs);
    const seats = Array.from({ length: listeners }, anyFront);
    // Whoever listens in a room also sends a share of its messages.
    for (const front of seats)
      fronts.charge(front, messages * (costs.deliveryUs + costs.requestUs / listeners));
    if (isOne) continue;
    for (const gateway of new Set(seats)) {
      loops.charge(leader + (gateway % size), messages * feedUs);
      fronts.charge(gateway, messages * costs.followerUs);
    }
  }

  const seconds = MESSAGES / (people * SENDS_PER_PERSON_SECOND);
  const pingsUs = (people / fronts.count) * costs.sessionUs * seconds;
  for (let at = 0; at < fronts.count; at += 1) fronts.charge(at, pingsUs);
  return {
    nodes: Math.max(loops.busiest(seconds), chats.busiest(seconds)),
    gateways: isOne ? 0 : fronts.busiest(seconds),
  };
}

/** How many people one group carries within `LOAD_MAX`. */
export function capacity(costs: Costs, replicas: number): number {
  let [low, high] = [100, 10_000_000];
  while (high / low > 1.01) {
    const people = Math.sqrt(low * high);
    if (simulate(costs, people, { kind: "one", replicas }).nodes <= LOAD_MAX) low = people;
    else high = people;
  }
  return low;
}

/** Adds groups and gateways until so many people are carried within `LOAD_MAX`. */
export function plan(costs: Costs, people: number): Spread {
  // Each step goes only part of the way, so that the last does not overshoot by much.
  const grown = (count: number, load: number): number =>
    load <= LOAD_MAX ? count : Math.ceil(count * Math.sqrt(load / LOAD_MAX));
  let layout: Spread = { kind: "spread", groups: 1, gateways: 2 };
  while (machinesOf(layout) < MACHINES_MAX) {
    const { nodes, gateways } = simulate(costs, people, layout);
    if (Math.max(nodes, gateways) <= LOAD_MAX) return layout;
    layout = {
      kind: "spread",
      groups: grown(layout.groups, nodes),
      gateways: grown(layout.gateways, gateways),
    };
  }
  throw new Error(`no layout carries ${people} people: one room alone is too much for a thread`);
}

export function machinesOf(layout: Layout): number {
  return layout.kind === "one"
    ? VOTERS + layout.replicas
    : VOTERS * layout.groups + layout.gateways;
}

/** The rooms in which something is said. Sizes and liveliness follow Zipf's law. */
function drawRooms(people: number, random: () => number): Room[] {
  const zipf = (min: number, max: number): number => Math.min(max, min / (1 - random()));
  const weights = Array.from({ length: Math.ceil(people / PEOPLE_PER_ROOM) }, () =>
    zipf(1, LIVELINESS_MAX),
  );
  const perWeight = MESSAGES / weights.reduce((all, weight) => all + weight, 0);
  return weights
    .map((weight) => Math.floor(weight * perWeight + random()))
    .filter((messages) => messages > 0)
    .map((messages) => ({
      hash: random(),
      listeners: Math.round(zipf(LISTENERS_MIN, Math.min(people, LISTENERS_MAX))),
      messages,
    }));
}

/** From 0 to below 1. */
function uniform(seed: number): () => number {
  const below = seededRandom(seed);
  return () => below(2 ** 32) / 2 ** 32;
}

/** Threads of one kind, and the time that each has spent. */
class Threads {
  readonly count: number;
  readonly #spentUs: Float64Array;

  constructor(count: number) {
    this.count = count;
    this.#spentUs = new Float64Array(count);
  }

  charge(at: number, us: number): void {
    this.#spentUs[at] = (this.#spentUs[at] ?? 0) + us;
  }

  busiest(seconds: number): number {
    return Math.max(...this.#spentUs) / 1e6 / seconds;
  }
}
