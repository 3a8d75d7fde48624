// Backups in the age format. Servers hold only public keys.
import { createReadStream, readFileSync, writeFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { Decrypter, Encrypter, generateX25519Identity, identityToRecipient } from "age-encryption";
import { UsageError } from "../cli/usage-error.ts";
import { codeOf, reasonOf } from "../platform/errors.ts";

const MAGIC = "age-encryption.org/";

/** Writes a private key as `age-keygen` does. Returns its public key. */
export async function writeKey(path: string): Promise<string> {
  const identity = await generateX25519Identity();
  const recipient = await identityToRecipient(identity);
  try {
    const options = { flag: "wx", mode: 0o600, flush: true };
    writeFileSync(path, `# public key: ${recipient}\n${identity}\n`, options);
  } catch (cause) {
    const code = codeOf(cause);
    const why =
      code === "EEXIST" ? "exists, and backups may need it" : `can't be written (${code})`;
    throw new UsageError(`${path} ${why}. Choose another file.`);
  }
  return recipient;
}

export function encrypterFor(recipients: readonly string[]): Encrypter {
  const encrypter = new Encrypter();
  for (const recipient of recipients) {
    try {
      encrypter.addRecipient(recipient);
    } catch {
      throw new Error(
        `${recipient.slice(0, 16)}… in backup.encrypt_to is mistyped. Copy the public key again, and restart.`,
      );
    }
  }
  return encrypter;
}

export async function isEncrypted(path: string): Promise<boolean> {
  return (await text(createReadStream(path, { end: MAGIC.length - 1 }))) === MAGIC;
}

export function decrypterFor(keyFile: string): Decrypter {
  const decrypter = new Decrypter();
  try {
    const identities = readFileSync(keyFile, "utf8").match(/AGE-SECRET-KEY-\S+/g) ?? [""];
    for (const identity of identities) decrypter.addIdentity(identity);
  } catch (cause) {
    // The library's message may quote the key.
    const isUnread = cause instanceof Error && "syscall" in cause;
    const why = isUnread ? `can't be read (${codeOf(cause)})` : "holds no valid private key";
    throw new UsageError(
      `The --identity file ${why}. Use the one that \`parley backup-key\` wrote.`,
    );
  }
  return decrypter;
}

/** `name` is what errors call the backup. */
export async function* decrypt(
  path: string,
  name: string,
  decrypter: Decrypter,
): AsyncIterable<Uint8Array> {
  const file = createReadStream(path);
  try {
    yield* await decrypter.decrypt(ReadableStream.from<Uint8Array>(file));
  } catch (cause) {
    throw new Error(
      reasonOf(cause).includes("no identity matched")
        ? `${name} was encrypted for another key. Pass that key with --identity.`
        : `${name} is damaged (${reasonOf(cause)}). Use another backup.`,
    );
  } finally {
    file.destroy();
  }
}
