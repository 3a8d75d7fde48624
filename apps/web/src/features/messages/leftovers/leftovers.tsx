// Lets the user copy text that can't be sent: it belongs to another account, another cluster, or a
// room they have left.
import { deleteOutbox, leftovers, outboxName } from "@parley/client/browser";
import { typedFormOf } from "@parley/protocol/text";
import { useState } from "react";
import { draftsOfOthers, forgetOthers } from "../../../chat/local-storage.ts";
import { useChat, useOutbox, useRooms } from "../../../ui/chat-context.ts";
import { useLoaded } from "../../../ui/hooks.ts";
import { Modal } from "../../../ui/modal.tsx";
import { QuietButton } from "../../../ui/parts.tsx";
import { TextsToCopy } from "../../../ui/texts-to-copy.tsx";
import { t } from "./texts.ts";

export function Leftovers() {
  return (
    <>
      <OfOthers />
      <OfGoneRooms />
    </>
  );
}

function OfOthers() {
  const chat = useChat();
  const [drafts, setDrafts] = useState(() => draftsOfOthers(chat.scope));
  const own = outboxName(chat.signIn.clusterId, chat.accountId);
  // This fails if storage is blocked, and then nothing is left in it.
  const { value: found = [], reload } = useLoaded(() => leftovers(own));
  const unsent = found
    .flatMap(({ items }) => items)
    .filter(({ withdrawal }) => withdrawal === undefined);
  const texts = [...unsent.map(typedFormOf), ...drafts];
  const forget = async () => {
    await Promise.all(found.map(({ name }) => deleteOutbox(name).catch(() => {})));
    forgetOthers(chat.scope);
    await reload();
    setDrafts([]);
  };
  return (
    <KeptTexts
      texts={texts}
      banner={t("leftovers.kept", { count: texts.length })}
      why={t("leftovers.why")}
      onForget={() => void forget()}
    />
  );
}

function OfGoneRooms() {
  const { client } = useChat();
  const { loaded, rooms } = useRooms();
  const outbox = useOutbox();
  const isGone = (roomId: number) => loaded && rooms.every(({ id }) => id !== roomId);
  const items = outbox.filter((item) => item.failure && !item.withdrawal && isGone(item.roomId));
  return (
    <KeptTexts
      texts={items.map(typedFormOf)}
      banner={t("leftovers.gone", { count: items.length })}
      why={t("leftovers.goneWhy")}
      onForget={() => {
        for (const { clientMessageId } of items) client.dismissFailed(clientMessageId);
      }}
    />
  );
}

interface KeptTextsProps {
  readonly texts: readonly string[];
  readonly banner: string;
  readonly why: string;
  readonly onForget: () => void;
}

function KeptTexts({ texts, banner, why, onForget }: KeptTextsProps) {
  const [isOpen, setIsOpen] = useState(false);
  if (texts.length === 0) return null;
  return (
    <>
      <p className="banner" role="status">
        {banner} <QuietButton label={t("app.show")} onClick={() => setIsOpen(true)} />
      </p>
      {isOpen && (
        <Modal
          title={t("leftovers.title", { count: texts.length })}
          onClose={() => setIsOpen(false)}
        >
          <p>{why}</p>
          <TextsToCopy texts={texts} label={t("leftovers.texts")} />
          <QuietButton className="quiet danger" label={t("leftovers.forget")} onClick={onForget} />
        </Modal>
      )}
    </>
  );
}
