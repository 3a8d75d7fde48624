// The memory of processes, as Linux accounts for it.
import { readdirSync, readFileSync } from "node:fs";
import { attempt } from "@parley/platform/errors";
import { sum } from "../stats.ts";

/** Of a process and its descendants. A page that several processes share counts in proportion. */
export function pssMib(pid: number): number {
  const children = readdirSync("/proc").filter((name) => parentOf(name) === pid);
  return field(pid, "smaps_rollup", "Pss") / 1024 + sum(children.map(Number).map(pssMib));
}

/** The most that was ever resident, shared pages included. Throws if the process has ended. */
export function peakMib(pid: number): number {
  return field(pid, "status", "VmHWM") / 1024;
}

export function threadCount(pid: number): number {
  return field(pid, "status", "Threads");
}

function parentOf(name: string): number | undefined {
  return attempt(() => field(Number(name), "status", "PPid"));
}

function field(pid: number, file: string, name: string): number {
  const text = readFileSync(`/proc/${pid}/${file}`, "utf8");
  const value = new RegExp(`^${name}:\\s+(\\d+)`, "m").exec(text)?.[1];
  if (value === undefined) throw new Error(`process ${pid} has ended`);
  return Number(value);
}
