// What an operation may use on the node that a client has asked, before its command is in the log
// or after its read. The service's `Dispatcher` provides it.
import type {
  Account,
  AppFailure,
  AppReply,
  ClusterReport,
  Command,
  Consistency,
  Dependency,
  Ephemeral,
  Interaction,
  ProviderIdentity,
  StatusResponse,
} from "@parley/protocol";
import type { Actor, Identity } from "../access/actor.ts";
import type { AccessCache } from "../state/access-cache.ts";
import type { CountMap } from "../util/collections.ts";
import type { DirectoryPort, PasswordVerdict } from "./directory-port.ts";
import type { CommandName, CommandOf, Draft, InternalRead } from "./operation.ts";

/** The ports that a node may lack. */
export interface OptionalPorts {
  /** Undefined: push is turned off. */
  readonly push: PushPort | undefined;
  /** Each is undefined unless the configuration has it. */
  readonly provider: ProviderPort | undefined;
  readonly directory: DirectoryPort | undefined;
  readonly mail: MailPort | undefined;
  readonly bucket: BucketPort | undefined;
  /** Undefined in a trial restore, whose calls get no relay. */
  readonly turn: TurnPort | undefined;
  /** Undefined: assistants' clients must register themselves. */
  readonly clientDocuments: ClientDocumentsPort | undefined;
  readonly dependencies: Dependencies | undefined;
  /** Runs the checks of `parley cluster doctor` from this node. */
  readonly checkCluster: (() => Promise<ClusterReport>) | undefined;
}

export interface AskedNode extends OptionalPorts {
  readonly accessCache: AccessCache;
  readonly settings: SignInSettings;
  readonly authentication: Tokens;
  readonly credentials: PasswordChecks;
  readonly reads: StateReads;
  readonly secrets: Secrets;
  /** By account. */
  readonly pendingUploads: CountMap<number>;
  /** Calls `submit` when the log has room for another chunk of a file. It keeps their order. */
  readonly chunkQueue: {
    add(deadline: Deadline, submit: () => Promise<Written>): Promise<Written>;
  };
  readonly apps: Apps;

  /** The usual way of a write: resolve its username, prepare the command, submit it. */
  write(name: CommandName, request: object, caller: Caller): Promise<Uint8Array>;
  /** A normalised and checked command. Throws a ParleyError. */
  command<N extends CommandName>(
    name: N,
    draft: Draft<CommandOf<N>>,
    actor: Actor,
    requestId?: string,
  ): Command;
  /** Resolves once the command is applied. Throws or rejects with a ParleyError. */
  submit(command: Command, caller: Caller): Promise<Written>;
  /** Counts something that is not submitted against the account's rate. Throws RATE_LIMITED. */
  takeRate(accountId: number): void;
  /** The request id that the client gave, or a new one if that is empty. */
  requestId(given: string): string;

  /** Catches up with the cluster before it gives up on a username (P4). */
  accountIdOf(username: string, caller: Caller): Promise<number>;
  ownAccount(actor: Actor): Account | undefined;
  isOnline(accountId: number): boolean;
  /** Presence is not replicated, so it is filled in on the way out. */
  markOnline(accounts: readonly (Account | undefined)[]): void;

  /** Resolves when this node has applied all that was acknowledged anywhere before the call. */
  becomeCurrent(deadline: Deadline): Promise<void>;
  status(): StatusResponse;
  /** The age of this node's data in whole milliseconds, or 0 while it has a quorum (P6). */
  staleMs(): number;
  /** The space on this node's disk that files may take. */
  spareBytes(): Promise<number>;
  randomBytes(count: number): Uint8Array;
  /** The cluster's time. */
  wallMs(): number;
}

/** What passes between people and apps without being stored. */
export interface Apps {
  /** Resolves with nothing unless the bot's app has acknowledged it, at whichever node that is. */
  call(interaction: Interaction): Promise<AppReply | undefined>;
  /** Sends it to its reader's sessions on all nodes. */
  show(ephemeral: Ephemeral): void;
  /** As far as this node has heard, newest first. */
  failuresOf(botId: number): AppFailure[];
}

/** How this node lets people register and sign in. */
export interface SignInSettings {
  /** A fixed lifetime of sign-ins. 0 = each lasts until it was not used for `signInIdleMs`. */
  readonly tokenTtlMs: number;
  readonly signInIdleMs: number;
  /** SHA-256 of the setup token; missing or empty = none is needed. */
  readonly setupTokenHash?: Uint8Array | undefined;
  /** Other machines can reach the instance, so registering needs an invite by default (P10). */
  readonly inviteOnlyByDefault?: boolean | undefined;
}

export interface Tokens {
  hashOf(token: string): Uint8Array;
  /** An empty secret has an empty hash. Throws INVALID_ARGUMENT for a malformed one. */
  hashOfSecret(secret: string): Uint8Array;
  /** Undefined if the token is unknown or has expired. */
  byHash(tokenHash: Uint8Array): Identity | undefined;
  /** A MAC of the content that all nodes compute alike. Undefined if there is no such bot. */
  sealOf(botId: number, content: Uint8Array): Uint8Array | undefined;
  /** Whether a node made this seal. Comparing with `sealOf` would fail across an upgrade. */
  isSealed(botId: number, content: Uint8Array, seal: Uint8Array): boolean;
}

/** The username or email address that somebody has typed. */
export interface SignInName {
  /** For the LDAP directory. Without it, only the account's own entry is tried. */
  readonly typed?: string | undefined;
  readonly usernameKey: string;
  /**
   * What was typed, normalised. Failures are counted for this, and not for the account: a pause of
   * both a username and an email address would show that they belong together.
   */
  readonly throttleKey: string;
}

export interface PasswordChecks {
  /** A PHC string. The password must have been validated. */
  hash(password: string, caller: Caller): Promise<string>;
  /**
   * Rejects with WRONG_CREDENTIALS (whichever of name and password is wrong), RATE_LIMITED, or
   * NO_QUORUM when this node can't be sure that what it has is current. Several passwords: one of
   * them must be right. If none is the account's own, the first is tried at the LDAP directory.
   */
  verify(name: SignInName, passwords: readonly string[], caller: Caller): Promise<Verified>;
  /** `verify` for the caller's own account. */
  verifyOwn(passwords: readonly string[], caller: Caller): Promise<Verified>;
  /** Calls `bind`, unless too many under this key were wrong. Then it rejects with RATE_LIMITED. */
  limitBinds(key: string, bind: () => Promise<PasswordVerdict>): Promise<PasswordVerdict>;
  /** Throws RATE_LIMITED if too many attempts from the caller's address have failed. */
  checkStranger(caller: Caller): void;
  /** Counts such an attempt. */
  countStranger(caller: Caller): void;
  /** Counts a failed attempt, and tells the audit log. The id is 0 if no account was named. */
  signInFailed(accountId: number, caller: Caller): void;
  /** Tells the audit log of a refusal despite right credentials. It counts as no failure. */
  signInRefused(accountId: number, caller: Caller): void;
  /** Submits a command for a caller without an account. Resolves with the response. */
  submitAsStranger(command: Command, caller: Caller): Promise<Uint8Array>;
}

/** Whose password was right, as of which revision. */
export interface Verified {
  readonly accountId: number;
  readonly credentialsRevision: number;
}

export interface StateReads {
  /** Waits until this node is as fresh as the request asks (P4). */
  freshen(freshness: Freshness, caller: Caller): Promise<void>;
  ask<Question extends object, Answer>(
    read: InternalRead<Question, Answer>,
    question: NoInfer<Question>,
    caller: Caller,
  ): Promise<Answer>;
}

/** What every read request says about freshness. */
export interface Freshness {
  readonly consistency: Consistency;
  readonly minRevision: number;
}

export interface PushPort {
  /** A P-256 key pair. */
  newKeys(): { readonly publicKey: Uint8Array; readonly privateKey: Uint8Array };
  /** Why this node would not push to the URL. */
  refusal(endpoint: string): Promise<string | undefined>;
}

/** An OpenID Connect provider. Both steps reject with SIGN_ON_FAILED. */
export interface ProviderPort {
  /** As people know it. */
  readonly name: string;
  /** As it is configured. */
  readonly issuer: string;
  /** How long its sign-ins last. */
  readonly signInMs: number;
  /** Groups decide who is a guest. */
  readonly needsGroups?: boolean;
  /** Resolves with the URL of its sign-in page. See `BeginSignOnRequest` for the arguments. */
  begin(secret: string, origin: string, selectAccount: boolean): Promise<string>;
  /** `onClaims` gets all that the provider has said, even if the configuration then refuses. */
  finish(secret: string, url: string, onClaims?: (claims: object) => void): Promise<Claims>;
}

/** What a provider says about somebody whom the configuration lets in. */
export interface Claims {
  readonly identity: ProviderIdentity;
  /** Its own session; may be empty, like the next three. */
  readonly session: string;
  readonly login: string;
  readonly name: string;
  /** An address that the provider has verified. */
  readonly email: string;
  /** An address that the provider has not verified. It must never lead into an account. */
  readonly unverifiedEmail?: string | undefined;
  /** The provider knows them as somebody from outside, such as an Entra tenant's guest. */
  readonly isOutsider?: boolean | undefined;
  /** Each of these three is undefined if the provider does not say. */
  readonly groups?: readonly string[] | undefined;
  readonly admin?: boolean | undefined;
  readonly guest?: boolean | undefined;
  /** Groups decide who is a guest. */
  readonly needsGroups: boolean;
}

export interface MailPort {
  /** Rejects with MAIL_FAILED. */
  sendTest(address: string): Promise<void>;
}

export interface ClientDocumentsPort {
  /** The text of an OAuth client's metadata document. Rejects with an OAuthError or OVERLOADED. */
  fetch(url: URL): Promise<string>;
}

export interface TurnPort {
  /** The operator's own TURN servers. Undefined: the nodes relay, if any are set to. */
  readonly external: { readonly urls: readonly string[]; readonly secret: string } | undefined;
  issue(secret: string, grant: RelayGrant): { username: string; password: string };
}

/** What a credential for a relay allows. */
export interface RelayGrant {
  /** 0 for a test. The participant's id is then the account's. */
  readonly callId: number;
  readonly participantId: number;
  readonly expiresAtMs: number;
}

/** Named objects outside the cluster. Its errors tell an operator what to do. */
export interface BucketPort {
  /** Such as s3://bucket/prefix/. */
  readonly location: string;
  /** New files then go into the cluster. */
  readonly isReadOnly?: boolean;
  put(name: string, bytes: Uint8Array): Promise<void>;
  /** Undefined if the bucket is there, and the object is not. */
  get(name: string): Promise<Uint8Array | undefined>;
  list(prefix: string): Promise<readonly { readonly name: string; readonly bytes: number }[]>;
  /** "hidden": a bucket with versions still stores it. */
  remove(name: string): Promise<"removed" | "hidden">;
}

export type DependencyKind =
  | "bucket"
  | "mail"
  | "identity_provider"
  | "directory"
  | "push"
  | "app"
  | "sealing_secret"
  | "turn"
  | "https";

/** How one request to a dependency went. */
export interface Contact {
  /** What went wrong, and what to do, without any secret. Undefined = it worked. */
  readonly problem?: string | undefined;
  /** What an admin should know although it has worked, with a line for each matter. */
  readonly note?: string | undefined;
  /** Such as "read" or "write", for a service that may allow one and refuse the other. */
  readonly operation?: string | undefined;
  /** Parley's credentials or rights were turned down. Only this operation's success ends that. */
  readonly isRefusal?: boolean | undefined;
}

/** The health of what the cluster needs from outside. Every such service reports here. */
export interface Dependencies {
  record(kind: DependencyKind, contact: Contact, botId?: number): void;
  /** Over all running nodes. */
  list(): Dependency[];
  /** This node has yet to finish its first probe of a service. */
  readonly hasUnprobed?: boolean;
}

export interface Secrets {
  /** Encrypts a link's content so that every node can open it, but only for the same `purpose`. */
  seal(purpose: string, text: string, caller: Caller): Promise<string>;
  /** The same, with the operator's sealing secret on top. Rejects if this node has a wrong one. */
  protect(purpose: string, text: string, caller: Caller): Promise<string>;
  /** A secret that every node makes alike from `text`, and nobody else can. */
  derive(purpose: string, text: string, caller: Caller): Promise<string>;
  /** Undefined if it was changed, or sealed under another key. */
  open(purpose: string, sealed: string): string | undefined;
  /** The same, for what `protect` has made. */
  unprotect(purpose: string, sealed: string): string | undefined;
  /** Encrypts all factors with the newest secret, and ends all links. It can be repeated. */
  reseal(caller: Caller): Promise<void>;
  /** The period, now or next to now, for which an authenticator app shows this code; 0 = none. */
  stepOf(secret: string, code: string): number;
}

export interface Deadline {
  /** On the node's monotonic clock. */
  readonly deadlineMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** Who asks for an operation, and for how long they wait. */
export interface Caller extends Deadline {
  readonly identity: Identity | undefined;
  readonly remote: string;
  /** Told when a Register or Login succeeded, before its response is returned. */
  readonly onSignIn?: (identity: Identity) => void;
}

/** A command that was applied, and the encoded response that it gave. */
export interface Written {
  readonly revision: number;
  readonly response: Uint8Array;
}
