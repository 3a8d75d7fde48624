// What a token's scopes allow, as an admin reads it before agreeing.
import { BotScope } from "@parley/client/browser";
import { t } from "./texts.ts";

export function Allowed({ scopes }: { readonly scopes: readonly BotScope[] }) {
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
        {scopes.map((scope) => (
          <li key={scope}>{texts.get(scope)}</li>
        ))}
      </ul>
    </div>
  );
}
