import { useChat, useHealth } from "../../ui/chat-context.ts";
import { openHelp } from "../../ui/help.tsx";
import { useAction } from "../../ui/hooks.ts";
import { Modal } from "../../ui/modal.tsx";
import { type DialogProps, useOpenDialog } from "../../ui/open-dialog.ts";
import { Button, Outcome } from "../../ui/parts.tsx";
import { Tabs } from "../../ui/tabs.tsx";
import { useAdded } from "../additions.tsx";
import type { Setting } from "../feature.ts";
import { SignOut } from "../sign-in/sign-out.tsx";
import { t } from "./texts.ts";

interface SettingsProps extends DialogProps {
  readonly tab?: "security";
}

export function SettingsDialog({ tab, onClose, onSignOut }: SettingsProps) {
  const { client, signIn } = useChat();
  const open = useOpenDialog();
  // The account is known only once connected.
  useHealth();
  const { run, status, problem } = useAction();
  const settings = useAdded("settings");
  const settingsOf = (wanted: Setting["group"]) =>
    settings
      .filter(({ group }) => group === wanted)
      .map(({ rank, View }) => <View key={rank} run={run} onSignOut={onSignOut} />);
  const general = (
    <>
      <section className="signed-in">
        <p>{t("settings.signedIn", { name: (client.account ?? signIn).username })}</p>
        <Button icon="help" label={t("app.help")} onClick={openHelp} />
        <Button icon="leave" label={t("settings.signOut")} onClick={() => open(SignOut)} />
      </section>
      <section>{settingsOf("profile")}</section>
      <section>
        <h3>{t("settings.privacy")}</h3>
        {settingsOf("privacy")}
      </section>
      {settingsOf("general")}
    </>
  );
  return (
    <Modal title={t("settings.title")} onClose={onClose} className="wide settings">
      {!globalThis.isSecureContext && <p className="notice">{t("settings.insecure")}</p>}
      <Tabs
        initial={t(tab ? "settings.security" : "settings.general")}
        tabs={[
          [t("settings.general"), general],
          [t("settings.notifications"), settingsOf("notifications")],
          [t("settings.security"), settingsOf("security")],
        ]}
      />
      <Outcome status={status} problem={problem} />
    </Modal>
  );
}
