// Finds, downloads, decrypts and verifies the backup that `parley restore` was given.
import { rmSync, statSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { BackupHead } from "@parley/protocol";
import { verifyBackup } from "../cli/backup-file.ts";
import { UsageError } from "../cli/usage-error.ts";
import { codeOf, reasonOf } from "../platform/errors.ts";
import { Bucket, type BucketAccess, isBucket } from "./bucket.ts";
import { backupsIn, type Destination } from "./destination.ts";
import { decrypt, decrypterFor, isEncrypted } from "./encryption.ts";
import { Folder } from "./folder.ts";

export interface Wanted {
  readonly from: string;
  /** The private key's file. */
  readonly identity: string | undefined;
  readonly access: BucketAccess | undefined;
}

interface Found {
  readonly location: string;
  /** Absent for a local file. */
  readonly content?: AsyncIterable<Uint8Array>;
}

/** Lends `use` a plain, verified file. Temporary files go into the folder `scratch`. */
export async function withBackup(
  wanted: Wanted,
  scratch: string,
  use: (path: string, head: BackupHead) => void,
): Promise<{ location: string; revision: number }> {
  const decrypter = wanted.identity === undefined ? undefined : decrypterFor(wanted.identity);
  const { location, content } = await find(wanted);
  const name = location === "-" ? "Standard input" : location;
  const fetched = join(scratch, `.fetched-${process.pid}`);
  const decrypted = join(scratch, `.decrypted-${process.pid}`);
  try {
    let path = content === undefined ? location : await spool(fetched, content);
    if (await isEncrypted(path)) {
      if (decrypter === undefined) {
        throw new UsageError(`${name} is encrypted. Pass its private key with --identity FILE.`);
      }
      path = await spool(decrypted, decrypt(path, name, decrypter));
      rmSync(fetched, { force: true });
    }
    const head = verifyAs(name, path);
    use(path, head);
    return { location, revision: head.revision };
  } catch (cause) {
    if (codeOf(cause) !== "ENOSPC") throw cause;
    throw new Error("The disk is full. Free up twice the backup's size, and restore again.");
  } finally {
    for (const path of [fetched, decrypted]) rmSync(path, { force: true });
  }
}

async function spool(path: string, content: AsyncIterable<Uint8Array>): Promise<string> {
  await writeFile(path, content, { mode: 0o600 });
  return path;
}

function verifyAs(name: string, path: string): BackupHead {
  try {
    return verifyBackup(path);
  } catch (cause) {
    throw new Error(reasonOf(cause).replace(path, () => name));
  }
}

async function find({ from, access }: Wanted): Promise<Found> {
  if (from === "-") return { location: from, content: process.stdin };
  if (!isBucket(from)) {
    const isFolder = statSync(from, { throwIfNoEntry: false })?.isDirectory();
    return { location: isFolder ? join(from, await newestIn(new Folder(from))) : from };
  }
  const [, parent, object] = /^(s3:\/\/.+)\/([^/]+)$/.exec(from) ?? [];
  if (parent !== undefined && object !== undefined) {
    const bucket = await Bucket.open(parent, access);
    // A key may be allowed to list only below the prefix. Other failures come up again there.
    const names = await bucket.list(object).catch((): string[] => []);
    if (names.includes(object)) return { location: from, content: bucket.read(object) };
  }
  const bucket = await Bucket.open(from, access);
  const name = await newestIn(bucket);
  return { location: bucket.locate(name), content: bucket.read(name) };
}

/** Never chooses between clusters: the later one may be an empty chat, started by mistake. */
async function newestIn(place: Destination): Promise<string> {
  const oldestFirst = (await backupsIn(place)).reverse();
  const names = [...new Map(oldestFirst.map(({ clusterId, name }) => [clusterId, name])).values()];
  const [name] = names;
  if (name === undefined)
    throw new Error(`There is no backup at ${place.locate("")}. Check the name.`);
  if (names.length === 1) return name;
  const choices = names.map((one) => `\n  ${place.locate(one)}`).join("");
  throw new UsageError(
    `Several clusters have backups there. Choose one. The newest of each:${choices}`,
  );
}
