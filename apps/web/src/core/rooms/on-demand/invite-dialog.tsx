import { useChat } from "../../../ui/chat-context.ts";
import { useAction, useLoaded } from "../../../ui/hooks.ts";
import { type Closable, Modal } from "../../../ui/modal.tsx";
import { Alert, PrimaryButton } from "../../../ui/parts.tsx";
import { enterRoom } from "../../../ui/route.ts";
import { invitation } from "../invitation.ts";
import { t } from "./texts.ts";

/** Shown when someone who is signed in opens an invite link. */
export function InviteDialog({ secret, onClose }: Closable & { readonly secret: string }) {
  const { client } = useChat();
  const { run, problem } = useAction();
  const request = { inviteSecret: secret };
  const loaded = useLoaded(() => client.call("getRegistration", request), secret);
  const invite = loaded.value?.invite;
  const join = () => run(() => enterRoom(client.call("joinRoom", request), onClose));
  return (
    <Modal title={t("invite.title")} onClose={onClose}>
      <p role="status">
        {loaded.value === undefined ? t("invite.asking") : invitation(invite)}
        {invite?.roomId === 0 && ` ${t("invite.here")}`}
      </p>
      <Alert text={problem || loaded.problem} />
      {invite && invite.roomId !== 0 && <PrimaryButton label={t("invite.join")} onClick={join} />}
    </Modal>
  );
}
