// Who is signed in, and when a refused token really means "signed out".
import { type Account, ParleyError, type Welcome } from "@parley/protocol";
import type { Link } from "../connection/link.ts";
import { Listeners } from "../waiting.ts";
import { Part } from "./part.ts";

export class SignIn extends Part {
  readonly onSignedOut = new Listeners<ParleyError>();
  token = this.session.options.token ?? "";
  account: Account | undefined;
  #revision = this.session.options.tokenRevision ?? 0;

  /** Switches to another token; "" signs out. */
  use(token: string, revision = 0, account?: Account): void {
    this.token = token;
    this.account = account;
    this.#revision = revision;
    this.session.outbox.signedOut();
    this.session.calls.tokenChanged();
    this.session.connection.greetAgain();
    this.session.changed();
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
    else if (link.settled && !this.isLagging(link, link.token)) this.refused(link.token);
  }

  /** A request sent with `token` failed with UNAUTHENTICATED. */
  requestRefused(link: Link, token: string): void {
    if (!this.#isCurrent(token) || this.isLagging(link, token)) return;
    this.refused(token);
    this.session.connection.greetAgain();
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
