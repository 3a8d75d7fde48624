import type { Account } from "@parley/client/browser";
import { plainName } from "../common/format.ts";

interface AvatarProps {
  readonly id: number;
  readonly name: string;
}

/** An initial on one of twelve colours, which stays with the account. */
export function Avatar({ id, name }: AvatarProps) {
  return (
    <span className="avatar" data-hue={Math.floor(((id * 137) % 360) / 30)} aria-hidden="true">
      {[...plainName(name)][0]?.toUpperCase()}
    </span>
  );
}

/** An avatar with a presence dot. The caller provides the text for screen readers. */
export function Face({ account }: { readonly account: Account | undefined }) {
  return (
    <span className="face">
      <Avatar id={account?.id ?? 0} name={account?.displayName || account?.username || ""} />
      <span className="presence" data-online={account?.online === true} aria-hidden="true" />
    </span>
  );
}
