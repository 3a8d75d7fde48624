// Holds what happened in a trial against what the manual promises.
import type { Expectation } from "./manual.ts";
import type { Incident } from "./rig/ledger.ts";
import type { Outcome } from "./trial.ts";

/** From the worst to the best. A state gets the worst verdict of its trials. */
export const FAILURES = [
  "a leader lacks an acknowledged entry",
  "servers disagree",
  "a server stops",
  "servers talk without a pause",
  "waits without an excuse",
  "a server stays behind",
  "names no entry",
  "names the wrong entry",
] as const;
export const VERDICTS = [...FAILURES, "not judged", "waits, and names it", "goes on"] as const;

export type Verdict = (typeof VERDICTS)[number];

const INCIDENT_VERDICTS: Record<Incident["kind"], Verdict> = {
  loss: "a leader lacks an acknowledged entry",
  conflict: "servers disagree",
  "two leaders": "servers disagree",
  crash: "a server stops",
  wiped: "a server stops",
  diverged: "a server stops",
  storm: "servers talk without a pause",
};

export function judge(expected: Expectation, { incident, progress, problems }: Outcome): Verdict {
  if (incident !== undefined) {
    if (asksForBackup(incident, expected)) return "waits, and names it";
    return isExcused(incident, expected) ? "not judged" : INCIDENT_VERDICTS[incident.kind];
  }
  if (progress === "everywhere") return "goes on";
  if (expected.excuse === "a loss left no trace") return "not judged";
  if (progress === "committed") return "a server stays behind";
  if (expected.excuse === undefined) return "waits without an excuse";
  return judgeNaming(expected, problems);
}

function judgeNaming(expected: Expectation, problems: readonly string[]): Verdict {
  const { firstMissing } = expected;
  const { removed, stateless, deposed } = expected.otherWords;
  const namings = [
    /^n(\d+): .*no server has all entries\D*(\d+)/,
    ...removed.map((id) => new RegExp(`^n(\\d+): .*until it hears from n${id}\\b\\D*(\\d+)`)),
  ];
  const named = problems.flatMap((text) =>
    namings.map((one) => one.exec(text)).filter((found) => found !== null),
  );
  const isRight = ([, id, index]: RegExpExecArray): boolean =>
    firstMissing.includes(Number(index)) ||
    (deposed.includes(Number(id)) && Number(index) > Math.min(...firstMissing));
  if (named.some(isRight)) return "waits, and names it";
  if (named.length > 0) return "names the wrong entry";
  const hasSaidSo = (id: number): boolean =>
    problems.some((text) => text.startsWith(`n${id} `) && text.includes("the state file is lost"));
  return stateless.some(hasSaidSo) ? "waits, and names it" : "names no entry";
}

function asksForBackup({ id, detail }: Incident, { isLone, otherWords }: Expectation): boolean {
  return isLone && otherWords.stateless.includes(id) && detail.includes("backup");
}

/**
 * After a loss without a trace, a peer may expose that disk, or the lost writes may be lost for
 * good, so that a server which has them diverges. Earlier entries are safe, unless only those
 * writes had committed them. Nobody crashes.
 */
function isExcused({ kind, id, index = 0 }: Incident, expected: Expectation): boolean {
  const { tracelessFrom, losable, replaceable } = expected;
  if (kind === "wiped") return tracelessFrom.has(id);
  if (kind === "diverged") return tracelessFrom.size > 0;
  return kind === "loss" && (losable.includes(index) || replaceable.includes(index));
}

export function isFailure(verdict: Verdict): boolean {
  return VERDICTS.indexOf(verdict) < FAILURES.length;
}
