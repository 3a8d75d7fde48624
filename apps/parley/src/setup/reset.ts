// `parley cluster reset`: stops a server, and sets its files aside. It deletes none of them.
import { printLines } from "@parley/command/framework";
import { asItsOperator, askNode } from "@parley/command/operating";
import type { ServerNode } from "@parley/config";
import { ServerFolder } from "@parley/config/managed";
import { UsageError } from "@parley/platform/usage-error";
import type { ResetFlags } from "./commands.ts";
import { actAsOwner } from "./folder-owner.ts";
import { checkEmpty } from "./machine.ts";
import { serverIn } from "./own-server.ts";
import { askOwn, removeService, stop } from "./service.ts";

const ASK_MS_MAX = 5_000;

export async function reset({ data, force }: ResetFlags): Promise<void> {
  const folder = new ServerFolder(data);
  const asCaller = actAsOwner(folder);
  const self = folder.has("config") ? serverIn(folder) : undefined;
  if (self !== undefined) {
    if (!force && (await mayBeNeeded(folder, self)))
      throw new UsageError(
        `Server ${self.id} may still be a member beside others. Nothing was changed. First run \`parley cluster remove-server ${self.id}\` on a member. If that is done, or the cluster is gone, add --force.`,
      );
    await stop(folder, self, asCaller);
  } else if (!folder.isHalfReset) checkEmpty(folder);
  await asCaller(() => removeService(folder));
  const aside = folder.setAside();
  printLines([
    aside === undefined
      ? `${folder.path} has no server.`
      : `The server's files are now in ${aside}. They include its chat and secrets, so delete them once you no longer need them.`,
    "You can now run `parley cluster init` or `join` here.",
  ]);
}

/** False for a lone server, and for one that is known to be removed. */
async function mayBeNeeded(folder: ServerFolder, self: ServerNode): Promise<boolean> {
  const own = await askOwn(folder, "status", {}).catch(() => undefined);
  if (own?.removed || own?.members.every(({ id }) => id === self.id)) return false;
  const { join: others } = folder.load();
  if (own === undefined && others.length === 0) return false;
  const { pair } = await asItsOperator(folder.path);
  const options = { tls: { ca: folder.read("authority"), ...pair }, timeoutMs: ASK_MS_MAX };
  const views = await Promise.all(
    others.map((address) => askNode(address, "status", {}, options).catch(() => undefined)),
  );
  return !views.some((view) => view?.hasQuorum && view.members.every(({ id }) => id !== self.id));
}
