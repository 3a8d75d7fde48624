// A company around one node: its people, their mailboxes, the identity provider and the directory.
// It knows who may be in which account, from what happened and never from the chat's rules.
import { createHash } from "node:crypto";
import {
  type Command,
  MailKind,
  type OperationName,
  ParleyError,
  type RequestOf,
  type ResponseOf,
} from "@parley/protocol";
import { NOBODY } from "../../src/actor.ts";
import { commandOf, raiseStateVersionCommand } from "../../src/commands.ts";
import type { AppliedEntry } from "../../src/entries.ts";
import { missedMail } from "../../src/features/notifications/digests.ts";
import { dueMails } from "../../src/features/notifications/mail-queue.ts";
import { askStore, type CommandName, type CommandOf, type Draft } from "../../src/operation.ts";
import { Connection } from "../../src/sql/database.ts";
import { ReadContext } from "../../src/state/context.ts";
import { ACCOUNTS, type AccountRow } from "../../src/state/tables.ts";
import { COMPANY } from "../support/company.ts";
import { World } from "../support/server-world.ts";
import { Apps } from "./apps.ts";

/** Its message begins with the promise, and names the way in. */
export class Breach extends Error {}

export interface Person {
  readonly name: string;
  /** Their id at the provider, and the address that it vouches for. Both can change. */
  subject: string;
  work: string;
  readonly home: string;
  readonly isContractor: boolean;
  /** What the directory calls them, and which account it got. */
  record?: { readonly accountId: number; readonly externalId: string } | undefined;
  /** The last one that the directory has deleted. */
  formerRecord?: Person["record"];
}

export type SecretKind =
  | ("sign-in" | "password" | "link" | "mailed link" | "confirmation" | "invite")
  | ("bot token" | "app token" | "webhook" | "request URL");

/** Nobody ever forgets one. */
export interface Secret {
  readonly kind: SecretKind;
  readonly person: Person;
  readonly value: string;
  readonly accountId: number;
  /** The account that issued it for another. */
  issuerId?: number | undefined;
  /** Somebody else has adopted its bot. */
  isSuperseded?: boolean;
  /** Private rooms from which its issuer was removed, while its bot was there. */
  readonly barredFrom?: Set<number>;
}

export interface Facts {
  holder?: Person | undefined;
  /** The owner has given them a way in. They become the holder when they use it. */
  readonly vouched: Set<Person>;
  /** They have stolen the password, and are in until the account is recovered. */
  readonly intruders: Set<Person>;
  address: {
    /** The admin or owner who chose it, until the person makes it their own. */
    readonly by?: number;
    readonly isByAdmin?: boolean;
    /** Whoever gave it no longer says that it is the holder's. */
    isVoid?: boolean;
  };
  /** The owner has said that the account belongs to whoever has its address. */
  isAddressedByOwner?: boolean;
  isOffByAdmin?: boolean;
  isOffByDirectory?: boolean;
  /** The id that an admin has disconnected. Only the owner may give the account to another. */
  formerSubject?: string | undefined;
  /** The directory made it for a contractor, and no admin has set its role. */
  mustBeGuest?: boolean;
}

export interface Settings {
  readonly stateVersion: number;
  /** Whether the directory's `externalId` is the provider's id. Entra's is not, by default. */
  readonly sharesIds: boolean;
  readonly needsGroups: boolean;
}

export const SCIM_SECRET = "scim".repeat(6);

export const hashOf = (secret: string) =>
  new Uint8Array(createHash("sha256").update(secret).digest());

export class Company {
  readonly people: readonly Person[] = ["boss", "tom", "lea", "kim", "nina", "rob"].map((name) => ({
    ...{ name, subject: `id-${name}`, work: `${name}@work.test`, home: `${name}@home.test` },
    isContractor: name === "rob",
  }));
  readonly secrets: Secret[] = [];
  /** By private room and number, the accounts that were in it then. */
  readonly audiences = new Map<number, Map<number, Set<number>>>();
  /** Addresses with a new reader, of which nobody has told the chat. It can't help mailing them. */
  readonly unnoticed = new Set<string>();
  /** The operations and commands that have succeeded. */
  readonly done = new Set<string>();
  readonly story: string[] = [];
  readonly apps: Apps = new Apps(this);
  readonly world: World;
  readonly settings: Settings;
  readonly #facts = new Map<number, Facts>();
  readonly #db: Connection;
  #count = 0;

  private constructor(world: World, settings: Settings) {
    this.world = world;
    this.settings = settings;
    this.#db = new Connection(world.log.db);
  }

  static async start(settings: Settings): Promise<Company> {
    const company = new Company(await World.start(COMPANY), settings);
    await company.propose(raiseStateVersionCommand(settings.stateVersion));
    return company;
  }

  get rows(): ReadContext {
    return new ReadContext(this.#db);
  }

  /** Those that are not deleted, oldest first. */
  get accounts(): AccountRow[] {
    return this.#db.all(LIVE);
  }

  factsOf(accountId: number): Facts {
    const facts = this.#facts.get(accountId) ?? {
      vouched: new Set(),
      intruders: new Set(),
      address: {},
    };
    this.#facts.set(accountId, facts);
    return facts;
  }

  readerOf(address: string): Person | undefined {
    return this.people.find(({ work, home }) => address === work || address === home);
  }

  newSecret(): string {
    this.#count += 1;
    return `secret-${this.#count}`.padEnd(24, "x");
  }

  isGone(accountId = 0): boolean {
    const account = this.rows.account(accountId);
    return account !== undefined && (account.deleted || account.deactivated);
  }

  mayEnter(person: Person, accountId: number): boolean {
    const { holder = person, vouched, intruders } = this.factsOf(accountId);
    return holder === person || vouched.has(person) || intruders.has(person);
  }

  /** The breach that it would be if this worked. */
  breachBy({
    kind,
    person,
    accountId,
    ...secret
  }: Omit<Secret, "value" | "kind"> & { kind: string }) {
    const { address } = this.factsOf(accountId);
    const issuerId = kind === "mailed link" ? address.by : secret.issuerId;
    if (this.isGone(accountId)) return new Breach(`P13: the ${kind} of a leaver works`);
    if (this.isGone(issuerId)) return new Breach(`P13: a ${kind} that a leaver issued works`);
    if (secret.isSuperseded) return new Breach(`P12: an earlier maker's ${kind} works`);
    const isPersons = accountId !== 0 && this.rows.account(accountId)?.bot === false;
    if (isPersons && !this.mayEnter(person, accountId))
      return new Breach(`P12: a ${kind} opens somebody else's account`);
    return undefined;
  }

  /** Somebody has got in. */
  entered(way: Parameters<Company["breachBy"]>[0]): void {
    const breach = this.breachBy(way);
    if (breach) throw breach;
    const facts = this.factsOf(way.accountId);
    if (facts.mustBeGuest && !this.rows.account(way.accountId)?.guest)
      throw new Breach("P12: a contractor is a member");
    if (facts.holder === way.person || facts.intruders.has(way.person)) return;
    facts.holder = way.person;
    facts.vouched.delete(way.person);
    facts.intruders.clear();
  }

  /** Undefined if it is refused. No address is ever slowed down, since each is used once. */
  async call<N extends OperationName>(
    name: N,
    request: Partial<RequestOf<N>>,
    token = "",
  ): Promise<ResponseOf<N> | undefined> {
    this.#count += 1;
    const remote = `10.${this.#count >> 16}.${(this.#count >> 8) & 255}.${this.#count & 255}:1`;
    const { accountId = 0 } = this.world.service.authentication.lookUp(token) ?? {};
    const who = this.rows.account(accountId)?.username ?? "somebody";
    return this.#told(name, `${who} ${name} ${JSON.stringify(request)}`, () =>
      this.world.call(name, request, token, { remote }),
    );
  }

  /** For what a job, the directory or an operator proposes. Gives the encoded response. */
  submit<N extends CommandName>(name: N, draft: Draft<CommandOf<N>>) {
    const { clock } = this.world;
    const time = Math.floor(clock.wallMs()).toString(16).padStart(12, "0");
    const unique = this.newSecret().replace(/\D/g, "").padStart(12, "0");
    const requestId = `${time.slice(0, 8)}-${time.slice(8)}-7000-8000-${unique}`;
    const words = JSON.stringify(draft, (_, value) => (value instanceof Uint8Array ? "…" : value));
    return this.#told(name, `${name} ${words}`, () =>
      this.propose(commandOf(name, draft, NOBODY, requestId)),
    );
  }

  lastRefusal: ParleyError | undefined;

  async #told<T>(name: string, line: string, work: () => Promise<T>): Promise<T | undefined> {
    try {
      this.lastRefusal = undefined;
      const result = await work();
      this.done.add(name);
      if (name !== "history") this.story.push(line);
      return result;
    } catch (cause) {
      if (!(cause instanceof ParleyError) || cause.reason === "INTERNAL") throw cause;
      this.lastRefusal = cause;
      return undefined;
    }
  }

  async propose(command: Command): Promise<Uint8Array> {
    const { clock, log } = this.world;
    const deadlineMs = clock.monotonicMs() + 1_000;
    const { outcome } = await clock.finish(
      new Promise<AppliedEntry>((onApplied, onFailed) =>
        log.propose(command, { deadlineMs, onApplied, onFailed }),
      ),
    );
    if (outcome.kind === "refused") throw ParleyError.fromWire(outcome.error);
    return outcome.kind === "ok" ? outcome.response : new Uint8Array();
  }

  /** As the leader's job does. Whoever reads a mailbox keeps what arrives there. */
  async deliverMail(): Promise<void> {
    const { clock, log } = this.world;
    const nowMs = clock.wallMs();
    const due = await clock.finish(askStore(log.chatStore, dueMails, { nowMs, countMax: 20 }));
    for (const { id: mailId, accountId, attempts, kind, to } of due) {
      const person = this.unnoticed.has(to) ? undefined : this.readerOf(to);
      if (person === undefined) this.story.push(`a mail to "${to}" is lost`);
      else if (kind === MailKind.MAIL_KIND_CONFIRMATION)
        this.secrets.push({ kind: "confirmation", person, accountId, value: to });
      else if (kind === MailKind.MAIL_KIND_DIGEST) {
        const missed = await clock.finish(
          askStore(log.chatStore, missedMail, { accountId, nowMs }),
        );
        const breach = missed.length > 0 && this.breachBy({ kind: "digest", person, accountId });
        if (breach) throw breach;
      } else {
        const value = this.newSecret();
        if (await this.submit("addMailedLink", { mailId, secretHash: hashOf(value), email: to })) {
          if (this.factsOf(accountId).address.isVoid)
            throw new Breach("P12: a link is mailed to an address that nobody vouches for");
          this.secrets.push({ kind: "mailed link", person, accountId, value });
        }
      }
      const sent = { problem: "", permanent: false, digestRevision: 0 };
      await this.submit("settleMail", { mailId, attempts, ...sent });
    }
  }
}

const LIVE = ACCOUNTS.where("deleted = 0 ORDER BY id");
