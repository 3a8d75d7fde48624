import { useState } from "react";
import { type Colours, chooseColours, coloursChosen } from "../../chat/colours.ts";
import { saveTellsTyping, tellsTyping } from "../../chat/saved.ts";
import { t } from "../../text/t.ts";
import { useChat } from "../common/chat-context.ts";
import { Checkbox, Choice } from "../common/form.tsx";
import { plainName } from "../common/format.ts";
import { useLoaded } from "../common/hooks.ts";
import { QuietButton } from "../common/parts.tsx";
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
    <Checkbox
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
    <Checkbox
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
  const unblock = (username: string) => () => {
    const done = t("members.isUnblocked", { name: username });
    void run(() => client.call("block", { username, blocked: false }).then(reload), done);
  };
  return (
    <section>
      <h3>{t("settings.blocked")}</h3>
      <ul className="people">
        {value.accounts.map(({ id, username, deleted }) => (
          <li key={id}>
            <bdi>{plainName(username)}</bdi>
            <span className="spacer" />
            {!deleted && <QuietButton label={t("members.unblock")} onClick={unblock(username)} />}
          </li>
        ))}
      </ul>
    </section>
  );
}
