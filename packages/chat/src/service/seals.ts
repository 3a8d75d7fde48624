// Seals texts with AES-GCM. The key is in the state, so that it needs no setting up. With a secret
// from the operator on top, a copy of the data or a backup can't open them.
import { createCipheriv, createDecipheriv, createHmac } from "node:crypto";
import { Secret, TOTP } from "otpauth";
import { NOBODY } from "../actor.ts";
import type { AskedNode, Caller, Secrets } from "../asked-node.ts";
import { CACHED_SEAL_KEY } from "../features/second-factor.ts";
import { invariant } from "../invariant.ts";

const CIPHER = "aes-256-gcm";
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

export class Seals implements Secrets {
  readonly #node: AskedNode;
  readonly #secret: string;

  constructor(node: AskedNode, operatorsSecret = "") {
    this.#node = node;
    this.#secret = operatorsSecret;
  }

  async seal(purpose: string, text: string, caller: Caller): Promise<string> {
    const node = this.#node;
    if (!CACHED_SEAL_KEY.in(node.accessCache).has(0)) {
      await node.submit(
        node.command("createSealKey", { key: node.randomBytes(32) }, NOBODY),
        caller,
      );
    }
    const nonce = node.randomBytes(NONCE_BYTES);
    const cipher = createCipheriv(CIPHER, this.#keyFor(purpose, this.#secret), nonce);
    const parts = [nonce, cipher.update(text), cipher.final(), cipher.getAuthTag()];
    return Buffer.concat(parts).toString("base64url");
  }

  /** What was sealed before the operator added a secret still opens. */
  open(purpose: string, sealed: string): string | undefined {
    const bytes = Buffer.from(sealed, "base64url");
    return this.#open(purpose, bytes, this.#secret) ?? this.#open(purpose, bytes, "");
  }

  stepOf(secret: string, code: string): number {
    const timestamp = this.#node.wallMs();
    const ahead = TOTP.validate({
      token: code,
      secret: Secret.fromBase32(secret),
      digits: 6,
      timestamp,
    });
    return ahead === null ? 0 : TOTP.counter({ timestamp }) + ahead;
  }

  #open(purpose: string, bytes: Buffer, secret: string): string | undefined {
    try {
      const [key, nonce] = [this.#keyFor(purpose, secret), bytes.subarray(0, NONCE_BYTES)];
      const cipher = createDecipheriv(CIPHER, key, nonce, { authTagLength: TAG_BYTES });
      cipher.setAuthTag(bytes.subarray(-TAG_BYTES));
      return `${Buffer.concat([cipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES)), cipher.final()])}`;
    } catch {
      return undefined;
    }
  }

  #keyFor(purpose: string, secret: string): Buffer {
    const key = CACHED_SEAL_KEY.in(this.#node.accessCache).get(0);
    invariant(key !== undefined, "the state has a key for seals");
    return createHmac("sha256", key).update(`${purpose}\0${secret}`).digest();
  }
}
