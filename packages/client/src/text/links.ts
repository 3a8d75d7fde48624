// Invite and password links. They name no node, so they work on all. The secret is in the fragment,
// which browsers do not send, so it reaches no log.
import { LIMITS } from "@parley/protocol";
import { platformRandom } from "../platform.ts";
import type { Random } from "../ports.ts";

/** 192 bits, which need no base64 padding. */
const SECRET_BYTES = 24;

/** A secret that nobody can guess, for a link. */
export function newSecret(random: Random = platformRandom): string {
  const base64 = btoa(String.fromCharCode(...random.bytes(SECRET_BYTES)));
  return base64.replaceAll("+", "-").replaceAll("/", "_");
}

/** The path of an invite link. */
export function invitePath(secret: string): string {
  return `/join#${secret}`;
}

/** The path of a password reset link. */
export function passwordPath(secret: string): string {
  return `/password#${secret}`;
}

/** The secret in a password link or its path, if valid. */
export function passwordSecretIn(link: string): string | undefined {
  return secretAfter("/password", link);
}

/** The secret in an invite link or its path, if valid. */
export function inviteSecretIn(link: string): string | undefined {
  return secretAfter("/join", link);
}

function secretAfter(path: string, link: string): string | undefined {
  const { secretCharactersMin: min, secretCharactersMax: max } = LIMITS;
  const match = /^(?:https?:\/\/[^/#]*)?(\/[a-z-]+)\/?#([A-Za-z0-9_-]+)$/.exec(link.trim());
  const secret = match?.[1] === path ? (match[2] ?? "") : "";
  return secret.length >= min && secret.length <= max ? secret : undefined;
}
