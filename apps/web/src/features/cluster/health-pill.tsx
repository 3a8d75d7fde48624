import type { Health } from "@parley/client/browser";
import { outage } from "../../text/problem-text.ts";
import { useAdministers, useHealth } from "../../ui/chat-context.ts";
import { clockTime } from "../../ui/format.ts";
import { useStore } from "../../ui/hooks.ts";
import { useDownServersText } from "./down-servers.ts";
import { t } from "./texts.ts";

export function useHealthText(): string {
  return healthText(useHealth(), useStore(outage) === "offline");
}

function healthText(health: Health, isOffline: boolean): string {
  switch (health.kind) {
    case "connecting":
      return withWaiting(t(isOffline ? "outage.offline" : "health.connecting"), health.waiting);
    case "online": {
      const [node, nodes] = [`${health.nodeId}`, health.unreached.join(", ")];
      const count = health.unreached.length;
      return count === 0
        ? t("health.online", { node })
        : t("health.onlineUnreached", { node, nodes, count });
    }
    case "reconnecting":
      return withWaiting(t(isOffline ? "outage.offline" : "health.reconnecting"), health.waiting);
    case "read-only":
      return withWaiting(t("health.readOnly", { time: clockTime(health.asOfMs) }), health.waiting);
    case "closed":
      return t("health.closed");
  }
}

function withWaiting(status: string, count: number): string {
  return count === 0 ? status : t("health.waiting", { status, count });
}

export function HealthPill({ onOpen }: { readonly onOpen: () => void }) {
  const health = useHealth();
  const connection = useHealthText();
  const down = useDownServersText();
  const text = (health.kind === "online" && down) || connection;
  // The chat works without one of its nodes, so only admins are bothered with that.
  const isAdmin = useAdministers();
  const isWell =
    health.kind === "online" && !(isAdmin && (down !== "" || health.unreached.length > 0));
  return (
    <button
      type="button"
      className="pill"
      data-kind={health.kind}
      data-well={isWell}
      data-node={health.kind === "online" ? health.nodeId : undefined}
      onClick={onOpen}
      title={t("health.show")}
    >
      <span className="dot" aria-hidden="true" />
      <span role="status" className={isWell ? "sr-only" : undefined}>
        {isWell ? t("health.well") : text}
      </span>
    </button>
  );
}
