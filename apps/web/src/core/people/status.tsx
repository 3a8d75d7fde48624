import { type Account, type AccountStatus, statusOf } from "@parley/client/browser";
import { serverNowMs, useChat } from "../../ui/chat-context.ts";
import { isDate, momentName, plainName } from "../../ui/format.ts";
import { useRenderAfter } from "../../ui/hooks.ts";
import { Icon } from "../../ui/icon.tsx";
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

/** Empty unless the account has paused its notifications. */
export function usePauseText(account: Account | undefined): string {
  const nowMs = serverNowMs(useChat());
  const untilMs = account?.pausedUntilMs ?? 0;
  useRenderAfter(untilMs - nowMs);
  if (untilMs <= nowMs) return "";
  if (!isDate(untilMs)) return t("presence.paused");
  return t("presence.pausedUntil", { when: momentName(untilMs, nowMs) });
}

/** Follows a name: the status's emoji and a pause, or that the account is deactivated. */
export function StatusMark({ account }: { readonly account: Account | undefined }) {
  const status = useStatus(account);
  const pause = usePauseText(account);
  if (account?.deactivated) return <small className="tag">{t("presence.deactivated")}</small>;
  const label = [status && statusText(status), pause].filter(Boolean).join(" · ");
  if (label === "") return null;
  return (
    <small className="status-mark" role="img" aria-label={label} title={label}>
      {status && (status.emoji || DEFAULT_EMOJI)}
      {pause && <Icon name="moon" />}
    </small>
  );
}

export function BotBadge({ account }: { readonly account: Account | undefined }) {
  const kind = account?.bot ? t("person.bot") : account?.guest && t("person.guest");
  return kind && <span className="bot-badge">{kind}</span>;
}
