import type { Account } from "@parley/client/browser";
import { useEffect, useState } from "react";
import { keepLoading } from "../../chat/network.ts";
import { useAccount, useChat, usePresent } from "../../ui/chat-context.ts";
import { firstSign, initialsOf, personName } from "../../ui/format.ts";
import { useIsOnScreen } from "../../ui/hooks.ts";

interface AvatarProps {
  readonly id: number;
  readonly name: string;
  /** Needed for people whom the page has not looked up. */
  readonly account?: Account | undefined;
}

/** A picture, over initials on one of twelve colours, which stays with the account. */
export function Avatar({ id, name, account }: AvatarProps) {
  const { avatarVersion: version, deactivated } = useAccount(id, account) ?? {};
  const hue = Math.floor(((id * 137) % 360) / 30);
  return (
    <span className="avatar" data-hue={hue} data-deactivated={deactivated} aria-hidden="true">
      {initialsOf(name)}
      {version !== undefined && <Picture key={`${id}:${version}`} id={id} version={version} />}
    </span>
  );
}

function Picture({ id, version }: { readonly id: number; readonly version: number }) {
  const { avatars } = useChat();
  const [url, setUrl] = useState(() => avatars.urlOf(id, version));
  // Servers check only the header.
  const [isBroken, setBroken] = useState(false);
  const { ref, isOnScreen } = useIsOnScreen();
  useEffect(() => {
    if (isOnScreen) return keepLoading(() => avatars.load(id, version).then(setUrl));
  }, [avatars, id, version, isOnScreen]);
  if (url === undefined || isBroken) return <span ref={ref} />;
  return <img src={url} alt="" draggable={false} onError={() => setBroken(true)} />;
}

/** An avatar with a presence dot. The caller provides the text for screen readers. */
export function Face({ account }: { readonly account: Account }) {
  const { online } = usePresent(account) ?? account;
  return (
    <span className="face">
      <Avatar id={account.id} name={personName(account)} account={account} />
      <span className="presence" data-online={online} aria-hidden="true" />
    </span>
  );
}

/** Two of a group, in the space of one face. That leaves room for one letter each. */
export function Faces({ accounts }: { readonly accounts: readonly Account[] }) {
  return (
    <span className="face pair">
      {accounts.slice(0, 2).map((one) => (
        <Avatar key={one.id} id={one.id} name={firstSign(personName(one))} account={one} />
      ))}
    </span>
  );
}
