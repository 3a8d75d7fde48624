// Any node may store a streamed answer. Of those that build on the same version, only one may.
import type { Report } from "../../observer.ts";

export const ONE_STORE = "apps: one update for a version";

export function checkStores(report: Report, revisions: readonly number[]): void {
  if (revisions.length <= 1) return;
  report({ property: ONE_STORE, detail: `the revisions ${revisions} replace the same version` });
}
