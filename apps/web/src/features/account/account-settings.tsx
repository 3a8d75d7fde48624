import { LIMITS, type LoginSession } from "@parley/client/browser";
import type { SettingProps } from "../../core/feature.ts";
import { useChat } from "../../ui/chat-context.ts";
import { confirm } from "../../ui/confirm.tsx";
import { Field, Form, PasswordField, type Submit } from "../../ui/form.tsx";
import { momentName, plainName } from "../../ui/format.ts";
import { useLoaded } from "../../ui/hooks.ts";
import { Button, QuietButton } from "../../ui/parts.tsx";
import { t } from "./later-texts.ts";

export function DisplayName({ run }: SettingProps) {
  const { client, people, accountId } = useChat();
  const submit: Submit = (value) => {
    const displayName = value("name").trim();
    void run(() => client.call("updateProfile", { displayName }), t("settings.nameChanged"));
  };
  return (
    <Form className="line" onSubmit={submit}>
      <Field
        label={t("settings.name")}
        name="name"
        required
        maxLength={LIMITS.displayNameBytesMax}
        defaultValue={people.nameOf(accountId) || client.account?.displayName}
        autoComplete="name"
      />
      <Button type="submit" label={t("app.change")} />
    </Form>
  );
}

export function ChangePassword({ run }: SettingProps) {
  const { client } = useChat();
  const submit: Submit = async (value, form) => {
    const request = { password: value("password"), newPassword: value("new") };
    const done = t("settings.passwordChanged");
    if (await run(() => client.call("changePassword", request), done)) form.reset();
  };
  return (
    <section>
      <Form className="line" onSubmit={submit}>
        <PasswordField label={t("settings.passwordNow")} />
        <PasswordField label={t("settings.passwordNew")} name="new" isNew />
        <Button type="submit" label={t("app.change")} />
      </Form>
    </section>
  );
}

export function Sessions({ run }: SettingProps) {
  const { client } = useChat();
  const { value, reload } = useLoaded(() => client.call("listSessions"));
  const end = ({ id: sessionId }: LoginSession) =>
    run(() => client.call("revokeSession", { sessionId }).then(reload), t("settings.ended"));
  return (
    <section>
      <h3>{t("settings.sessions")}</h3>
      <ul className="people">
        {value?.sessions.map((session) => (
          <li key={session.id}>
            <bdi>{session.device ? plainName(session.device) : t("settings.unnamedDevice")}</bdi>
            <small>
              {t("settings.since", { when: momentName(session.createdAtMs, Date.now()) })}
            </small>
            <span className="spacer" />
            {session.current ? (
              <small>{t("settings.thisOne")}</small>
            ) : (
              <QuietButton label={t("settings.end")} onClick={() => end(session)} />
            )}
          </li>
        ))}
      </ul>
    </section>
  );
}

export function DeleteAccount({ run, onSignOut }: SettingProps) {
  const { client } = useChat();
  const submit: Submit = async (value) =>
    (await confirm({ title: t("settings.confirmDelete"), action: t("settings.deleteMine") })) &&
    run(() => client.call("deleteAccount", { password: value("password") }).then(onSignOut));
  return (
    <section>
      <h3>{t("settings.deleteAccount")}</h3>
      <p>{t("settings.deleteWhat")}</p>
      <Form className="line" onSubmit={submit}>
        <PasswordField label={t("settings.password")} />
        <Button type="submit" className="danger" label={t("settings.deleteMine")} />
      </Form>
    </section>
  );
}
