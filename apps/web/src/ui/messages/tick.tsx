import type { Delivery, ParleyError } from "@parley/client/browser";
import { useSyncExternalStore } from "react";
import { t } from "../../text/t.ts";
import { useChat } from "../common/chat-context.ts";
import { useProblemText } from "../common/hooks.ts";

interface TickProps {
  readonly clientMessageId: string;
  /** Set once the message is committed. */
  readonly revision?: number;
  /** Why the last attempt was refused. */
  readonly refusal?: ParleyError | undefined;
}

/** A message's delivery state: waiting, failed, or on how many disks it is (P1). */
export function Tick({ clientMessageId: id, revision, refusal }: TickProps) {
  const { deliveries } = useChat();
  const delivery = useSyncExternalStore(deliveries.subscribe, () => deliveries.of(id, revision));
  const why = useProblemText(delivery?.kind === "failed" ? delivery : refusal);
  const [mark, text] = tickOf(delivery, revision !== undefined, why);
  return (
    <span className="tick" data-kind={delivery?.kind} title={text}>
      <span aria-hidden="true">{mark}</span>
      <span className="sr-only">{text}</span>
    </span>
  );
}

function tickOf(delivery: Delivery | undefined, isCommitted: boolean, why: string): string[] {
  switch (delivery?.kind) {
    case undefined:
      return isCommitted ? ["✓", t("message.committed")] : ["◷", t("message.waiting")];
    case "waiting":
      return ["◷", why === "" ? t("message.waitingLong") : t("message.waitingWhy", { why })];
    case "failed":
      return ["!", t("message.failed", { why })];
    case "committed": {
      const { replicas, nodes } = delivery;
      const mark = replicas >= nodes ? "✓✓" : `✓ ${replicas}/${nodes}`;
      return [mark, t("message.committedOn", { replicas, nodes })];
    }
  }
}
