import type { OutboxItem } from "@parley/client/browser";
import type { Chat } from "../../chat/chat.ts";
import { savedDraft } from "../../chat/local-storage.ts";
import { isHopeless } from "../../chat/network.ts";
import { useChat } from "../../ui/chat-context.ts";
import { CopyButton } from "../../ui/copy-button.tsx";
import { useProblemText } from "../../ui/hooks.ts";
import { Alert, Button, QuietButton } from "../../ui/parts.tsx";
import { rememberCopy } from "../composer/copied-message.ts";
import { t } from "./texts.ts";

interface FailedActsProps {
  readonly item: OutboxItem;
  /** Called once it is back in the draft. */
  readonly onRewritten: (item: OutboxItem) => void;
}

export function FailedActs({ item, onRewritten }: FailedActsProps) {
  const chat = useChat();
  return (
    <>
      {!isHopeless(item.failure) && (
        <Button
          label={t("app.tryAgain")}
          onClick={() => chat.client.retryFailed(item.clientMessageId)}
        />
      )}
      <Button
        label={t("message.edit")}
        onClick={() => {
          backToDraft(chat, item);
          onRewritten(item);
        }}
      />
      <CopyButton
        text={() => rememberCopy(item)}
        label={t("app.copy")}
        shownIn={(button) => button.closest(".message")?.querySelector(".body")}
      />
      <Button
        className="danger"
        label={t("app.delete")}
        onClick={() => chat.client.dismissFailed(item.clientMessageId)}
      />
    </>
  );
}

export function NotDeleted({ item }: { readonly item: OutboxItem }) {
  const { client } = useChat();
  const id = item.clientMessageId;
  const why = useProblemText(item.failure);
  return (
    <Alert text={t("message.notDeleted", { why })} onDismiss={() => client.dismissFailed(id)}>
      <QuietButton label={t("app.tryAgain")} onClick={() => client.retryFailed(id)} />
    </Alert>
  );
}

/** Puts a failed message above the current draft. */
function backToDraft(chat: Chat, item: OutboxItem): void {
  const { roomId, threadRootSeq = 0, files = [], queuedAtMs: atMs } = item;
  savedDraft(chat.scope, roomId, threadRootSeq).prepend(item);
  chat.uploads(roomId, threadRootSeq).restore(files.map((file) => ({ ...file, atMs })));
  chat.client.dismissFailed(item.clientMessageId);
}
