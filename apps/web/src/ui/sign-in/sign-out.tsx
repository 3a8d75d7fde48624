// Signing out wipes what the browser keeps; unsent texts would be lost, so they are shown first.
import { useState } from "react";
import { draftsOf } from "../../chat/saved.ts";
import { rich, t } from "../../text/t.ts";
import { useChat, useOutbox } from "../common/chat-context.ts";
import { Modal } from "../common/modal.tsx";
import { Alert, PrimaryButton } from "../common/parts.tsx";
import type { DialogProps } from "../shell/dialogs.tsx";
import { TextsToCopy } from "../shell/texts-to-copy.tsx";

export function SignOut({ onClose, onSignOut }: DialogProps) {
  const chat = useChat();
  const waiting = useOutbox().filter(({ withdrawal }) => withdrawal === undefined);
  const [drafts] = useState(() => draftsOf(chat.scope));
  const unsent = [...waiting.map(({ body }) => body), ...drafts];
  return (
    <Modal title={t("signOut.title")} onClose={onClose}>
      <p>{rich("signOut.what", { name: <bdi>{chat.signIn.username}</bdi> })}</p>
      {unsent.length > 0 && (
        <>
          <Alert text={t("signOut.lost", { count: unsent.length })} />
          <TextsToCopy texts={unsent} label={t("signOut.texts")} />
        </>
      )}
      <PrimaryButton
        className={unsent.length > 0 ? "primary danger" : "primary"}
        label={t(unsent.length > 0 ? "signOut.loseThem" : "signOut.leave")}
        onClick={onSignOut}
      />
    </Modal>
  );
}
