import type { Account } from "@parley/client/browser";
import { useState } from "react";
import { saveTellsTyping, tellsTyping } from "../../chat/local-storage.ts";
import { type Colours, chooseColours, coloursChosen } from "../../features/theme/colours.ts";
import { t } from "../../text/t.ts";
import { useChat } from "../../ui/chat-context.ts";
import { Choice, Switch } from "../../ui/form.tsx";
import { personName } from "../../ui/format.ts";
import { useLoaded } from "../../ui/hooks.ts";
import { QuietButton } from "../../ui/parts.tsx";
import { Person } from "../people/person.tsx";
import type { SettingProps } from "./settings-dialog.tsx";

const THEMES = [
  ["device", t("settings.coloursDevice")],
  ["light", t("settings.coloursLight")],
  ["dark", t("settings.coloursDark")],
] as const;

export function Theme() {
  const [theme, setTheme] = useState(coloursChosen);
  const choose = (wanted: Colours) => {
    chooseColours(wanted);
    setTheme(wanted);
  };
  return <Choice label={t("settings.colours")} value={theme} options={THEMES} onChange={choose} />;
}

export function TypingChoice() {
  return (
    <Switch
      label={t("settings.typing")}
      defaultChecked={tellsTyping()}
      onChange={({ target }) => saveTellsTyping(target.checked)}
    />
  );
}

export function Receipts({ run }: SettingProps) {
  const { client } = useChat();
  const { value } = useLoaded(() => client.call("getAccount"));
  const [chosen, setChosen] = useState<boolean>();
  const change = async (shown: boolean) => {
    setChosen(shown);
    const done = t(shown ? "settings.receiptsShown" : "settings.receiptsHidden");
    if (!(await run(() => client.call("setReadReceipts", { shown }), done))) setChosen(!shown);
  };
  return (
    <Switch
      label={t("settings.receipts")}
      checked={chosen ?? value?.account?.readsHidden === false}
      disabled={value === undefined}
      onChange={({ target }) => change(target.checked)}
    />
  );
}

export function BlockedPeople({ run }: SettingProps) {
  const { client } = useChat();
  const { value, reload } = useLoaded(() => client.call("listBlocked"));
  if (!value?.accounts.length) return null;
  const unblock =
    ({ username, displayName }: Account) =>
    () => {
      const done = t("members.isUnblocked", { name: personName({ username, displayName }) });
      void run(() => client.call("block", { username, blocked: false }).then(reload), done);
    };
  return (
    <section>
      <h3>{t("settings.blocked")}</h3>
      <ul className="people">
        {value.accounts.map((account) => (
          <li key={account.id}>
            <Person account={account} />
            {!account.deleted && (
              <QuietButton label={t("members.unblock")} onClick={unblock(account)} />
            )}
          </li>
        ))}
      </ul>
    </section>
  );
}
