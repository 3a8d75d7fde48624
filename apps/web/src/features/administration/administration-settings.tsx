import { newSecret, passwordPath, RegistrationMode } from "@parley/client/browser";
import { useState } from "react";
import type { SettingProps } from "../../core/feature.ts";
import { useChat } from "../../ui/chat-context.ts";
import { confirm } from "../../ui/confirm.tsx";
import { Choice, Field, Form, LinkField, type Submit } from "../../ui/form.tsx";
import { useLoaded } from "../../ui/hooks.ts";
import { Button } from "../../ui/parts.tsx";
import { t } from "./later-texts.ts";

const MODES = [
  [RegistrationMode.REGISTRATION_MODE_OPEN, t("settings.everybody")],
  [RegistrationMode.REGISTRATION_MODE_INVITE_ONLY, t("settings.invited")],
  [RegistrationMode.REGISTRATION_MODE_CLOSED, t("settings.nobody")],
] as const;
const OPENING = {
  title: t("settings.openQuestion"),
  text: t("settings.openText"),
  action: t("settings.open"),
};

export function Registration({ run }: SettingProps) {
  const { client } = useChat();
  const { value, reload } = useLoaded(() => client.call("getRegistration"));
  const label = t("settings.registration");
  const done = t("settings.registrationChanged");
  const choose = async (mode: RegistrationMode) => {
    const isOpening = mode === RegistrationMode.REGISTRATION_MODE_OPEN && mode !== value?.mode;
    if (isOpening && !(await confirm(OPENING))) return;
    await run(() => client.call("setRegistration", { mode }).then(reload), done);
  };
  return value && <Choice label={label} value={value.mode} options={MODES} onChange={choose} />;
}

export function PasswordReset({ run }: SettingProps) {
  const { client } = useChat();
  const [link, setLink] = useState("");
  const submit: Submit = async (value) => {
    const request = { username: value("username").trim(), secret: newSecret() };
    const done = t("settings.linkMade", { name: request.username });
    const isCreated = await run(() => client.call("createPasswordLink", request), done);
    if (isCreated) setLink(`${location.origin}${passwordPath(request.secret)}`);
  };
  return (
    <Form className="line" onSubmit={submit}>
      <Field
        label={t("settings.forgot")}
        placeholder={t("settings.forgotWho")}
        name="username"
        required
        autoCapitalize="none"
      />
      <Button type="submit" label={t("settings.makeLink")} />
      {link !== "" && <LinkField label={t("settings.passwordLink")} link={link} />}
    </Form>
  );
}
