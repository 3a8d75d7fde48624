/** Whether a `db_path` can be used, with errors that an operator understands. */
import { accessSync, constants, statfsSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { StorageError } from "./errors.ts";
import { makeFolder, suffixesOf } from "./files.ts";

const USABLE = constants.R_OK | constants.W_OK;

/** Makes the folder. Throws a StorageError that names what is in the way. */
export function preparePlace(dbPath: string): void {
  const folder = dirname(dbPath);
  try {
    makeFolder(folder);
    accessSync(folder, USABLE | constants.X_OK);
    const found = statSync(dbPath, { throwIfNoEntry: false });
    if (found?.isDirectory()) {
      const file = join(dbPath, "parley.db");
      throw unusable(dbPath, `it is a folder, but db_path must be a file, such as ${file}`);
    }
    if (found !== undefined) accessSync(dbPath, USABLE);
  } catch (cause) {
    const why = reasonOf(cause);
    if (why !== undefined) throw unusable(dbPath, why);
    throw StorageError.from(cause, dbPath, "preparing its folder");
  }
}

/** Like {@link preparePlace}, but also refuses a place that has a node's files. */
export function mustBeEmpty(dbPath: string): void {
  preparePlace(dbPath);
  const [suffix] = suffixesOf(dbPath);
  if (suffix === undefined) return;
  const what =
    `a node's data already exists (${basename(dbPath)}${suffix}). A new cluster needs ` +
    "empty folders: move the data away, or choose another db_path.";
  throw StorageError.at("invalid", dbPath, what);
}

export function unusable(dbPath: string, why: string): StorageError {
  return new StorageError("io", dbPath, `${dbPath} can't be used: ${why}.`);
}

/** Undefined: the system's own words have to do. */
function reasonOf(cause: unknown): string | undefined {
  if (!(cause instanceof Error) || !("code" in cause) || !("path" in cause)) return undefined;
  switch (cause.code) {
    case "EACCES":
    case "EPERM":
      return `the current user (${process.geteuid?.()}) can't read and write ${cause.path}; run as its owner, or chown it`;
    case "EROFS":
      return `${cause.path} is on a read-only file system`;
    case "ENOTDIR":
    case "EEXIST":
      return "part of its path is a file, not a folder";
    default:
      return undefined;
  }
}

/** By `statfs` type. SQLite's WAL needs shared memory, which these can't give. */
const NETWORK_FILE_SYSTEMS: ReadonlyMap<number, string> = new Map([
  [0x6969, "NFS"],
  [0x517b, "SMB"],
  [0xfe534d42, "SMB"],
  [0xff534d42, "CIFS"],
  [0x01021997, "9p"],
  [0x5346414f, "AFS"],
  [0x00c36400, "Ceph"],
  [0x0bd00bd0, "Lustre"],
]);

/** The network file system that a node's files are on; undefined = none that is known. */
export function networkFileSystemOf(
  dbPath: string,
  statfs: (path: string) => { readonly type: number } = statfsSync,
): string | undefined {
  return NETWORK_FILE_SYSTEMS.get(statfs(dirname(dbPath)).type >>> 0);
}
