// All that an app may do and get, as an admin reads it before agreeing.
import { type AppConsent, BotScope } from "@parley/client/browser";
import { t } from "./texts.ts";

interface Props {
  readonly scopes: readonly BotScope[];
  readonly consent?: AppConsent | undefined;
}

export function Allowed({ scopes, consent }: Props) {
  const all = [...scopes, ...(consent?.eventScopes ?? [])];
  const texts = new Map<BotScope, string>([
    [BotScope.BOT_SCOPE_WRITE, t("manifest.write")],
    [BotScope.BOT_SCOPE_READ, t("manifest.read")],
    [BotScope.BOT_SCOPE_REACT, t("manifest.react")],
    [BotScope.BOT_SCOPE_FILES, t("manifest.files")],
    [BotScope.BOT_SCOPE_PEOPLE, t("manifest.people")],
    [BotScope.BOT_SCOPE_JOIN, t("manifest.join")],
    [BotScope.BOT_SCOPE_EMAIL, t("manifest.email")],
    [BotScope.BOT_SCOPE_PINS, t("manifest.pins")],
    [BotScope.BOT_SCOPE_ROOMS, t("manifest.rooms")],
  ]);
  return (
    <div className="allowed">
      <b>{t("manifest.may")}</b>
      <ul>
        {all.map((scope) => (
          <li key={scope}>{texts.get(scope)}</li>
        ))}
        {consent?.mentions && <li>{t("manifest.mentions")}</li>}
        {consent?.messageShortcuts && <li>{t("manifest.chosenMessages")}</li>}
      </ul>
    </div>
  );
}
