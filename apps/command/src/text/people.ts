// How people look on a terminal.
import { statusOf } from "@parley/client";
import { pc } from "@parley/platform/colours";
import type { Account } from "@parley/protocol";
import { printable, shortTime } from "./format.ts";

export function accountText(account: Account): string {
  const name = printable(account.username);
  const display =
    account.displayName === account.username ? "" : ` (${printable(account.displayName)})`;
  return `${name}${pc.dim(display)}`;
}

export function lastSeen(account: Account): string {
  if (account.deactivated) return pc.yellow("deactivated");
  if (account.bot) return pc.dim("bot");
  if (account.online) return account.away ? pc.dim("away") : pc.green("online");
  if (account.lastSeenMs === 0) return pc.dim("never seen");
  return pc.dim(`last seen ${shortTime(account.lastSeenMs)}`);
}

/** "🌴 On holiday (until 14:03)", or "" without a current status. */
export function personStatus(account: Account | undefined, nowMs: number): string {
  const status = statusOf(account, nowMs);
  if (status === undefined) return "";
  const until = pc.dim(`(until ${shortTime(status.untilMs, nowMs)})`);
  return `${printable(`${status.emoji} ${status.text}`.trim())} ${until}`;
}

export function personLine(account: Account, nowMs: number, ...notes: readonly string[]): string {
  const parts = [accountText(account), lastSeen(account), ...notes, personStatus(account, nowMs)];
  return parts.filter((part) => part !== "").join("  ");
}

export function mutedText(member: { readonly writeForbiddenUntilMs: number }): string {
  const untilMs = member.writeForbiddenUntilMs;
  return untilMs === 0 ? "muted" : `muted until ${shortTime(untilMs)}`;
}

/** Empty for a member. */
export function roleText(account: Account | undefined): string {
  return (["owner", "admin", "guest"] as const).find((role) => account?.[role]) ?? "";
}
