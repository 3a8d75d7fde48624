// The first screen of an empty instance: the team, its owner, who may join, and the link for them.

import {
  invitePath,
  LIMITS,
  newSecret,
  type ParleyClient,
  RegistrationMode,
} from "@parley/client/browser";
import { type ReactNode, useState } from "react";
import { type SavedSignIn, saveSignIn } from "../../../chat/local-storage.ts";
import { setBrand } from "../../../chat/team.ts";
import { CopyButton } from "../../../ui/copy-button.tsx";
import { Field, LinkField, Switch } from "../../../ui/form.tsx";
import { DAY_MS } from "../../../ui/format.ts";
import { useAction } from "../../../ui/hooks.ts";
import { Alert, Button, PrimaryButton } from "../../../ui/parts.tsx";
import { navigate } from "../../../ui/route.ts";
import { createOrJoinGeneral } from "../../rooms/lively-rooms.ts";
import { Credentials, newAccountIn } from "../credentials.tsx";
import { signInOf, VisitorForm } from "../visitor.tsx";
import { LogoField } from "./logo-field.tsx";
import { t } from "./texts.ts";

const INVITE_MS = 30 * DAY_MS;

interface SetupPageProps {
  readonly client: ParleyClient;
  readonly notices: ReactNode;
  readonly needsToken: boolean;
  readonly onSignedIn: (signIn: SavedSignIn, roomId?: number) => void;
}

export function SetupPage({ client, notices, needsToken, onSignedIn }: SetupPageProps) {
  const { run, isBusy, problem } = useAction();
  const [logo, setLogo] = useState<Uint8Array>();
  // Each step is kept, so that another try goes on where one has failed.
  const [done, setDone] = useState<{ signIn: SavedSignIn; roomId?: number; link?: string }>();
  const create = async (value: (name: string) => string) => {
    const signIn = done?.signIn ?? signInOf(client, await client.register(newAccountIn(value)));
    // Somebody else was quicker.
    if (!client.account?.owner) return onSignedIn(signIn);
    saveSignIn(signIn);
    setDone({ signIn });
    const mode = value("open")
      ? RegistrationMode.REGISTRATION_MODE_OPEN
      : RegistrationMode.REGISTRATION_MODE_INVITE_ONLY;
    await client.call("setRegistration", { mode });
    const { revision } = await client.call("updateTeam", { name: value("team"), logo });
    setBrand(value("team").trim(), logo ? revision : 0);
    const [roomId, secret] = [(await createOrJoinGeneral(client)).room?.id ?? 0, newSecret()];
    await client.call("setRoomRules", { roomId, isDefault: true });
    await client.call("createInvite", { roomId, secret, ttlMs: INVITE_MS });
    setDone({ signIn, roomId, link: location.origin + invitePath(secret) });
  };
  if (done?.link) {
    const openImport = () => {
      onSignedIn(done.signIn, done.roomId);
      navigate({ view: "admin", screen: "import", roomId: 0, seq: 0, thread: 0 });
    };
    return (
      <VisitorForm lead={t("setup.ready")} onSubmit={() => onSignedIn(done.signIn, done.roomId)}>
        <LinkField label={t("setup.link")} link={done.link} />
        <CopyButton text={done.link} label={t("setup.copy")} />
        <PrimaryButton type="submit" label={t("setup.open")} />
        <Button label={t("setup.import")} onClick={openImport} />
      </VisitorForm>
    );
  }
  return (
    <VisitorForm lead={t("setup.lead")} onSubmit={(value) => run(() => create(value))}>
      {notices}
      <Field
        label={t("setup.team")}
        name="team"
        maxLength={LIMITS.teamNameBytesMax}
        required
        autoFocus
      />
      <LogoField label={t("setup.logo")} run={run} onLogo={setLogo} />
      <Credentials isNew needsToken={needsToken} autoFocus={false} />
      <Switch label={t("setup.anyone")} name="open" defaultChecked={!needsToken} />
      <Alert text={problem} />
      <PrimaryButton type="submit" label={t("setup.create")} disabled={isBusy} />
    </VisitorForm>
  );
}
