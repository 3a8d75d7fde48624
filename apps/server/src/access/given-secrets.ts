// Secrets that the operator gives in a file, or else in the environment.
import { readFileSync } from "node:fs";
import { reasonOf } from "@parley/platform/errors";
import type { ClusterConfig, ServerNode } from "../config/load.ts";
import { decode } from "../config/source.ts";
import { SecretError } from "./secrets.ts";

/** Throws a SecretError if the file can't be read, or if there is neither. */
function givenSecret(setting: string, file: string | undefined, variable: string): string {
  let secret = process.env[variable] ?? "";
  try {
    if (file !== undefined) secret = decode(readFileSync(file));
  } catch (cause) {
    throw new SecretError(`${setting}: ${file} cannot be read (${reasonOf(cause)})`);
  }
  if (secret.trim() !== "") return secret.trim();
  throw new SecretError(file ? `${setting}: ${file} is empty` : `set ${setting} or ${variable}`);
}

/** Each is empty if nothing needs it. A witness needs none. */
export function secretsOf(
  { signOn, mail, sealingSecretFile }: ClusterConfig,
  { isWitness }: ServerNode,
) {
  const secretIf = (isNeeded: unknown, ...where: Parameters<typeof givenSecret>) =>
    isNeeded && !isWitness ? givenSecret(...where) : "";
  const hasSealing = sealingSecretFile ?? process.env.PARLEY_SEALING_SECRET;
  return {
    signOn: secretIf(
      signOn,
      "sign_on.client_secret_file",
      signOn?.client_secret_file,
      "PARLEY_SIGN_ON_SECRET",
    ),
    mail: secretIf(
      mail?.username,
      "mail.password_file",
      mail?.password_file,
      "PARLEY_MAIL_PASSWORD",
    ),
    sealing: secretIf(
      hasSealing,
      "sealing_secret_file",
      sealingSecretFile,
      "PARLEY_SEALING_SECRET",
    ),
  };
}
