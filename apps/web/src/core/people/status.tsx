import { type Account, type AccountStatus, statusOf } from "@parley/client/browser";
import { serverNowMs, useChat } from "../../ui/chat-context.ts";
import { plainName } from "../../ui/format.ts";
import { useRenderAfter } from "../../ui/hooks.ts";
import { t } from "./texts.ts";

export const DEFAULT_EMOJI = "💬";

/** Re-renders when the status ends, which no event announces. */
export function useStatus(account: Account | undefined): AccountStatus | undefined {
  const nowMs = serverNowMs(useChat());
  const status = statusOf(account, nowMs);
  useRenderAfter(status ? status.untilMs - nowMs : 0);
  return status;
}

export function statusText({ emoji, text }: AccountStatus): string {
  return plainName(`${emoji || DEFAULT_EMOJI} ${text}`.trim());
}

/** Follows a name: the status's emoji, or that the account is deactivated. */
export function StatusMark({ account }: { readonly account: Account | undefined }) {
  const status = useStatus(account);
  if (account?.deactivated) return <small className="tag">{t("presence.deactivated")}</small>;
  if (status === undefined) return null;
  const label = statusText(status);
  return (
    <small className="status-mark" role="img" aria-label={label} title={label}>
      {status.emoji || DEFAULT_EMOJI}
    </small>
  );
}

export function BotBadge({ account }: { readonly account: Account | undefined }) {
  const kind = account?.bot ? t("person.bot") : account?.guest && t("person.guest");
  return kind && <span className="bot-badge">{kind}</span>;
}
