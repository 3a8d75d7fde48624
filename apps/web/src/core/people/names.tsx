import type { Account } from "@parley/client/browser";
import { useEffect } from "react";
import { useAccount, useChat, useHealth } from "../../ui/chat-context.ts";
import { isSameName, personName, plainName } from "../../ui/format.ts";

/** Anyone's display name. The username stands in until it is known. */
export function useName(accountId: number, username: string): string {
  const { people } = useChat();
  const isOnline = useHealth().kind === "online";
  const account = useAccount(accountId);
  useEffect(() => {
    if (isOnline && account === undefined) void people.lookUp(accountId);
  }, [people, accountId, isOnline, account]);
  return personName({ username, displayName: account?.displayName ?? "" });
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
