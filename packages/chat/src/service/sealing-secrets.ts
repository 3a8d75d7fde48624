// The text of a sealing secret's file. After a rotation, it also lists secrets that only decrypt.
// So one file opens every backup, and changing it is one atomic write.

const DECRYPTS_ONLY = "\nonly-for-decrypting: ";

/** A function, if it can change while the node runs. */
export type SealingText = string | (() => string);

/** The first one encrypts. It is empty if there is no secret. */
export function sealingSecretsIn(source: SealingText = ""): [string, ...string[]] {
  const text = typeof source === "string" ? source : source();
  const [current = "", ...others] = text.split(DECRYPTS_ONLY).map((secret) => secret.trim());
  return [current, ...others];
}

export function formatSealingSecrets(secrets: readonly string[]): string {
  return [...new Set(secrets)].join(DECRYPTS_ONLY);
}
