import { type CallResult, LIMITS, RegistrationMode } from "@parley/client/browser";
import { useState } from "react";
import { keeping, type SavedSignIn } from "../../chat/local-storage.ts";
import { outage } from "../../text/problem-text.ts";
import { Field, PasswordField, type Submit } from "../../ui/form.tsx";
import { useAction, useLoaded, useStore } from "../../ui/hooks.ts";
import { Alert, PrimaryButton, QuietButton, Status } from "../../ui/parts.tsx";
import { Added } from "../additions.tsx";
import { invitation } from "../rooms/invitation.ts";
import { joinLiveliest } from "../rooms/lively-rooms.ts";
import { deviceName } from "./device.ts";
import { t } from "./later-texts.ts";
import { logIn, signInOf, useVisitor, VisitorForm } from "./visitor.tsx";

interface SignInPageProps {
  readonly notice: string;
  /** The secret of an invite. */
  readonly invite: string | undefined;
  /** `roomId` is the room that the invite led to, if any. */
  readonly onSignedIn: (signIn: SavedSignIn, roomId?: number) => void;
}

export function SignInPage({ notice, invite = "", onSignedIn }: SignInPageProps) {
  const { client, isOffline } = useVisitor();
  const hasNoNetwork = useStore(outage) === "offline";
  const ask = async () => client?.call("getRegistration", { inviteSecret: invite });
  const { value: registration, reload } = useLoaded(ask, client);
  const { run, isBusy, problem, dismiss } = useAction();
  const [wantsNew, setWantsNew] = useState(invite !== "");
  const refusal = registration && refusalOf(registration);
  const isNew = wantsNew && !refusal;
  const keepsNothing = useStore(keeping) === "forbidden";
  const enter = async (value: (name: string) => string) => {
    const [username, password] = [value("username").trim(), value("password")];
    if (client === undefined) return;
    if (!isNew) return onSignedIn(await logIn(client, username, password));
    const inviteSecret = registration && !registration.invite ? "" : invite;
    const optional = { displayName: value("name").trim(), setupToken: value("setup").trim() };
    const request = { username, password, inviteSecret, device: deviceName(), ...optional };
    const response = await client.register(request);
    const roomId = response.room?.id ?? (await joinLiveliest(client).catch(() => 0));
    onSignedIn(signInOf(client, response), roomId);
  };
  const submit: Submit = async (value) => {
    // A refusal may mean that the rules for signing up have changed.
    if (!(await run(() => enter(value))) && isNew) await reload();
  };
  const toggle = () => {
    setWantsNew(!isNew);
    dismiss();
  };
  return (
    <VisitorForm lead={t("signIn.lead")} onSubmit={submit}>
      <Added to="signedOut" notice={notice} />
      <Status text={notice} />
      {keepsNothing && <Status text={t("signIn.keepsNothing")} />}
      {invite !== "" && registration && (
        <Status
          className={registration.invite ? "greeting" : "notice"}
          text={invitation(registration.invite)}
        />
      )}
      <Credentials isNew={isNew} />
      {isNew && registration?.setupTokenNeeded && (
        <Field label={t("signIn.setupToken")} name="setup" required />
      )}
      <Alert text={problem} />
      {isOffline && <Status text={t(hasNoNetwork ? "outage.offline" : "signIn.offline")} />}
      <PrimaryButton
        type="submit"
        label={t(isNew ? "signIn.create" : "signIn.enter")}
        disabled={isBusy}
      />
      {refusal ? (
        <p className="hint">{refusal}</p>
      ) : (
        <QuietButton label={t(isNew ? "signIn.haveAccount" : "signIn.newHere")} onClick={toggle} />
      )}
    </VisitorForm>
  );
}

function Credentials({ isNew }: { readonly isNew: boolean }) {
  const least = LIMITS.passwordBytesMin;
  return (
    <>
      <Field
        label={t("signIn.username")}
        hint={isNew ? t("signIn.usernameHint") : ""}
        name="username"
        autoComplete="username"
        autoCapitalize="none"
        spellCheck={false}
        required
        maxLength={LIMITS.usernameBytesMax}
        autoFocus
      />
      {isNew && (
        <Field
          label={t("signIn.name")}
          hint={t("signIn.nameHint")}
          name="name"
          autoComplete="name"
          maxLength={LIMITS.displayNameBytesMax}
        />
      )}
      <PasswordField
        label={t("signIn.password")}
        isNew={isNew}
        hint={isNew ? t("signIn.passwordHint", { least }) : ""}
      />
    </>
  );
}

/** Why this visitor can't sign up. Empty if they can. */
function refusalOf({ mode, invite }: CallResult<"getRegistration">): string {
  if (mode === RegistrationMode.REGISTRATION_MODE_OPEN) return "";
  if (mode !== RegistrationMode.REGISTRATION_MODE_INVITE_ONLY) return t("signIn.closed");
  return invite === undefined ? t("signIn.inviteOnly") : "";
}
