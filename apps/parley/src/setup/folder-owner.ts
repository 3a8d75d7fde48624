// The service's user decides what is in a server's folder, including links and the paths in its
// settings. So root works there with that user's rights.
import { lstatSync, statSync } from "node:fs";
import { dirname } from "node:path";
import type { ServerFolder } from "@parley/config/managed";
import { UsageError } from "@parley/platform/usage-error";

/** Runs one step with the rights of the user who has started the command. */
export type AsCaller = (step: () => void | Promise<void>) => Promise<void>;

/** Undefined unless root has started this process, and another user owns the folder. */
export function otherOwnerOf({ path }: ServerFolder): { uid: number; gid: number } | undefined {
  const owner = process.getuid?.() === 0 ? statSync(path, { throwIfNoEntry: false }) : undefined;
  return owner?.uid === 0 ? undefined : owner;
}

/** Gives up root's rights for good. */
export function becomeOwner(folder: ServerFolder): void {
  const owner = otherOwnerOf(folder);
  if (owner === undefined) return;
  process.chdir("/");
  process.setgroups?.([]);
  process.setgid?.(owner.gid);
  process.setuid?.(owner.uid);
}

/** Gives up root's rights, except for the steps that are passed to the result. */
export function actAsOwner(folder: ServerFolder): AsCaller {
  checkOneOwner(folder);
  setEffectiveUser(folder);
  return async (step) => {
    if (process.getuid?.() === 0) {
      process.seteuid?.(0);
      process.setegid?.(process.getgid?.() ?? 0);
    }
    try {
      await step();
    } finally {
      // The step may have given the folder to the service's user.
      setEffectiveUser(folder);
    }
  };
}

function setEffectiveUser(folder: ServerFolder): void {
  const owner = otherOwnerOf(folder);
  if (owner === undefined) return;
  process.setgroups?.([]);
  process.setegid?.(owner.gid);
  process.seteuid?.(owner.uid);
}

/** A copy, or a setup that has failed, may have left files that the owner can't use. */
function checkOneOwner(folder: ServerFolder): void {
  const owner = otherOwnerOf(folder);
  if (owner === undefined) return;
  for (const path of [folder.pathOf("config"), dirname(folder.pathOf("key"))]) {
    const file = lstatSync(path, { throwIfNoEntry: false });
    if (file !== undefined && file.uid !== owner.uid)
      throw new UsageError(
        `${path} has another owner than its folder. Nothing was changed. Run \`chown -R ${owner.uid}:${owner.gid} ${folder.path}\`, and then this again.`,
      );
  }
}
