// Who is signed in, and when a refused token really means "signed out".
import { type Account, ParleyError, type Welcome } from "@parley/protocol";
import { Listeners } from "../waiting.ts";
import type { Link } from "./link.ts";

export class SignIn {
  readonly onSignedOut = new Listeners<ParleyError>();
  readonly #onChange: () => void;
  token: string;
  account: Account | undefined;
  /** The revision at which the token was made. A node that is not there yet can't know it. */
  #revision: number;

  constructor(token: string, revision: number, onChange: () => void) {
    this.token = token;
    this.#revision = revision;
    this.#onChange = onChange;
  }

  /** Switches to another token; "" signs out. */
  use(token: string, revision = 0, account?: Account): void {
    this.token = token;
    this.account = account;
    this.#revision = revision;
    this.#onChange();
  }

  /** Whether the node may simply not have applied the sign-in yet. */
  isLagging({ welcome }: Link, token: string): boolean {
    if (welcome === undefined || !this.#isCurrent(token)) return false;
    return welcome.account === undefined && welcome.revision < this.#revision;
  }

  onWelcome(link: Link, { account }: Welcome): void {
    if (!this.#isCurrent(link.token)) return;
    if (account !== undefined) this.account = account;
    // The answer to an earlier hello says nothing about the current token.
    else if (link.settled && this.isEndedBy(link, link.token)) this.refused(link.token);
  }

  /** Whether the node's refusal of `token` ends this sign-in. */
  isEndedBy(link: Link, token: string): boolean {
    return this.#isCurrent(token) && !this.isLagging(link, token);
  }

  /** A node that is up to date refuses `token`. */
  refused(token: string): void {
    if (!this.#isCurrent(token)) return;
    this.use("");
    this.onSignedOut.emit(new ParleyError("UNAUTHENTICATED", "the sign-in is no longer valid"));
  }

  #isCurrent(token: string): boolean {
    return token !== "" && token === this.token;
  }
}
