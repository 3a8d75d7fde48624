// The model of docs/scaling.md. A node's busiest thread has a fixed load, one for each person
// online anywhere, and one for each online on this node. More nodes divide only the last.
import { NODES } from "../servers.ts";
import { sum } from "../stats.ts";
import type { Point } from "./points.ts";

/** A thread that is busier than this makes people wait. */
export const FULL_PERCENT = 60;

export type Loads = Pick<Point, "people" | "threadPercent" | "emptyThreadPercent">;

/** In per cent of a core. */
export interface Model {
  readonly fixed: number;
  readonly perPerson: number;
  readonly perSession: number;
}

/** From points that were measured on three nodes, at two sizes or more. */
export function modelOf(points: readonly Loads[]): Model {
  const busy = lineThrough(points.map(({ people, threadPercent }) => [people, threadPercent]));
  const empty = lineThrough(points.map((point) => [point.people, point.emptyThreadPercent]));
  const perPerson = Math.max(0, empty.slope);
  return { fixed: busy.atZero, perPerson, perSession: (busy.slope - perPerson) * NODES };
}

export function threadPercent(model: Model, people: number, nodes: number): number {
  return model.fixed + people * (model.perPerson + model.perSession / nodes);
}

/** The people online at which the busiest thread is full. */
export function capacity(model: Model, nodes: number): number {
  return (FULL_PERCENT - model.fixed) / (model.perPerson + model.perSession / nodes);
}

/** Least squares of the relative error, so that a small size counts as much as a large one. */
function lineThrough(points: readonly [number, number][]): { atZero: number; slope: number } {
  const mean = (of: (x: number, y: number) => number): number =>
    sum(points.map(([x, y]) => of(x, y) / y ** 2)) / sum(points.map(([, y]) => 1 / y ** 2));
  const [meanX, meanY] = [mean((x) => x), mean((_, y) => y)];
  const slope = mean((x, y) => (x - meanX) * (y - meanY)) / mean((x) => (x - meanX) ** 2);
  return { atZero: meanY - slope * meanX, slope };
}
