// On whose behalf a command or a read runs.

/** Who asks, by the bearer token. `sessionId` 0 = through no session. */
export interface Actor {
  readonly accountId: number;
  readonly sessionId: number;
}

export const NOBODY: Actor = { accountId: 0, sessionId: 0 };
