// `parley import reassign` and `undo`. The servers take small steps, and remember how far they got.
import { UsageError } from "@parley/platform/usage-error";
import type { Connected } from "../../connect/connection.ts";
import { confirmDeletion } from "../../framework/prompt.ts";
import { printable } from "../../text/format.ts";

interface ReassignFlags {
  readonly from: string;
  readonly to: string;
  readonly yes: boolean;
}

export async function reassign(
  { from, to, yes }: ReassignFlags,
  { call, print }: Connected,
): Promise<void> {
  const idOf = async (username: string) =>
    (await call("getAccount", { username })).account?.id ?? 0;
  const request = { accountId: await idOf(from), receiverId: await idOf(to) };
  const warning = `${to} gets the messages, private rooms and conversations of ${from}, which is then deleted.`;
  if (!yes) await confirmDeletion("imported account", from, [printable(warning)]);
  let messages = 0;
  for (let isDone = false; !isDone; ) {
    const step = await call("reassignImported", request);
    [messages, isDone] = [messages + step.messages, step.done];
  }
  print(
    { ...request, messages },
    printable(`${to} has the history of ${from}. Messages: ${messages}.`),
  );
}

export async function undo(
  { dryRun, yes }: { readonly dryRun: boolean; readonly yes: boolean },
  { call, print }: Connected,
): Promise<void> {
  const { revision, staleMs, ...counts } = await call("previewUndoImports");
  const lines = [
    `To remove: messages ${counts.messages}, rooms ${counts.rooms}, accounts ${counts.accounts}.`,
    ...counts.roomNames.map((name) => printable(`  #${name}`)),
    ...(counts.userGroups ? [`User groups to remove: ${counts.userGroups}.`] : []),
    `To keep: messages written here ${counts.keptMessages}, rooms ${counts.keptRooms}, accounts ${counts.keptAccounts}.`,
    "Accounts stay if they were used, deactivated or given a role here, or if the directory knows them.",
    "Changed addresses, bans and removals from rooms still apply after the next import.",
    "Reactions to the imported messages go with them.",
  ];
  if (counts.heldRooms > 0)
    throw new UsageError(
      `Imported rooms on legal hold: ${counts.heldRooms}. Nothing can be undone while there are any.`,
    );
  if (dryRun) return print({ dryRun, ...counts }, lines, "Nothing was changed.");
  if (!yes) await confirmDeletion("imported history", "undo", lines);
  while (!(await call("undoImports")).done);
  print({ dryRun, ...counts }, yes && lines, "The imports are undone.");
}
