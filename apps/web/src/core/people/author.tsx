import type { ComponentProps } from "react";
import { useAccount } from "../../ui/chat-context.ts";
import { isSameName, plainName } from "../../ui/format.ts";
import { lazyPart } from "../../ui/lazy.tsx";
import { useOpenDialog } from "../../ui/open-dialog.ts";
import { useName } from "./names.tsx";
import { BotBadge, StatusMark } from "./status.tsx";

const Card = lazyPart(async () => (await import("./person-dialog.tsx")).PersonDialog);

interface PersonProps extends ComponentProps<"button"> {
  readonly accountId: number;
  readonly username: string;
}

/** Returns how to open somebody's card. It appears beside `anchor`, or else the focused element. */
export function useOpenCard() {
  const open = useOpenDialog();
  return (accountId: number, name: string, anchor?: Element) =>
    open(({ onClose }) => <Card {...{ accountId, name, anchor, onClose }} />, { isOfRoom: true });
}

/** A name that opens the person's card. `children` go before the name. */
export function PersonLink({ accountId, username, children, ...rest }: PersonProps) {
  const openCard = useOpenCard();
  const name = useName(accountId, username);
  return (
    <button type="button" onClick={(it) => openCard(accountId, name, it.currentTarget)} {...rest}>
      {children}
      <bdi>{name}</bdi>
    </button>
  );
}

/** The username follows in small print, because anyone can take any display name. */
export function Author(props: PersonProps) {
  const username = plainName(props.username);
  const name = useName(props.accountId, username);
  const account = useAccount(props.accountId);
  return (
    <>
      <PersonLink className="author" {...props} />
      <BotBadge account={account} />
      <StatusMark account={account} />
      {!account?.bot && !isSameName(username, name.split(" ")[0] ?? "") && name !== username && (
        <small>
          <bdi>@{username}</bdi>
        </small>
      )}
    </>
  );
}
