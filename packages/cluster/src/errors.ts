import { ParleyError } from "@parley/protocol";

/** The node must not run. The message says why, and what to do. */
export class StartupError extends Error {
  override readonly name = "StartupError";
}

/** The disk holds less than this node acknowledged (P9). `found` describes the evidence. */
export function wipedDisk(found: string): StartupError {
  return new StartupError(
    `${found}, so this node counts as wiped and can't vote. Restore its latest disk if you can. Otherwise, move the node's files ` +
      "away and restart it: it will rejoin the cluster under the same id.",
  );
}

/** Said by a removed server. With the reason REMOVED, its peers would leave too. */
export function outOfTheCluster(): ParleyError {
  return new ParleyError(
    "NOT_READY",
    "this server was removed from its cluster: empty its data directory before adding it again",
  );
}

export function shuttingDown(): ParleyError {
  return new ParleyError("SHUTTING_DOWN", "this node is stopping", { retryAfterMs: 20 });
}

export function cancelled(): ParleyError {
  return new ParleyError("CANCELLED", "the caller cancelled");
}

export function detailOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
