// The limits and lifetimes that a chat server can be tuned with, beyond those of the cluster.
import { CLUSTER_TUNING } from "@parley/cluster/config";

const DAY_MS = 24 * 60 * 60 * 1000;

export const DEFAULT_TUNING = {
  ...CLUSTER_TUNING,
  /** More writes than this may not wait on one node (P11). */
  pendingWritesMax: 16_384,
  /** For one account. */
  sendsPerSecond: 5_000,
  sendsBurst: 10_000,
  /** Failed logins of one account or address before a pause. */
  loginFailuresMax: 10,
  loginPauseMs: 30_000,
  sessionsMax: 20_000,
  /** With so many sessions a node takes no further standby. They must never keep people out. */
  standbySessionsBelow: 10_000,
  /** So many sessions may all move to other nodes at once, */
  sessionsMovingAtOnce: 100,
  /** and each further one is given at least so long. Most of its cost is the TLS handshake. */
  takeoverMsPerSession: 5,
  /** A node whose crowd has waited so long for frames is overloaded. */
  framesLateMs: 250,
  /** A fixed lifetime of sign-ins. 0 = use prolongs them, as the next three say. */
  tokenTtlMs: 0,
  /** A sign-in ends when it was not used for so long, */
  signInIdleMs: 30 * DAY_MS,
  /** and after so long in any case. */
  signInMsMax: 365 * DAY_MS,
  /** Its use is written to the log at most this often. */
  signInRenewalMs: DAY_MS,
};

export type NodeTuning = Readonly<typeof DEFAULT_TUNING>;
