// New shared settings take a restart. A server that can't start with them goes back to the previous
// ones and says so, and then no second server tries them.
import { hash } from "node:crypto";
import { CACHED_RECORDS, RecordKey } from "@parley/chat/cluster";
import type { Replica } from "@parley/chat/service";
import type { Logger } from "@parley/cluster";
import { type ServerFolder, witnessSettings } from "@parley/config/managed";
import { reasonOf } from "@parley/platform/errors";
import type { Member, SettingsProgress, SharedSettings, StatusResponse } from "@parley/protocol";
import type { PendingRestart, RestartSource } from "../rollout/rollout.ts";
import {
  type ClusterStatus,
  hasData,
  leaderObstacle,
  namesOf,
  type Obstacle,
  reachablePeers,
  votes,
} from "../rollout/turns.ts";

/** The name under which nodes compare the fingerprints of what they run with. */
export const SHARED_SETTINGS = "shared settings";

/** The YAML names each file by its content. */
export function fingerprintOf({ yaml }: SharedSettings): string {
  return hash("sha256", yaml).slice(0, 8);
}

/** The revision that stored the shared settings. */
export function settingsRevision({ accessCache }: Pick<Replica, "accessCache">): number {
  return CACHED_RECORDS.in(accessCache).get(RecordKey.settings)?.revision ?? 0;
}

interface Stored {
  readonly revision: number;
  readonly settings: SharedSettings;
}

interface Parts {
  readonly folder: ServerFolder;
  readonly isWitness: boolean;
  readonly logger: Logger;
  storedSettings(): SharedSettings | undefined;
}

export class SettingsRollout implements RestartSource {
  readonly report: { readonly settings: SettingsProgress } = {
    settings: { storedRevision: 0, runningRevision: 0, failedRevision: 0, witnessYaml: "" },
  };
  readonly #parts: Parts;
  #running: SharedSettings;
  /** From when new settings are written until the server has started with them. */
  #isTrying = false;
  #failure = "";

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#running = parts.folder.settings;
  }

  /** After each start that has succeeded. */
  onServing(): void {
    const { folder } = this.#parts;
    this.#isTrying = false;
    this.#running = folder.settings;
    folder.dropUnusedFiles();
  }

  /** After a failed start. True if new settings were to blame, and the previous ones are back. */
  goBack(cause: unknown): boolean {
    if (!this.#isTrying) return false;
    this.#isTrying = false;
    this.#failure = reasonOf(cause).replace(/\.$/, "");
    this.report.settings.failedRevision = this.report.settings.storedRevision;
    this.#parts.logger.error(
      { event: "settings" },
      `keeping the previous shared settings, since the new ones don't work here: ${this.#failure}`,
    );
    this.#parts.folder.writeSettings(this.#running);
    return true;
  }

  pendingRestart(status: StatusResponse, replica: Replica): PendingRestart | undefined {
    // A node that is catching up may pass through older settings.
    if (!status.members.some(({ id, ready }) => id === status.nodeId && ready)) return undefined;
    const stored = this.#parts.isWitness ? reportedToWitness(status) : this.#storedIn(replica);
    const progress = this.report.settings;
    if (stored === undefined || stored.revision < progress.storedRevision) return undefined;
    const { revision, settings } = stored;
    if (revision > progress.storedRevision) progress.witnessYaml = witnessSettings(settings).yaml;
    progress.storedRevision = revision;
    if (settings.yaml === this.#running.yaml) {
      progress.runningRevision = revision;
      return undefined;
    }
    const reason = `the new ones failed: ${this.#failure}. Mend that, and apply them again`;
    const hasFailed = progress.failedRevision === revision;
    return {
      purpose: "the new shared settings",
      obstacle: hasFailed ? { reason, needsOperator: true } : settingsObstacle(status, stored),
      apply: () => {
        this.#isTrying = true;
        this.#parts.folder.replaceSettings(settings);
      },
    };
  }

  #storedIn(replica: Replica): Stored | undefined {
    const settings = this.#parts.storedSettings();
    return settings && { revision: settingsRevision(replica), settings };
  }
}

/** A witness can't read the replicated settings, so the data nodes report its part of them. */
function reportedToWitness(status: ClusterStatus): Stored | undefined {
  const [newest] = reachablePeers(status)
    .filter(hasData)
    .flatMap(({ rollout }) => rollout?.settings ?? [])
    .sort((x, y) => y.storedRevision - x.storedRevision);
  if (!newest?.storedRevision) return undefined;
  return { revision: newest.storedRevision, settings: { yaml: newest.witnessYaml, files: [] } };
}

export function settingsObstacle(
  status: ClusterStatus,
  { revision, settings }: Stored,
): Obstacle | undefined {
  const failed = status.members.filter((one) => one.rollout?.settings?.failedRevision === revision);
  if (failed.length > 0)
    return { reason: `they failed on ${namesOf(failed)}`, needsOperator: true };
  const older = reachablePeers(status).filter((one) => one.rollout === undefined && hasData(one));
  if (older.length > 0) return obstacleAmongOlder(status, older, fingerprintOf(settings));
  return leaderObstacle(
    status,
    ({ rollout }) => (rollout?.settings?.runningRevision ?? revision) < revision,
  );
}

/** A data node of 0.4.0 asks nobody. It restarts once the data nodes with lower ids have. */
function obstacleAmongOlder(
  { members, nodeId }: ClusterStatus,
  older: readonly Member[],
  fingerprint: string,
): Obstacle | undefined {
  if (!members.some((one) => one.id === nodeId && hasData(one)))
    return { reason: `${namesOf(older)} must be upgraded first`, needsOperator: true };
  const isDone = ({ differingSettings }: Member) =>
    differingSettings.some(({ name, value }) => name === SHARED_SETTINGS && value === fingerprint);
  const earlier = older.filter((one) => one.id < nodeId && !isDone(one));
  if (earlier.length === 0) return undefined;
  return { reason: `it goes after ${namesOf(earlier)}`, needsOperator: false };
}

export function pauseWarning({ members }: Pick<StatusResponse, "members">): string[] {
  const voters = members.filter(votes);
  return voters.length > 2 && voters.filter(hasData).length > 1
    ? []
    : ["No voter can be spared, so the chat pauses while one restarts."];
}
