import {
  ChangePassword,
  DeleteAccount,
  DisplayName,
  FileUsage,
  Sessions,
} from "../../features/account/account-settings.tsx";
import {
  PasswordReset,
  Registration,
} from "../../features/administration/administration-settings.tsx";
import { NotifyChoice, QuietChoice } from "../../features/notifications/notify-settings.tsx";
import { OwnPicture } from "../../features/own-picture/own-picture.tsx";
import { t } from "../../text/t.ts";
import { useChat, useHealth, useIsUpgraded } from "../../ui/chat-context.ts";
import { type Run, useAction } from "../../ui/hooks.ts";
import { Modal } from "../../ui/modal.tsx";
import { Outcome } from "../../ui/parts.tsx";
import { Tabs } from "../../ui/tabs.tsx";
import type { DialogProps } from "../shell/dialogs.tsx";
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
