// Where backups are kept, and how they are named. The names are the only catalogue.
import type { BackupHead } from "@parley/protocol";

/** A folder or a bucket. Its errors say what to do. */
export interface Destination {
  /** The path or URL, as `parley restore` takes it. */
  locate(name: string): string;
  list(prefix: string): Promise<readonly string[]>;
  /** The name appears only once all of `content` is durable. */
  write(name: string, content: AsyncIterable<Uint8Array>, aboutBytes: number): Promise<void>;
  remove(name: string): Promise<void>;
  /** Removes what killed writers left behind. */
  removeDrafts(prefix: string): Promise<void>;
}

export interface StoredBackup extends Pick<BackupHead, "clusterId" | "madeAtMs" | "revision"> {
  readonly name: string;
}

const NAME = /^parley-([\w-]+)-(\d{4}-\d\d-\d\dT\d\d)(\d\d)(\d\d)Z-r(\d{1,15})\.backup(?:\.age)?$/;

/** Without a cluster, the prefix of all backups. */
export function prefixOf(clusterId?: string): string {
  return clusterId === undefined ? "parley-" : `parley-${clusterId}-`;
}

export function nameOf(backup: Omit<StoredBackup, "name">, isEncrypted: boolean): string {
  const time = new Date(backup.madeAtMs).toISOString().replace(/:|\.\d+/g, "");
  return `${prefixOf(backup.clusterId)}${time}-r${backup.revision}.backup${isEncrypted ? ".age" : ""}`;
}

/** Newest first. The revision decides, because a clock may have been wrong. */
export async function backupsIn(place: Destination, cluster?: string): Promise<StoredBackup[]> {
  const backups = (await place.list(prefixOf(cluster))).flatMap((name) => {
    const [, clusterId, hour, minute, second, revision] = NAME.exec(name) ?? [];
    const madeAtMs = Date.parse(`${hour}:${minute}:${second}Z`);
    if (clusterId === undefined || Number.isNaN(madeAtMs)) return [];
    return { name, clusterId, madeAtMs, revision: Number(revision) };
  });
  return backups
    .filter(({ clusterId }) => cluster === undefined || clusterId === cluster)
    .sort((a, b) => b.revision - a.revision || b.madeAtMs - a.madeAtMs);
}
