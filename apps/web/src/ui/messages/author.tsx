import { type ComponentProps, type MouseEvent, useSyncExternalStore } from "react";
import { useChat } from "../common/chat-context.ts";
import { isSameName, personName, plainName } from "../common/format.ts";
import { lazyPart } from "../common/lazy.tsx";
import { useOpenDialog } from "../common/open-dialog.ts";

const Card = lazyPart(async () => (await import("../people/person-dialog.tsx")).PersonDialog);

/** The display name, or else the username. */
export function useName(accountId: number, username: string): string {
  const { people } = useChat();
  const displayName = useSyncExternalStore(people.subscribe, () => people.nameOf(accountId));
  return personName({ username, displayName });
}

interface PersonProps extends ComponentProps<"button"> {
  readonly accountId: number;
  readonly username: string;
}

/** A name that opens the person's card. `children` go before the name. */
export function PersonLink({ accountId, username, children, ...rest }: PersonProps) {
  const open = useOpenDialog();
  const name = useName(accountId, username);
  const show = ({ currentTarget: anchor }: MouseEvent) =>
    open(({ onClose }) => <Card {...{ accountId, name, anchor, onClose }} />);
  return (
    <button type="button" onClick={show} {...rest}>
      {children}
      <bdi>{name}</bdi>
    </button>
  );
}

/** The username follows in small print, because anyone can take any display name. */
export function Author(props: PersonProps) {
  const username = plainName(props.username);
  const name = useName(props.accountId, username);
  return (
    <>
      <PersonLink className="author" {...props} />
      {!isSameName(username, name) && (
        <small>
          <bdi>@{username}</bdi>
        </small>
      )}
    </>
  );
}
