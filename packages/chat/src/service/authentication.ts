// From a bearer token to an identity, out of memory. Only an unknown token costs a wait: the node
// may be behind the one that gave the token out (P4).
import { LIMITS, ParleyError } from "@parley/protocol";
import { hexOf, NO_BYTES } from "../bytes.ts";
import { invalid } from "../checks.ts";
import { cleanUsername, foldName, validateSecret } from "../text.ts";
import type { Identity } from "./context.ts";
import { becomeCurrent, type Patience, type Progress } from "./freshness.ts";
import type { Clock, Sha256 } from "./ports.ts";
import type { Renewals } from "./renewals.ts";
import type { Replica } from "./replica.ts";

/** A token has 43 bytes; anything much longer is not one. */
const TOKEN_LENGTH_MAX = 256;
const utf8 = new TextEncoder();

export class Authentication {
  readonly #replica: Progress & Pick<Replica, "accessCache">;
  readonly #clock: Clock;
  readonly #sha256: Sha256;
  readonly #renewals: Pick<Renewals, "noteUse">;

  constructor(
    replica: Progress & Pick<Replica, "accessCache">,
    clock: Clock,
    sha256: Sha256,
    renewals: Pick<Renewals, "noteUse">,
  ) {
    this.#replica = replica;
    this.#clock = clock;
    this.#sha256 = sha256;
    this.#renewals = renewals;
  }

  hashOf(token: string): Uint8Array {
    return this.#sha256(utf8.encode(token));
  }

  /** An empty secret has an empty hash. Throws INVALID_ARGUMENT for a malformed one. */
  hashOfSecret(secret: string): Uint8Array {
    return secret === "" ? NO_BYTES : this.hashOf(validateSecret(secret));
  }

  /** What this node knows of the token now; undefined = nothing, or it has expired. It is a use. */
  lookUp(token: string): Identity | undefined {
    if (token === "" || token.length > TOKEN_LENGTH_MAX) return undefined;
    const identity = this.byHash(this.hashOf(token));
    if (identity !== undefined) this.#renewals.noteUse(identity.sessionId);
    return identity;
  }

  byHash(tokenHash: Uint8Array): Identity | undefined {
    const { accessCache } = this.#replica;
    const found = accessCache.authenticate(hexOf(tokenHash));
    return found && accessCache.session(found.sessionId);
  }

  /**
   * Looks again after catching up with the cluster. If catching up fails, its error stands:
   * UNAUTHENTICATED would make a client forget a token that another node knows.
   */
  async lookUpCurrent(token: string, patience: Patience): Promise<Identity> {
    if (token === "" || token.length > TOKEN_LENGTH_MAX) throw unauthenticated();
    const seen = this.#replica.appliedRevision;
    await becomeCurrent(this.#replica, this.#clock, patience);
    const identity = this.#replica.appliedRevision > seen ? this.lookUp(token) : undefined;
    if (identity === undefined) throw unauthenticated();
    return identity;
  }

  /** For the token behind a connection. Any other end of it arrives as an access change. */
  isExpired({ sessionId, expiresAtMs }: Identity): boolean {
    const { accessCache } = this.#replica;
    const { ageMs } = accessCache.time;
    return expiresAtMs <= ageMs && (accessCache.session(sessionId)?.expiresAtMs ?? 0) <= ageMs;
  }

  /** An open connection is a use of its token. Returns false once that has expired. */
  keepAlive(identity: Identity): boolean {
    this.#renewals.noteUse(identity.sessionId);
    return !this.isExpired(identity);
  }
}

export function unauthenticated(): ParleyError {
  return new ParleyError("UNAUTHENTICATED", "the token is missing, unknown or expired");
}

/** The form under which a username is unique; INVALID_ARGUMENT for what can't be one. */
export function usernameKeyOf(typed: string): string {
  const username = cleanUsername(typed);
  // A UTF-16 unit has at least one byte: this bounds the work of folding.
  if (username === "" || username.length > LIMITS.usernameBytesMax) {
    throw invalid("that isn't a valid username", "username");
  }
  return foldName(username);
}
