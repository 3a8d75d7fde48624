import { t } from "../../text/t.ts";
import { useChat } from "../common/chat-context.ts";
import { type Run, useAction } from "../common/hooks.ts";
import { Modal } from "../common/modal.tsx";
import { Alert } from "../common/parts.tsx";
import { NotifyChoice, QuietChoice } from "../notifications/notify-settings.tsx";
import type { DialogProps } from "../shell/dialogs.tsx";
import { ChangePassword, DeleteAccount, DisplayName, FileUsage, Sessions } from "./account.tsx";
import { PasswordReset, Registration } from "./administration.tsx";
import { BlockedPeople, Receipts, Theme, TypingChoice } from "./preferences.tsx";

export interface SettingProps {
  readonly run: Run;
}

export function SettingsDialog({ onClose, onSignOut }: DialogProps) {
  const { client } = useChat();
  const { run, status, problem } = useAction();
  return (
    <Modal title={t("settings.title")} onClose={onClose} className="wide settings">
      <p role="status">{status}</p>
      <Alert text={problem} />
      {!globalThis.isSecureContext && <p className="notice">{t("settings.insecure")}</p>}
      <section>
        <DisplayName run={run} />
        <Theme />
      </section>
      <section>
        <h3>{t("settings.telling")}</h3>
        <NotifyChoice />
        <QuietChoice />
        <TypingChoice />
        <Receipts run={run} />
      </section>
      {client.account?.owner === true && (
        <section>
          <h3>{t("settings.everybodys")}</h3>
          <Registration run={run} />
          <PasswordReset run={run} />
        </section>
      )}
      <section>
        <h3>{t("settings.password")}</h3>
        <ChangePassword run={run} />
      </section>
      <Sessions run={run} />
      <BlockedPeople run={run} />
      <section>
        <FileUsage />
        <DeleteAccount run={run} onDeleted={onSignOut} />
      </section>
    </Modal>
  );
}
