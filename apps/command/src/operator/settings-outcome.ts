// Follows the restarts after `parley cluster apply-settings`, to say how they have ended.
import { setTimeout as delay } from "node:timers/promises";
import type { Member, StatusResponse } from "@parley/protocol";
import { type Asked, bestStatus } from "./status.ts";

const LOOK_MS = 250;
const ASK_MS_MAX = 5_000;
/** An obstacle may still pass in this time, as when a server is just starting. */
const BLOCKED_MS_MAX = 10_000;

export interface Outcome {
  readonly kind: "done" | "running" | "blocked" | "failed";
  /** About each server that is not known to run with the settings. */
  readonly lines: readonly string[];
}

export function outcomeOf(
  { members, hasQuorum }: Pick<StatusResponse, "members" | "hasQuorum">,
  revision: number,
): Outcome {
  const isDone = ({ ready, rollout }: Member) =>
    ready && rollout?.settings?.runningRevision === revision;
  if (members.some(({ rollout }) => (rollout?.settings?.storedRevision ?? 0) > revision))
    return { kind: "failed", lines: ["The settings have been stored again meanwhile."] };
  const open = members.filter((member) => !isDone(member));
  const lines = open.map(lineAbout);
  const reports = members.flatMap(({ healthy, rollout }) => (healthy && rollout) || []);
  const isAwaited = open.some(({ healthy, rollout }) => healthy && rollout?.settings);
  // While a server is away for its restart, the others' consent shows that.
  const isRestarting = open.length > 0 && reports.some(({ granted }) => granted !== 0);
  if (hasQuorum && !isAwaited && !isRestarting) return { kind: "done", lines };
  const blocked = reports.filter(({ needsOperator }) => needsOperator);
  if (blocked.some(({ settings }) => settings?.failedRevision === revision))
    return { kind: "failed", lines };
  // A server that has the settings may be blocked for a new package, which holds up nobody here.
  const isBlocked = blocked.some(
    ({ installedVersion, settings }) => !installedVersion || settings?.runningRevision !== revision,
  );
  return { kind: isBlocked ? "blocked" : "running", lines };
}

function lineAbout({ id, healthy, rollout }: Member): string {
  if (!healthy) return `n${id} can't be reached. It takes the settings when it is back.`;
  if (rollout?.settings === undefined)
    return `n${id} does not report its settings. \`parley status\` shows whether they differ.`;
  return `n${id}: ${rollout.problem || "it is not ready yet"}.`;
}

/** Resolves with the last outcome, at the latest after `waitMs`. */
export async function followSettings(
  from: Asked,
  revision: number,
  waitMs: number,
): Promise<Outcome> {
  const startedMs = performance.now();
  let unblockedAtMs = startedMs;
  for (; ; await delay(LOOK_MS)) {
    // The asked server restarts too.
    const outcome = await bestStatus(from, ASK_MS_MAX).then(
      (status) => outcomeOf(status, revision),
      (): Outcome => ({ kind: "running", lines: ["No server answers."] }),
    );
    const nowMs = performance.now();
    if (outcome.kind !== "blocked") unblockedAtMs = nowMs;
    const isOver = nowMs - unblockedAtMs > BLOCKED_MS_MAX || nowMs - startedMs > waitMs;
    if (isOver || outcome.kind === "done" || outcome.kind === "failed") return outcome;
  }
}
