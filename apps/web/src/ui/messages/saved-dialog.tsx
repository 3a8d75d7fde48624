import type { Message, ParleyClient } from "@parley/client/browser";
import { useMemo, useRef, useState } from "react";
import { t } from "../../text/t.ts";
import { useChat } from "../common/chat-context.ts";
import { useAction, useLoaded, useStore } from "../common/hooks.ts";
import { IconButton } from "../common/icon.tsx";
import { type Closable, Modal } from "../common/modal.tsx";
import { Alert, QuietButton, Status } from "../common/parts.tsx";
import { ExcerptButton } from "./excerpt.tsx";

async function loadSaved(client: ParleyClient, pages: number) {
  const messages: Message[] = [];
  let pageToken = "";
  for (let at = 0; at < pages && (at === 0 || pageToken !== ""); at += 1) {
    const page = await client.call("listSaved", { pageToken });
    messages.push(...page.messages);
    pageToken = page.nextPageToken;
  }
  return { messages, hasMore: pageToken !== "" };
}

export function SavedDialog({ onClose }: Closable) {
  const { client, saved, sync } = useChat();
  const { run, problem } = useAction();
  const [pages, setPages] = useState(1);
  const list = useRef<HTMLUListElement>(null);
  const ids = useStore(saved);
  const roomCount = useStore(sync.rooms).rooms.length;
  const key = useMemo(() => [ids, roomCount, pages], [ids, roomCount, pages]);
  const { value, problem: failure } = useLoaded(() => loadSaved(client, pages), key);
  const remove = ({ roomId, seq }: Message) => {
    list.current?.focus({ preventScroll: true });
    void run(() => client.call("saveMessage", { roomId, seq, saved: false }));
  };
  return (
    <Modal title={t("saved.title")} className="wide" onClose={onClose}>
      <Alert text={problem || failure} />
      {!value && !failure && <Status className="empty" text={t("app.loading")} />}
      {value?.messages.length === 0 && <Status className="empty" text={t("saved.empty")} />}
      <ul ref={list} className="saved-list" tabIndex={-1}>
        {value?.messages.map((message) => (
          <li key={message.id}>
            <ExcerptButton message={message} onClose={onClose} />
            <IconButton icon="bookmark" label={t("saved.remove")} onClick={() => remove(message)} />
          </li>
        ))}
      </ul>
      {value?.hasMore && (
        <QuietButton label={t("search.more")} onClick={() => setPages(pages + 1)} />
      )}
    </Modal>
  );
}
