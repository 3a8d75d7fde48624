// A company around one node: its people, their mailboxes, the identity provider and the directory.
// It knows who may be in which account, from what happened and never from the chat's rules.

import { createHash } from "node:crypto";
import {
  type AssistantScopes,
  type BotScope,
  type Command,
  OPERATIONS,
  type OperationName,
  ParleyError,
  type RequestOf,
  type ResponseOf,
} from "@parley/protocol";
import { NOBODY } from "../../packages/chat/src/access/actor.ts";
import { BOTS } from "../../packages/chat/src/features/identity/stores/bot-store.ts";
import {
  credentialOf,
  Kind,
} from "../../packages/chat/src/features/identity/stores/credential-store.ts";
import { mailboxOf } from "../../packages/chat/src/features/identity/stores/mail-store.ts";
import type { CommandName, CommandOf, Draft } from "../../packages/chat/src/framework/operation.ts";
import { commandOf, raiseStateVersionCommand } from "../../packages/chat/src/machine/commands.ts";
import type { AppliedEntry } from "../../packages/chat/src/machine/entries.ts";
import { Connection } from "../../packages/chat/src/sql/database.ts";
import { ReadContext } from "../../packages/chat/src/state/context.ts";
import { ACCOUNTS, type AccountRow } from "../../packages/chat/src/state/tables.ts";
import { startAsAssistant } from "../../packages/chat/test/support/assistants.ts";
import { COMPANY } from "../../packages/chat/test/support/company.ts";
import { MemoryDirectory } from "../../packages/chat/test/support/directory.ts";
import { World } from "../../packages/chat/test/support/server-world.ts";
import { Apps } from "./apps.ts";
import { Audiences } from "./audiences.ts";
import { Calls } from "./calls.ts";
import { Deliveries } from "./deliveries.ts";
import { type Cause, Rooms } from "./rooms.ts";
import { Workspace } from "./workspace.ts";

/** Its message begins with the promise, and names the way in. */
export class Breach extends Error {}

export interface Person {
  readonly name: string;
  /** Their id at the provider, and the address that it vouches for. Both can change. */
  subject: string;
  work: string;
  readonly home: string;
  /** Somebody else's, which the provider now gives as theirs. */
  addressAtProvider?: string;
  /** Of each entry that they have had in the LDAP directory. */
  readonly entryIds: string[];
  readonly isContractor: boolean;
  /** What the directory calls them, and which account it got. */
  record?: { readonly accountId: number; readonly externalId: string } | undefined;
  /** The last one that the directory has deleted. */
  formerRecord?: Person["record"];
}

export type SecretKind =
  | "assistant's token"
  | ("sign-in" | "password" | "link" | "mailed link" | "confirmation" | "invite")
  | ("bot token" | "app token" | "webhook" | "request URL" | "response URL" | "client secret");

/** Nobody ever forgets one. */
export interface Secret {
  readonly kind: SecretKind;
  readonly person: Person;
  readonly value: string;
  readonly accountId: number;
  /** The account that issued it for another. */
  issuerId?: number | undefined;
  /** Every secret of a bot has some, and no other has. */
  readonly scopes?: readonly BotScope[];
  /** What the person has allowed an assistant. */
  readonly assistant?: AssistantScopes;
  /** Of an invite. */
  readonly roomId?: number | undefined;
  /** Of a bot's token, or of an assistant. */
  readonly tokenId?: number | undefined;
  /** It does not work, and every read has been tried with it. */
  wasTriedInVain?: boolean;
  /** A webhook that an admin has kept, although its first issuer knows it. */
  readonly isKept?: boolean;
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
  /** The manual lets them have it as well as its holder, since a source or the owner has erred. */
  readonly sharers: Set<Person>;
  /** Each id with which the provider or the LDAP directory has had it, and the present ones. */
  readonly ids: Set<string>;
  subject?: string | undefined;
  entryId?: string | undefined;
  /** The entry that it has or had last, until another account gets that. */
  lastEntryId?: string | undefined;
  /** A password has connected `subject`, whether Parley's or the directory's. */
  isConnectedByPassword?: boolean;
  /** Its entry was missing at a sync, which stopped and left it active. */
  isSparedBySync?: boolean;
  /** The username that an import has brought as its id in LDAP. */
  ldapName?: string | undefined;
  /** As it was last seen, also if it is deleted. */
  seen?: { username: string; address: string; guest: boolean; deactivated: boolean } | undefined;
  isUsed?: boolean;
  /** The owner has allowed new accounts in spite of its restriction. */
  isForgotten?: boolean;
  address: {
    /** The admin or owner who chose it, until the person makes it their own. */
    readonly by?: number;
    readonly isByAdmin?: boolean;
    /** Whoever gave it no longer says that it is the holder's. */
    isVoid?: boolean;
  };
  /** The owner has said that the account belongs to whoever has its address. */
  isAddressedByOwner?: boolean;
  /** She has said so "after the account got its password or its id". */
  isMapped?: boolean;
  isOffByAdmin?: boolean;
  isOffByDirectory?: boolean;
  /** An import has created it deactivated, for the sake of another account's restriction. */
  isOffByImport?: boolean;
  /** An import made it for somebody who used LDAP, and it has never been linked. */
  awaitsDirectory?: boolean;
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

/** All texts and bytes within a value, for a search. */
export function textOf(value: unknown): string {
  if (value instanceof Uint8Array)
    return Buffer.from(value.buffer, value.byteOffset, value.length).toString("latin1");
  if (typeof value === "object" && value !== null)
    return Object.values(value).map(textOf).join(" ");
  return typeof value === "string" ? value : "";
}

const NO_CAUSE: Cause = { accountId: 0 };
const push = {
  newKeys: () => ({ publicKey: new Uint8Array(65), privateKey: new Uint8Array(32) }),
  refusal: async () => undefined,
};

export class Company {
  readonly people: readonly Person[] = ["boss", "tom", "lea", "kim", "nina", "rob"].map((name) => ({
    name,
    subject: `id-${name}`,
    work: `${name}@work.test`,
    home: `${name}@home.test`,
    isContractor: name === "rob",
    entryIds: [],
  }));
  readonly secrets: Secret[] = [];
  /** Addresses with a new reader, of which nobody has told the chat. It can't help mailing them. */
  readonly unnoticed = new Set<string>();
  /** When the accounts were last seen, one had the same id from SCIM and from the provider. */
  hasSharedId = false;
  /** The operations and commands that have succeeded. */
  readonly done = new Set<string>();
  readonly story: string[] = [];
  /** The manual's reasons for which somebody has got what is another's. */
  readonly excuses = new Set<string>();
  readonly audiences: Audiences = new Audiences(this);
  readonly deliveries: Deliveries = new Deliveries(this);
  readonly workspace: Workspace = new Workspace(this);
  readonly settings: Settings;
  readonly directory = new MemoryDirectory();
  readonly #provider = { ...COMPANY.provider, needsGroups: false };
  // A move to a second chat replaces these.
  world = this.#newWorld();
  apps: Apps = new Apps(this);
  rooms: Rooms = new Rooms(this);
  calls: Calls = new Calls(this);
  #db = new Connection(this.world.log.db);
  #facts = new Map<number, Facts>();
  #rows: ReadContext | undefined;
  #cause = NO_CAUSE;
  #isMoving = false;
  #breach: Breach | undefined;
  #count = 0;

  private constructor(settings: Settings) {
    this.settings = settings;
    this.#provider.needsGroups = settings.needsGroups;
  }

  #newWorld(more: { seed?: number } = {}): World {
    const [provider, directory] = [this.#provider, this.directory];
    return new World({ ...COMPANY, provider, directory, push, ...more });
  }

  static async start(settings: Settings): Promise<Company> {
    const company = new Company(settings);
    await company.#openChat();
    return company;
  }

  async #openChat(): Promise<void> {
    const observe = () => {
      this.#rows = undefined;
      if (!this.#isMoving) this.watch(() => this.rooms.observe(this.#cause));
    };
    this.world.log.onApplied({ onBatchEnd: observe, onJump: observe });
    await this.propose(raiseStateVersionCommand(this.settings.stateVersion));
    await this.deliveries.start();
  }

  /** The story goes on in an empty chat. `fill` gives the accounts' new ids by their old ones. */
  async move(fill: () => Promise<ReadonlyMap<number, number>>): Promise<void> {
    await this.deliveries.stop();
    this.story.push("the team moves to a second chat");
    const facts = this.#facts;
    const elapsedMs = this.world.clock.monotonicMs();
    this.world = this.#newWorld({ seed: this.#count });
    this.apps = new Apps(this);
    this.rooms = new Rooms(this);
    this.calls = new Calls(this);
    this.#db = new Connection(this.world.log.db);
    this.#facts = new Map();
    this.secrets.length = 0;
    this.workspace.accountIds.clear();
    for (const person of this.people) person.record = person.formerRecord = undefined;
    this.#isMoving = true;
    await this.world.clock.advance(elapsedMs);
    await this.#openChat();
    const newIds = await fill();
    for (const [id, newId] of newIds) {
      const own = facts.get(id);
      // The new chat knows no directory's or provider's ids, and its owner has given each address.
      const address = { isVoid: own?.address.isVoid === true };
      if (own)
        this.#facts.set(newId, {
          ...own,
          address,
          formerSubject: undefined,
          awaitsDirectory: false,
          ids: new Set(),
          subject: undefined,
          entryId: undefined,
          lastEntryId: undefined,
          ldapName: undefined,
          isUsed: false,
        });
    }
    this.audiences.renumber(newIds);
    this.#isMoving = false;
    this.rooms.observe({ ...NO_CAUSE, isImport: true });
  }

  /** Keeps a breach from within the node's own work, where throwing would not end the story. */
  report(breach: Breach | undefined): void {
    this.#breach ??= breach;
  }

  watch(check: () => void): void {
    try {
      check();
    } catch (cause) {
      this.report(cause as Breach);
    }
  }

  throwIfBreached(): void {
    if (this.#breach) throw this.#breach;
  }

  get rows(): ReadContext {
    this.#rows ??= new ReadContext(this.#db);
    return this.#rows;
  }

  /** The accounts of a bot's maker, and of those who have issued its secrets. A person has none. */
  holdersOf(botId: number): number[] {
    const bot = this.#db.get(BOTS.byKey, botId);
    if (bot?.roomId !== 0) return [];
    const secrets = this.secrets.filter((one) => one.accountId === botId && !one.isSuperseded);
    return [bot.makerId, ...secrets.map(({ issuerId = 0 }) => issuerId)].filter(Boolean);
  }

  /** The owner has just said by an import that this is the person's account, and their address. */
  noteImported(person: Person, accountId: number, email: string, isConfirmed: boolean): void {
    const facts = this.factsOf(accountId);
    facts.holder ??= person;
    // "That account gets the person's private history, so you must confirm", and "Later imports
    // keep these choices". That does not let the person into the account.
    for (const other of isConfirmed ? [facts.holder, ...facts.vouched] : []) {
      if (other === person) continue;
      this.excuses.add("the owner has confirmed an import's match");
      this.audiences.passImported(person, other);
    }
    const isStored =
      credentialOf(this.rows, accountId, Kind.email).revision === this.world.log.appliedRevision;
    if (isStored && mailboxOf(this.rows, accountId).email === email) facts.address = {};
  }

  /** A password link or a reset ends "an identity that was connected with the old password". */
  notePasswordReset(accountId: number): void {
    const facts = this.factsOf(accountId);
    if (facts.isConnectedByPassword) facts.subject = undefined;
  }

  /** The account is connected to this id at the provider, or has signed on with it again. */
  noteConnected(accountId: number, subject: string, isByPassword: boolean): void {
    const facts = this.factsOf(accountId);
    if (facts.subject !== subject) facts.isConnectedByPassword = isByPassword;
    Object.assign(facts, { formerSubject: undefined, subject });
  }

  /** The person has got another's account "with its messages", as the manual says they can. */
  mixUp(accountId: number, person: Person, excuse: string): void {
    const facts = this.factsOf(accountId);
    this.story.push(`${person.name} gets account ${accountId}, since ${excuse}`);
    this.excuses.add(excuse);
    for (const one of [person, facts.holder ?? person]) facts.sharers.add(one);
    this.audiences.passImported(facts.holder ?? person, person);
    facts.mustBeGuest = false;
  }

  get allFacts(): Facts[] {
    return [...this.#facts.values()];
  }

  /** Those that are not deleted, oldest first. */
  get accounts(): AccountRow[] {
    return this.#db.all(LIVE);
  }

  factsOf(accountId: number): Facts {
    const facts = this.#facts.get(accountId) ?? {
      vouched: new Set(),
      intruders: new Set(),
      sharers: new Set(),
      ids: new Set(),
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
    const { holder = person, vouched, intruders, sharers } = this.factsOf(accountId);
    return holder === person || [vouched, intruders, sharers].some((some) => some.has(person));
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
    facts.isUsed = true;
    if (facts.holder === way.person || facts.intruders.has(way.person)) return;
    if (facts.sharers.has(way.person) && !facts.vouched.has(way.person)) return;
    facts.holder = way.person;
    facts.vouched.delete(way.person);
    facts.intruders.clear();
  }

  /** No address is ever slowed down, since each is used once. */
  newCaller(): { remote: string; deadlineMs: number } {
    this.#count += 1;
    const remote = `10.${(this.#count >> 16) & 255}.${(this.#count >> 8) & 255}.${this.#count & 255}:1`;
    return { remote, deadlineMs: this.world.clock.monotonicMs() + 10_000 };
  }

  /** Undefined if it is refused. Either answer is searched for content. */
  async call<N extends OperationName>(
    name: N,
    request: Partial<RequestOf<N>>,
    token = "",
    { isImport = false } = {},
  ): Promise<ResponseOf<N> | undefined> {
    const secretOf = (text: unknown) => this.secrets.find(({ value }) => value === text);
    const caller = secretOf(token);
    const accountId = caller?.accountId ?? 0;
    const invitedTo =
      "inviteSecret" in request ? secretOf(request.inviteSecret)?.roomId : undefined;
    const who = this.rows.account(accountId)?.username ?? "somebody";
    this.audiences.noteRequest(name, request, accountId, caller?.assistant && caller.tokenId);
    this.#cause = { accountId, invitedTo, isImport };
    const reply = await this.#told(
      name,
      `${who}${caller?.assistant ? "'s assistant" : ""} ${name} ${shown(request)}`,
      () =>
        caller?.assistant
          ? this.world.clock.finish(startAsAssistant(this.world, name, request, token))
          : this.world.call(name, request, token, this.newCaller()),
    );
    this.#cause = NO_CAUSE;
    // The owner holds the whole export in her hands.
    if (caller && !isImport)
      this.audiences.check(caller, textOf(reply ?? this.lastRefusal?.toWire()), name);
    this.deliveries.checkEvents();
    return reply;
  }

  /** For what a job, the directory or an operator proposes. Gives the encoded response. */
  submit<N extends CommandName>(name: N, draft: Draft<CommandOf<N>>) {
    const { clock } = this.world;
    const time = Math.floor(clock.wallMs()).toString(16).padStart(12, "0");
    const unique = this.newSecret().replace(/\D/g, "").padStart(12, "0");
    const requestId = `${time.slice(0, 8)}-${time.slice(8)}-7000-8000-${unique}`;
    return this.#told(name, `${name} ${shown(draft)}`, () =>
      this.propose(commandOf(name, draft, NOBODY, requestId)),
    );
  }

  lastRefusal: ParleyError | undefined;

  async #told<T>(name: string, line: string, work: () => Promise<T>): Promise<T | undefined> {
    try {
      this.lastRefusal = undefined;
      const result = await work();
      this.done.add(name);
      if (OPERATIONS[name as OperationName]?.kind !== "read")
        this.story.push(`${this.world.log.appliedRevision}: ${line}`);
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
}

function shown(fields: object): string {
  return JSON.stringify(fields, (_, value) =>
    value instanceof Uint8Array || value?.type === "Buffer" ? "…" : value,
  );
}

const LIVE = ACCOUNTS.where("deleted = 0 ORDER BY id");
