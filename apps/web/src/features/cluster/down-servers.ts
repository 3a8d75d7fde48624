import { formatList } from "../../text/locale.ts";
import { useClient } from "../../ui/chat-context.ts";
import { t } from "./texts.ts";

/** A sentence that names the servers which the page's own server can't reach, or "". */
export function useDownServersText(): string {
  const members = useClient(({ cluster }) => cluster?.members) ?? [];
  const names = members.filter(({ heard }) => !heard).map(({ nodeId }) => `n${nodeId}`);
  const count = names.length;
  return count === 0 ? "" : t("health.down", { names: formatList(names), count });
}
