/** A node that must not run: the message says why and what can be done. */
export class StartupError extends Error {
  override readonly name = "StartupError";
}

/** A disk that has less than this node had acknowledged (P9); `found` says how that shows. */
export function wipedDisk(found: string): StartupError {
  return new StartupError(
    `${found}, so this node counts as wiped and may not vote. If the newest disk can be brought back, bring it back. Else move the node's files ` +
      "away and start it again: with an empty disk it asks its cluster to take it back under the same id.",
  );
}
