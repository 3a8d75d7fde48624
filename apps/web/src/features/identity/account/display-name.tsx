import { LIMITS } from "@parley/client/browser";
import type { SettingProps } from "../../../core/feature.ts";
import { useAccount, useChat } from "../../../ui/chat-context.ts";
import { Field, Form } from "../../../ui/form.tsx";
import { Unsaved, useTyped } from "../../../ui/typed.tsx";
import { t } from "./texts.ts";

export function DisplayName({ run }: SettingProps) {
  const { client, accountId } = useChat();
  const saved = useAccount(accountId) ?? client.account;
  const name = useTyped("display-name", saved?.displayName ?? "");
  const save = () =>
    client.call("updateProfile", { displayName: name.field.value.trim() }).then(name.forget);
  return (
    <Form className="line" onSubmit={() => run(save, t("settings.nameChanged"))}>
      <Field
        label={t("settings.name")}
        required
        maxLength={LIMITS.displayNameBytesMax}
        autoComplete="name"
        {...name.field}
      />
      <Unsaved texts={[name]} />
    </Form>
  );
}
