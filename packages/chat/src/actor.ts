// On whose behalf a command or a read runs.

/** Who asks, by the bearer token. */
export interface Actor {
  readonly accountId: number;
  /** The id of the sign-in, under the name that logs and tables give it; 0 = none. */
  readonly sessionId: number;
}

export const NOBODY: Actor = { accountId: 0, sessionId: 0 };
