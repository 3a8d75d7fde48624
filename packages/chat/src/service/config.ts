// What a chat server is configured with, beyond the cluster's settings.
import { CLUSTER_TUNING, type ClusterConfig } from "@parley/cluster/config";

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

export interface NodeConfig extends Omit<ClusterConfig, "stateVersion" | "recordFields"> {
  readonly tuning: NodeTuning;
  /** `STATE_VERSION` by default. */
  readonly stateVersion?: number;
  /** Other machines can reach this server, so Status and StateHash need a login (P10). */
  readonly statusRequiresLogin: boolean;
  /** Registering takes an invite until the owner decides otherwise (P10). */
  readonly inviteOnlyByDefault?: boolean;
  /** SHA-256 of the token that the first account needs (P10). Only the founder's counts. */
  readonly setupTokenHash?: Uint8Array | undefined;
  /** SHA-256 of the token that identifies an operator on the node's own machine. */
  readonly operatorTokenHash?: Uint8Array | undefined;
}
