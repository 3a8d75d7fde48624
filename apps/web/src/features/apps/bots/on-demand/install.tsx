// The consent screen of OAuth 2.0. It leads only to an address that the servers have accepted.
import type { AuthorizeAppResponse } from "@parley/client/browser";
import { useState } from "react";
import { useChat } from "../../../../ui/chat-context.ts";
import { Form } from "../../../../ui/form.tsx";
import { personName } from "../../../../ui/format.ts";
import { useAction, useLoaded } from "../../../../ui/hooks.ts";
import { Alert, Button, PrimaryButton } from "../../../../ui/parts.tsx";
import { Allowed } from "./scopes.tsx";
import { t } from "./texts.ts";

export function InstallView() {
  const query = new URLSearchParams(location.search);
  const id = query.get("client_id")?.trim() ?? "";
  const asked = { redirectUri: query.get("redirect_uri") ?? "", state: query.get("state") };
  return (
    <section className="sign-in">
      {/^[1-9]\d{0,14}$/.test(id) ? (
        <Consent botId={Number(id)} {...asked} />
      ) : (
        <Refusal text={t("install.badLink")} />
      )}
    </section>
  );
}

interface Asked {
  readonly botId: number;
  readonly redirectUri: string;
  /** It goes back to the app as it is. */
  readonly state: string | null;
}

function Consent({ botId, redirectUri, state }: Asked) {
  const { client } = useChat();
  const authorize = () => client.call("authorizeApp", { botId, redirectUri });
  const load = async () => ({
    ...(await authorize()),
    ...(await client.call("getAccount", { accountId: botId })),
  });
  const { value: offer, problem: refusal, reload } = useLoaded(load, botId);
  const { run, isBusy, problem } = useAction();
  const [hasChanged, setHasChanged] = useState(false);
  if (offer === undefined) return refusal && <Refusal text={refusal} />;
  const goBack = (name: "code" | "error", value: string) => {
    const url = new URL(offer.redirectUri);
    url.searchParams.set(name, value);
    if (state !== null) url.searchParams.set("state", state);
    location.assign(url);
  };
  // The first code may have expired while the admin was reading.
  const allow = () =>
    run(async () => {
      const current = await authorize();
      if (termsOf(current) === termsOf(offer)) return goBack("code", current.code);
      setHasChanged(true);
      reload();
    });
  return (
    <Form onSubmit={allow}>
      <h1>{t("install.title", { name: offer.account ? personName(offer.account) : "" })}</h1>
      <Allowed scopes={offer.scopes} consent={offer.consent} />
      <p>{t("install.goesTo", { host: new URL(offer.redirectUri).host })}</p>
      <Alert text={problem || (hasChanged ? t("install.changed") : "")} />
      <PrimaryButton type="submit" label={t("install.allow")} disabled={isBusy} />
      <Button label={t("app.cancel")} onClick={() => goBack("error", "access_denied")} />
    </Form>
  );
}

/** What the admin agrees to. The app's maker can change the manifest while the page is open. */
function termsOf({ scopes, consent, redirectUri }: AuthorizeAppResponse): string {
  return JSON.stringify([scopes, consent, redirectUri]);
}

function Refusal({ text }: { readonly text: string }) {
  return (
    <Form onSubmit={() => {}}>
      <h1>{t("install.refused")}</h1>
      <Alert text={text} />
    </Form>
  );
}
