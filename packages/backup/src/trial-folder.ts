// The folder of a trial restore. It holds the whole chat, so it ends with its process.
import { existsSync, mkdirSync, mkdtempSync, readdirSync, statfsSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { attempt } from "@parley/platform/errors";
import { UsageError } from "@parley/platform/usage-error";
import { removeAfterDeath } from "@parley/store";

const MIB = 1024 * 1024;
/** What a trial leaves free on a live server's disk. */
const RESERVE_BYTES = 256 * MIB;

/** `live` is the folder of this machine's server, if it has one. */
export function makeTrialFolder(live: string | undefined, parent = temporaryFolder()): string {
  const folder = attempt(() => {
    mkdirSync(parent, { recursive: true });
    return mkdtempSync(join(parent, "parley-trial-"));
  });
  if (folder === undefined)
    throw new UsageError(
      `The trial runs as user ${process.getuid?.()}, who can't make a folder in ${parent}. Allow that, or set TMPDIR to another folder.`,
    );
  removeAfterDeath(folder);
  if (live !== undefined) checkRoom(parent, live);
  return folder;
}

/** /tmp is often kept in memory. */
function temporaryFolder(): string {
  return !process.env.TMPDIR && existsSync("/var/tmp") ? "/var/tmp" : tmpdir();
}

/** The live server's files stand for the backup's size, which is known only once it is read. */
function checkRoom(parent: string, live: string): void {
  if (statSync(parent).dev !== statSync(live).dev) return;
  const sizeOf = (name: string) => statSync(join(live, name), { throwIfNoEntry: false })?.size ?? 0;
  const needed = readdirSync(live).reduce((sum, name) => sum + sizeOf(name), RESERVE_BYTES);
  const { bavail, bsize } = statfsSync(parent);
  if (bavail * bsize >= needed) return;
  throw new UsageError(
    `A trial could fill the live server's disk. It needs ${Math.ceil(needed / MIB)} MiB free in ${parent}. Set TMPDIR to a folder on another disk.`,
  );
}
