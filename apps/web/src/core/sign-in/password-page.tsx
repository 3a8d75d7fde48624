// Where a password reset link leads.
import type { SavedSignIn } from "../../chat/local-storage.ts";
import { PasswordField, type Submit } from "../../ui/form.tsx";
import { useAction } from "../../ui/hooks.ts";
import type { Closable } from "../../ui/modal.tsx";
import { Alert, PrimaryButton, QuietButton } from "../../ui/parts.tsx";
import { t } from "./later-texts.ts";
import { usePasswordSignIn } from "./password-sign-in.tsx";
import { useVisitor, VisitorForm } from "./visitor.tsx";

interface PasswordPageProps extends Closable {
  readonly secret: string;
  readonly onSignedIn: (signIn: SavedSignIn) => void;
}

export function PasswordPage({ secret, onSignedIn, onClose }: PasswordPageProps) {
  const { client } = useVisitor();
  const { run, isBusy, problem } = useAction();
  const { signIn, secondStep } = usePasswordSignIn((saved) => {
    onSignedIn(saved);
    onClose();
  });
  const reset = async (newPassword: string) => {
    if (client === undefined) return;
    const { username } = await client.call("usePasswordLink", { secret, newPassword });
    await signIn(client, username, newPassword);
  };
  const submit: Submit = (value) => run(() => reset(value("password")));
  if (secondStep) return secondStep;
  return (
    <VisitorForm lead={t("passwordLink.lead")} onSubmit={submit}>
      <PasswordField label={t("passwordLink.new")} isNew />
      <Alert text={problem} />
      <PrimaryButton type="submit" label={t("passwordLink.set")} disabled={isBusy} />
      <QuietButton label={t("passwordLink.leave")} onClick={onClose} />
    </VisitorForm>
  );
}
