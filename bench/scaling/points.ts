// What the crowd cost at each size that was measured. It is kept in points.json.
import { readFileSync, writeFileSync } from "node:fs";
import type { Figure } from "../crowd/round.ts";

const FILE = new URL("points.json", import.meta.url);

export const POINT_FIGURES = [
  "serversPercent",
  "threadPercent",
  "emptyThreadPercent",
  "serversMiB",
  "p50Ms",
  "p99Ms",
  "failoverS",
  "failoverErrors",
] as const satisfies readonly Figure[];

export type Point = Readonly<Record<"people" | (typeof POINT_FIGURES)[number], number>>;

export function loadPoints(): Point[] {
  return JSON.parse(readFileSync(FILE, "utf8"));
}

export function savePoints(points: readonly Point[]): void {
  writeFileSync(FILE, `${JSON.stringify(points, undefined, 2)}\n`);
}
