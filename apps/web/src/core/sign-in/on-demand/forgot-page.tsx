// Asks for a mail with a password link.

import type { ParleyClient } from "@parley/client/browser";
import { Field, type Submit } from "../../../ui/form.tsx";
import { useAction } from "../../../ui/hooks.ts";
import type { Closable } from "../../../ui/modal.tsx";
import { Alert, PrimaryButton, QuietButton, Status } from "../../../ui/parts.tsx";
import { VisitorForm } from "../visitor.tsx";
import { t } from "./texts.ts";

export function ForgotPage({ client, onClose }: Closable & { readonly client: ParleyClient }) {
  const { run, isBusy, status, problem } = useAction();
  const sent = t("forgot.sent");
  const submit: Submit = (value) =>
    run(() => client.call("forgotPassword", { name: value("name") }), sent);
  return (
    <VisitorForm lead={t("forgot.lead")} onSubmit={submit}>
      <Field label={t("forgot.name")} name="name" autoCapitalize="none" required autoFocus />
      <Alert text={problem} />
      <Status className="greeting" text={status} />
      <PrimaryButton type="submit" label={t("forgot.send")} disabled={isBusy} />
      <QuietButton label={t("forgot.back")} onClick={onClose} />
    </VisitorForm>
  );
}
