// What signing up needs, on the command line and in the terminal chat.

import { inviteSecretIn } from "@parley/client";
import { UsageError } from "@parley/platform/usage-error";
import { RegistrationMode } from "@parley/protocol";
import { option } from "../framework/entry.ts";

export const MODES = {
  open: RegistrationMode.REGISTRATION_MODE_OPEN,
  "invite-only": RegistrationMode.REGISTRATION_MODE_INVITE_ONLY,
  closed: RegistrationMode.REGISTRATION_MODE_CLOSED,
} as const;

export const MODE_NAMES = Object.keys(MODES) as (keyof typeof MODES)[];

export const INVITE = option(
  "--invite <link>",
  "invite link, if sign-up needs one (- for standard input)",
);

export function registrationText(mode: RegistrationMode): string {
  if (mode === MODES.closed) return "Registration is closed: no one can sign up.";
  if (mode !== MODES["invite-only"]) return "Registration is open: anyone can sign up.";
  return "Registration is invite-only: you need an invite link to sign up.";
}

export function inviteSecretOf(link: string): string {
  const secret = inviteSecretIn(link);
  if (secret === undefined) {
    throw new UsageError("That isn't an invite link. It should end in /join# and a long code.");
  }
  return secret;
}
