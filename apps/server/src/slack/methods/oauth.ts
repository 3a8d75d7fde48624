// The second half of installing by OAuth 2.0: an app exchanges an admin's code for a token.
import { randomBytes } from "node:crypto";
import type { Consent } from "@parley/chat/apps";
import { BotTokenKind } from "@parley/protocol";
import { slackScopesOf } from "@parley/slack/manifest";
import { textOf } from "@parley/slack/values";
import type { Call } from "../call.ts";
import { method, NO_EFFECT, REFUSED, USED } from "../declare.ts";
import { SlackError, saying } from "../errors.ts";
import { idOf, TEAM_ID } from "../ids.ts";
import { teamNameOf } from "../objects.ts";

const { BOT_TOKEN_KIND_API: API } = BotTokenKind;

function consentIn({ bots, caller }: Call, code: string): Consent {
  const [content = Buffer.of(), seal = Buffer.of()] = code
    .split(".", 2)
    .map((part) => Buffer.from(part, "hex"));
  const isOurs = bots.isSealed(caller.identity.accountId, content, seal);
  // Tickets, triggers and ephemeral messages have the same seal.
  if (!isOurs || !content.toString().startsWith('{"use":"consent"')) {
    throw new SlackError("invalid_code");
  }
  return JSON.parse(content.toString());
}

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
    const { sessionId, scopes, redirectUri, untilMs, requestId } = consentIn(
      call,
      textOf(args.code),
    );
    const admin = bots.accessCache.signIn(sessionId);
    if (admin === undefined || untilMs < bots.clock.wallMs()) throw new SlackError("code_expired");
    if (redirectUri !== "" && redirectUri !== args.redirect_uri) {
      throw new SlackError("bad_redirect_uri");
    }
    const secret = randomBytes(24).toString("hex");
    const made = bots.call(
      "createBotToken",
      { botId, kind: API, secret, scopes, requestId },
      { ...caller, identity: admin },
    );
    await saying({ ID_REUSED: "code_already_used", PERMISSION_DENIED: "access_denied" }, made);
    return {
      access_token: `xoxb-${secret}`,
      token_type: "bot",
      scope: slackScopesOf((scope) => scopes.includes(scope)),
      app_id: idOf("A", botId),
      bot_user_id: idOf("U", botId),
      team: { id: TEAM_ID, name: teamNameOf(call) },
      authed_user: { id: idOf("U", admin.accountId) },
      is_enterprise_install: false,
    };
  },
);
