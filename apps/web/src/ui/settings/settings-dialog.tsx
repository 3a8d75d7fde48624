import { t } from "../../text/t.ts";
import { useChat, useHealth, useIsUpgraded } from "../common/chat-context.ts";
import { type Run, useAction } from "../common/hooks.ts";
import { Modal } from "../common/modal.tsx";
import { Outcome } from "../common/parts.tsx";
import { Tabs } from "../common/tabs.tsx";
import { NotifyChoice, QuietChoice } from "../notifications/notify-settings.tsx";
import type { DialogProps } from "../shell/dialogs.tsx";
import { ChangePassword, DeleteAccount, DisplayName, FileUsage, Sessions } from "./account.tsx";
import { PasswordReset, Registration } from "./administration.tsx";
import { OwnPicture } from "./own-picture.tsx";
import { BlockedPeople, Receipts, Theme, TypingChoice } from "./preferences.tsx";

export interface SettingProps {
  readonly run: Run;
}

export function SettingsDialog({ onClose, onSignOut }: DialogProps) {
  const { client } = useChat();
  // The account is known only once connected.
  useHealth();
  const { run, status, problem } = useAction();
  const isUpgraded = useIsUpgraded();
  const general = (
    <>
      <section>
        {isUpgraded && <OwnPicture run={run} />}
        <DisplayName run={run} />
        <Theme />
        <FileUsage />
      </section>
      <section>
        <h3>{t("settings.telling")}</h3>
        <NotifyChoice />
        <QuietChoice />
        <TypingChoice />
        <Receipts run={run} />
      </section>
      <BlockedPeople run={run} />
    </>
  );
  const security = (
    <>
      <section>
        <ChangePassword run={run} />
      </section>
      <Sessions run={run} />
      <DeleteAccount run={run} onDeleted={onSignOut} />
    </>
  );
  const administration = (
    <section>
      <Registration run={run} />
      <PasswordReset run={run} />
    </section>
  );
  return (
    <Modal title={t("settings.title")} onClose={onClose} className="wide settings">
      {!globalThis.isSecureContext && <p className="notice">{t("settings.insecure")}</p>}
      <Tabs
        initial={t("settings.general")}
        tabs={[
          [t("settings.general"), general],
          [t("settings.security"), security],
          client.account?.owner === true && [t("settings.everybodys"), administration],
        ]}
      />
      <Outcome status={status} problem={problem} />
    </Modal>
  );
}
