// Reads what a provider says about somebody, and holds it against the configuration.
import type { Claims } from "@parley/chat/asked-node";
import { signOnFailed } from "@parley/chat/features/sign-on";
import { GOOGLE, type SignOnConfig } from "../config/company.ts";

type Said = Readonly<Record<string, unknown>>;

export function textOf(claim: unknown): string {
  return typeof claim === "string" ? claim : "";
}

/** Throws SIGN_ON_FAILED for somebody who may not come in. */
export function readClaims(config: SignOnConfig, idToken: Said, userInfo: Said = {}): Claims {
  const said = { ...userInfo, ...idToken };
  const [issuer, subject, typed] = [textOf(said.iss), textOf(said.sub), textOf(said.email)];
  // Entra says it in a claim of its own. Some providers send the truth as a text.
  const vouches = (one: Said) =>
    one.email === typed && String(one.email_verified ?? one.xms_edov) === "true";
  const email = config.trust_email || [idToken, userInfo].some(vouches) ? typed : "";
  // Anybody can open a Google account with their address at work, and keep it after leaving.
  checkDomain(
    config,
    issuer === GOOGLE ? textOf(said.hd) : email.slice(email.lastIndexOf("@") + 1),
    typed,
    email,
  );
  const claimed = said[config.groups_claim] ?? undefined;
  const groups = claimed === undefined ? undefined : [claimed].flat().map(textOf).filter(Boolean);
  const isIn = (named?: readonly string[]) => groups && named?.some((one) => groups.includes(one));
  return {
    identity: { issuer, subject, objectId: textOf(idToken.oid) || subject },
    session: textOf(idToken.sid),
    login: textOf(said.preferred_username) || typed,
    name: textOf(said.name) || `${textOf(said.given_name)} ${textOf(said.family_name)}`,
    email,
    groups,
    // Providers leave an empty list out. Entra also does so with a long one, and says so.
    admin:
      isIn(config.admin_groups) ?? (config.admin_groups && !said._claim_names ? false : undefined),
    guest: isIn(config.guest_groups),
    needsGroups: config.guest_groups !== undefined,
  };
}

function checkDomain(
  { allowed_domains: allowed }: SignOnConfig,
  domain: string,
  typed: string,
  verified: string,
): void {
  if (allowed === undefined || (verified.includes("@") && allowed.includes(domain.toLowerCase())))
    return;
  if (typed === "")
    throw signOnFailed("The provider sent no email address. Ask an admin to add the email claim.");
  if (verified === "")
    throw signOnFailed(
      "The provider hasn't verified your email address. Verify it there, or ask an admin.",
    );
  throw signOnFailed(`Sign in with your account at ${allowed.join(" or ")}.`);
}
