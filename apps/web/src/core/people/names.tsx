import type { Account } from "@parley/client/browser";
import { useEffect } from "react";
import { keepLoading } from "../../chat/network.ts";
import { useAccount, useChat } from "../../ui/chat-context.ts";
import { isSameName, personName, plainName } from "../../ui/format.ts";

/** Anyone's display name. Until it is known, the one last seen stands in, or else the username. */
export function useName(accountId: number, username: string): string {
  const { people, keptNames } = useChat();
  const account = useAccount(accountId);
  useEffect(() => {
    if (accountId === 0) return;
    if (account !== undefined) return keptNames.keep(accountId, account.displayName);
    return keepLoading(async () => {
      await people.lookUp(accountId);
      if (people.accountOf(accountId) === undefined) throw new Error("the lookup failed");
    });
  }, [people, keptNames, accountId, account]);
  const displayName = account?.displayName ?? keptNames.of(accountId) ?? "";
  return personName({ username, displayName });
}

/** Anyone can take any display name, so the username follows one that does not start with it. */
export function Handle({ account }: { readonly account: Account | undefined }) {
  const { accountId } = useChat();
  if (!account || account.deleted || account.id === accountId) return null;
  if (isSameName(account.username, account.displayName.split(" ")[0] ?? "")) return null;
  return (
    <small className="handle">
      {" "}
      <bdi>@{plainName(account.username)}</bdi>
    </small>
  );
}
