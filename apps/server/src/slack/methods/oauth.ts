// The second half of installing by OAuth 2.0: an app exchanges an admin's code for a token.
import { randomBytes } from "node:crypto";
import { redeem } from "@parley/chat/apps";
import { slackScopesOf } from "@parley/slack/manifest";
import { textOf } from "@parley/slack/values";
import { method, NO_EFFECT, REFUSED, USED } from "../declare.ts";
import { SlackError, saying } from "../errors.ts";
import { idOf, TEAM_ID } from "../ids.ts";
import { teamNameOf } from "../objects.ts";

/** Its caller is the holder of a client secret. */
export const EXCHANGE_CODE = method(
  "oauth.v2.access",
  {
    ...{ client_id: USED, client_secret: USED, code: USED, redirect_uri: USED, grant_type: USED },
    code_verifier: NO_EFFECT,
    refresh_token: REFUSED,
  },
  async (call) => {
    const { bots, caller, args } = call;
    const botId = caller.identity.accountId;
    if ((textOf(args.grant_type) || "authorization_code") !== "authorization_code") {
      throw new SlackError("invalid_grant_type");
    }
    await bots.becomeCurrent(caller);
    const consent = redeem(bots, botId, textOf(args.code), args.redirect_uri);
    if (typeof consent === "string") throw new SlackError(consent);
    const secret = randomBytes(24).toString("hex");
    const made = bots.install(consent, secret, caller);
    await saying({ ID_REUSED: "code_already_used", PERMISSION_DENIED: "access_denied" }, made);
    return {
      access_token: `xoxb-${secret}`,
      token_type: "bot",
      scope: slackScopesOf((scope) => consent.scopes.includes(scope)),
      app_id: idOf("A", botId),
      bot_user_id: idOf("U", botId),
      team: { id: TEAM_ID, name: teamNameOf(call) },
      authed_user: { id: idOf("U", consent.admin.accountId) },
      is_enterprise_install: false,
    };
  },
);
