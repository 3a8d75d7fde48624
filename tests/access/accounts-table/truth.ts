// Who is who, and what each source has told the chat. It is plain data, so that a row can copy it.
import type { Settings } from "./settings.ts";

export type Name = "Vera" | "Mal";

export type Source =
  | "registration"
  | "an invitation"
  | "single sign-on"
  | "SCIM"
  | "LDAP"
  | "a Slack import"
  | "a Mattermost import";

/** SCIM sends the provider's ids, and Mattermost's exports have those of LDAP. */
export type IdKind = "provider" | "ldap" | "slack";

export const ID_KINDS: Readonly<Partial<Record<Source, IdKind>>> = {
  "single sign-on": "provider",
  SCIM: "provider",
  LDAP: "ldap",
  "a Slack import": "slack",
  "a Mattermost import": "ldap",
};

/** Vera has a second id where a source has made her anew. */
export const IDS = {
  provider: { Vera: "id-1", second: "id-2", Mal: "id-3" },
  slack: { Vera: "U1", second: "U2", Mal: "U3" },
  ldap: {
    Vera: "11111111-1111-4111-8111-111111111111",
    second: "22222222-2222-4222-8222-222222222222",
    Mal: "33333333-3333-4333-8333-333333333333",
  },
} as const;

/** The id as the chat gets it. */
export function idAsSent({ sharesUuids }: Settings, id: string): string {
  const whose = (["Vera", "second", "Mal"] as const).find((one) => IDS.provider[one] === id);
  return sharesUuids && whose ? IDS.ldap[whose] : id;
}

/** What a source says of somebody. An empty text is missing. */
export interface Arrival {
  readonly who: Name;
  readonly source: Source;
  readonly id: string;
  readonly address: string;
  readonly username: string;
  /** The provider sends it, and does not vouch for it. */
  readonly unverifiedAddress?: string;
  /** They used LDAP in Mattermost, which knew them by their username and not by a UUID. */
  readonly hasUsernameAsId?: boolean;
  /** Slack's id of the workspace. Without one, each export is of another. */
  readonly workspace?: string;
}

export interface Person {
  readonly name: Name;
  role: "guest" | "member" | "admin";
  /** The sources that have guest groups list them there. */
  isInGuestGroup: boolean;
  hasSecondFactor: boolean;
  hasLeft: boolean;
  /** The directories have disabled or deleted them. */
  isOffInDirectories: boolean;
  /** Nobody forgets a way in. */
  readonly tokens: Map<number, string>;
  readonly passwords: Map<number, string>;
  readonly links: Set<string>;
  atProvider?: Arrival;
  /** By its `externalId`, the id of each user that SCIM has made for them. */
  readonly scimUsers: Map<string, number>;
  /** Everything that a source has said of them. */
  readonly arrivals: Arrival[];
}

export type Restriction = "a guest" | "banned" | "deactivated";
export type Loss = "an unlinking" | "a deactivation" | "a deletion";

export interface KnownAccount {
  readonly id: number;
  /** Its holder is the person for whom it was made. */
  readonly madeFor: Arrival;
  readonly username: string;
  state: "active" | "deactivated" | "deleted";
  isUsed: boolean;
  isLinkedToLdap: boolean;
  readonly ids: Partial<Record<IdKind, string>>;
  /** Also those that it has lost. */
  readonly allIds: Set<string>;
  /** Those that it had just before a loss. */
  readonly addresses: Set<string>;
  /** The owner or SCIM has said that the account is for whoever has this address. */
  mappedAddress?: string;
  /** The imported rooms whose plan named this account to the owner. */
  readonly acceptedRooms: Set<string>;
  /** The imports without a UUID that say that its holder used LDAP. */
  readonly ldapImports: Arrival[];
  /** Its password has connected it to the provider. */
  isConnectedByPassword?: boolean;
  hasSecondFactor?: boolean;
  restriction?: Restriction;
  /** The owner has allowed new accounts in spite of its restriction. */
  isForgotten?: boolean;
  /** She has allowed that only for whoever shares nothing but the username. */
  isNameForgotten?: boolean;
  hasLostAddress?: boolean;
  readonly losses: Loss[];
  /** It has read the public room, and that was judged. */
  wasUnrestricted: boolean;
  /** It was there when its holder left. */
  isOlderThanLeaving?: boolean;
}

export interface Truth {
  readonly people: Readonly<Record<Name, Person>>;
  readonly accounts: Map<number, KnownAccount>;
  /** By the name of its private room, whose history each import has brought. */
  readonly histories: Map<string, Arrival>;
  /** One person has got what is another's, so nothing that follows can be judged. */
  isMixedUp: boolean;
  arePasswordsOff?: boolean;
  hasNewProvider?: boolean;
}

export function newTruth(): Truth {
  const person = (name: Name): Person => ({
    name,
    role: "member",
    isInGuestGroup: false,
    hasSecondFactor: false,
    hasLeft: false,
    isOffInDirectories: false,
    tokens: new Map(),
    passwords: new Map(),
    links: new Set(),
    scimUsers: new Map(),
    arrivals: [],
  });
  const people = { Vera: person("Vera"), Mal: person("Mal") };
  return { people, accounts: new Map(), histories: new Map(), isMixedUp: false };
}

export function newAccount(id: number, username: string, madeFor: Arrival): KnownAccount {
  const account: KnownAccount = {
    id,
    madeFor,
    username,
    state: "active",
    isUsed: false,
    isLinkedToLdap: false,
    ids: {},
    allIds: new Set(),
    addresses: new Set(),
    acceptedRooms: new Set(),
    ldapImports: [],
    losses: [],
    wasUnrestricted: false,
  };
  noteId(account, madeFor);
  return account;
}

/** The chat has given the account to somebody who came with this id. */
export function noteId(account: KnownAccount, arrival: Arrival): void {
  const { source, id, hasUsernameAsId } = arrival;
  if (hasUsernameAsId) account.ldapImports.push(arrival);
  const kind = ID_KINDS[source];
  if (kind === undefined || id === "") return;
  account.ids[kind] = id;
  account.allIds.add(id);
  if (source === "LDAP") account.isLinkedToLdap = true;
}

/** The owner "runs `user sign-out NAME --disconnect-provider`, and sets its address again". */
export function disconnect(account: KnownAccount): void {
  delete account.ids.provider;
  delete account.mappedAddress;
  delete account.isConnectedByPassword;
}

export function hasOtherId({ ids }: KnownAccount, { source, id }: Arrival): boolean {
  const kind = ID_KINDS[source];
  return kind !== undefined && id !== "" && (ids[kind] ?? id) !== id;
}

/** An import has mapped the account to "the entry with both their username and their address". */
export function isMappedToEntry(account: KnownAccount, entry: Arrival | undefined): boolean {
  return account.ldapImports.some(
    ({ username, address }) => username === entry?.username && address === entry.address,
  );
}

export function accountsOf({ accounts }: Truth, name: Name): KnownAccount[] {
  return [...accounts.values()].filter(({ madeFor }) => madeFor.who === name);
}
