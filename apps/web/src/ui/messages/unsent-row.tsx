import type { Message, OutboxItem } from "@parley/client/browser";
import { memo, useCallback, useSyncExternalStore } from "react";
import { t } from "../../text/t.ts";
import { useChat } from "../common/chat-context.ts";
import { plainName } from "../common/format.ts";
import { useProblemText } from "../common/hooks.ts";
import { lazyPart } from "../common/lazy.tsx";
import { Alert, Button } from "../common/parts.tsx";
import { Attachments } from "../files/attachments.tsx";
import { Markdown } from "../markdown/markdown.tsx";
import { Avatar } from "../people/avatar.tsx";
import type { MessageActs } from "./message-acts.ts";
import { Tick } from "./tick.tsx";

const FailedActs = lazyPart(async () => (await import("./failed-message.tsx")).FailedActs);
const NotDeleted = lazyPart(async () => (await import("./failed-message.tsx")).NotDeleted);

interface UnsentRowProps {
  readonly item: OutboxItem;
  readonly isGrouped: boolean;
  readonly acts: MessageActs;
}

export const UnsentRow = memo(function UnsentRow({ item, isGrouped, acts }: UnsentRowProps) {
  const { client, signIn } = useChat();
  const { failure, clientMessageId, withdrawal } = item;
  const why = useProblemText(failure);
  const onState = useCallback((listener: () => void) => client.onState(listener), [client]);
  const refusal = useSyncExternalStore(onState, () => client.whyUnsent(clientMessageId));
  // Other refusals clear up by themselves.
  const isLasting = refusal?.reason === "DISK_FULL" || refusal?.reason === "WITNESS_LOG_FULL";
  const state = failure ? "message.notSent" : "message.waiting";
  return (
    <article className={`message unsent${isGrouped ? " grouped" : ""}${failure ? " failed" : ""}`}>
      {isGrouped ? (
        <span className="time" />
      ) : (
        <Avatar id={signIn.accountId} name={signIn.username} />
      )}
      <div className="content">
        {!isGrouped && (
          <header>
            <bdi className="author">{plainName(signIn.username)}</bdi>
            <span className="time">{t(withdrawal ? "message.willBeDeleted" : state)}</span>
          </header>
        )}
        <div className="body" dir="auto">
          {item.body !== "" && <Markdown text={item.body} />}
          <Attachments files={item.files ?? []} />
        </div>
        {why !== "" && <Alert text={t("message.failed", { why })} />}
      </div>
      <Tick clientMessageId={clientMessageId} refusal={isLasting ? refusal : undefined} />
      <div className="actions">
        {failure && <FailedActs item={item} onRewritten={acts.rewritten} />}
        {!failure && !withdrawal && (
          <Button label={t("message.cancel")} onClick={() => client.cancelSend(clientMessageId)} />
        )}
      </div>
    </article>
  );
});

/** The state of a message that was cancelled too late to stop it. */
export function Withdrawn({ message }: { readonly message: Message }) {
  const { outbox } = useChat();
  const item = useSyncExternalStore(outbox.subscribe, () =>
    outbox.withdrawnAs(message.clientMessageId),
  );
  if (item === undefined || message.deleted) return null;
  return item.failure === undefined ? (
    <small className="edited">{t("message.willBeDeleted")}</small>
  ) : (
    <NotDeleted item={item} />
  );
}
