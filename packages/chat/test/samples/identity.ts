import { DirectorySyncReport, messageOf, RegistrationMode } from "@parley/protocol";
import * as fc from "fast-check";
import { makeRequestId } from "../../src/validation/request-id.ts";
import { COMPANY, codeAt, FACTOR_SECRET } from "../support/company.ts";
import { MemoryDirectory } from "../support/directory.ts";
import { NEW_PASSWORD, SECRET, UNKNOWN } from "../support/permission-fixture.ts";
import { type Situations, withLimitsReached } from "../support/refusals.ts";
import { plainHasher, seededRandom, World } from "../support/server-world.ts";
import { HOUR_MS, TTL_MS } from "../world.ts";
import {
  accountId,
  choice,
  DAILY,
  email,
  flag,
  inviteSecret,
  madeId,
  maybe,
  maybeInvite,
  RARE,
  requestId,
  roomId,
  seq,
  someId,
  text,
  token,
  word,
} from "./fields.ts";
import { ADMINS, EVERYBODY, everybodyGets, MEMBERS, OWNER, ROOM_MEMBERS } from "./permissions.ts";
import type { Samples } from "./sample.ts";

const name = text("anna", "crew", "eve");
const names = { username: name, usernameKey: name };
const people = fc.array(accountId, { maxLength: 3 });
const group = { groupId: madeId, name, nameKey: name, add: people, remove: people };
const identity = fc.record({ issuer: text("https://id.test"), subject: word, objectId: word });
const signIn = { tokenHash: token, tokenTtlMs: fc.constant(TTL_MS), device: text("") };
const code = text("222222222222");
const NEWCOMER = { username: "newcomer", password: NEW_PASSWORD };

export const samples = {
  updateProfile: {
    calls: [{ byRole: EVERYBODY, request: () => ({ displayName: "me" }) }],
    scope: "write",
    command: { displayName: text("A", "B") },
    sharedWith: "everybody",
  },
  deleteAccount: {
    calls: [
      {
        byRole: { ...EVERYBODY, owner: "LAST_OWNER" },
        request: (_, me) => ({ password: `${me}-password` }),
      },
    ],
    command: { credentialsRevision: accountId },
  },
  listAccounts: { calls: [{ byRole: EVERYBODY }], scope: "people" },
  getAccount: {
    calls: [
      { byRole: EVERYBODY, request: () => ({ username: "paul" }) },
      {
        byRole: { ...MEMBERS, guest: "ACCOUNT_NOT_FOUND" },
        request: ({ ninaId }) => ({ accountId: ninaId, username: "" }),
      },
    ],
    scope: "any",
  },
  setAvatar: {
    calls: [
      { byRole: EVERYBODY },
      {
        when: "remove the picture of somebody else",
        byRole: { ...ADMINS, guest: "ACCOUNT_NOT_FOUND" },
        request: ({ ninaId }) => ({ accountId: ninaId }),
      },
    ],
    scope: "write",
    command: {
      data: fc.uint8Array({ maxLength: 2 }),
      accountId: fc.oneof(fc.constant(0), accountId),
      mediaType: text("image/png"),
    },
  },
  getAvatar: { calls: [{ byRole: EVERYBODY, request: () => ({ accountId: 2 }) }], scope: "people" },
  block: {
    calls: [
      {
        byRole: { ...MEMBERS, guest: "ACCOUNT_NOT_FOUND" },
        request: () => ({ username: "nina", blocked: true }),
      },
    ],
    command: { accountId, blocked: fc.boolean() },
  },
  listBlocked: { calls: [{ byRole: EVERYBODY }] },
  noteConflict: {
    command: {
      accountId,
      source: fc.constantFrom(0, 3, 4),
      problem: word,
      email,
      person: fc.option(word, { nil: undefined }),
    },
    weight: RARE,
  },
  confirmDevice: {
    calls: [{ byRole: EVERYBODY, request: () => ({ code: "2222-2222-2222" }) }],
    command: { code, requestId },
    weight: RARE,
  },
  signInDevice: {
    calls: [{ byRole: EVERYBODY, request: () => ({ secret: SECRET }) }],
    command: { code, ...signIn },
    weight: RARE,
  },
  setOwnEmail: {
    calls: [
      {
        byRole: EVERYBODY,
        request: (_, me) => ({ email: "me@example.org", password: `${me}-password` }),
      },
    ],
    command: { email },
    weight: RARE,
  },
  confirmEmail: { command: { accountId, email }, weight: RARE },
  setEmail: {
    calls: [
      {
        when: "set the address of an account that is in use",
        byRole: OWNER,
        request: () => ({ username: "paul", email: "p@example.org" }),
      },
    ],
    command: { accountId, email },
    weight: RARE,
  },
  mailLink: {
    calls: [
      { byRole: { ...ADMINS, guest: "ACCOUNT_NOT_FOUND" }, request: () => ({ username: "nina" }) },
    ],
    command: { accountId },
    weight: RARE,
  },
  forgotPassword: {
    calls: [{ byRole: EVERYBODY, request: () => ({ name: "nina" }) }],
    command: { accountId },
    weight: RARE,
  },
  testMail: {
    calls: [{ byRole: ADMINS, request: () => ({ email: "me@example.org" }) }],
  },
  countWrongCode: { command: { accountId }, weight: RARE },
  createAccount: {
    calls: [{ byRole: ADMINS, request: () => ({ username: "newcomer", secret: SECRET }) }],
    command: {
      username: text("bob", "erin"),
      usernameKey: text("bob", "erin"),
      displayName: text("Erin"),
      secretHash: fc.oneof(inviteSecret, token),
      ttlMs: fc.constantFrom(1, HOUR_MS, Number.MAX_SAFE_INTEGER),
      renewLink: fc.boolean(),
      unstoredEmail: fc.option(email, { nil: undefined }),
    },
  },
  setAccountActive: {
    calls: [
      {
        byRole: { ...ADMINS, guest: "ACCOUNT_NOT_FOUND" },
        request: () => ({ username: "nina", active: false }),
      },
    ],
    command: { accountId, active: fc.boolean() },
  },
  renameAccount: {
    calls: [{ byRole: ADMINS, request: () => ({ username: "paul", newUsername: "saul" }) }],
    command: { accountId, ...names, displayName: text("", "Eve") },
    weight: RARE,
  },
  removeAccount: {
    calls: [{ byRole: ADMINS, request: () => ({ username: "paul" }) }],
    command: { accountId },
    weight: RARE,
  },
  resetAccess: {
    calls: [
      { byRole: ADMINS, request: () => ({ username: "paul" }) },
      {
        when: "sign the owner out",
        byRole: { ...OWNER, guest: "ACCOUNT_NOT_FOUND" },
        request: () => ({ username: "root" }),
      },
    ],
    command: { accountId, secondFactor: flag, provider: flag },
    weight: RARE,
  },
  changePassword: {
    calls: [
      {
        byRole: EVERYBODY,
        request: (_, me) => ({ password: `${me}-password`, newPassword: NEW_PASSWORD }),
      },
    ],
  },
  resetPassword: {
    calls: [{ byRole: OWNER, request: () => ({ username: "nina", newPassword: NEW_PASSWORD }) }],
  },
  setPassword: {
    command: {
      passwordHash: text("phc2"),
      keepSessionId: someId,
      credentialsRevision: fc.oneof(accountId, fc.constant(0)),
      targetAccountId: fc.oneof(accountId, fc.constant(0)),
    },
  },
  createPasswordLink: {
    calls: [
      {
        when: "make one for an account that is in use",
        byRole: { ...OWNER, guest: "ACCOUNT_NOT_FOUND" },
        request: () => ({ username: "nina", secret: SECRET }),
      },
    ],
    command: {
      accountId,
      secretHash: inviteSecret,
      ttlMs: fc.constantFrom(0, 1, HOUR_MS, Number.MAX_SAFE_INTEGER),
    },
  },
  usePasswordLink: {
    calls: [
      {
        byRole: everybodyGets("PASSWORD_LINK_NOT_FOUND"),
        request: () => ({ secret: SECRET, newPassword: NEW_PASSWORD }),
      },
    ],
    command: { secretHash: inviteSecret, passwordHash: text("phc3") },
  },
  getPeople: {
    calls: [
      { byRole: EVERYBODY },
      { byRole: EVERYBODY, request: ({ ninaId }) => ({ accountIds: [ninaId] }) },
    ],
    scope: "people",
  },
  setRoomPreference: {
    calls: [{ inRoom: ROOM_MEMBERS, request: ({ roomId }) => ({ roomId, starred: true }) }],
    command: {
      roomId,
      starred: fc.option(fc.boolean(), { nil: undefined }),
      muted: fc.option(fc.boolean(), { nil: undefined }),
      markedSeq: fc.option(seq, { nil: undefined }),
    },
    weight: 2,
  },
  setReadReceipts: {
    calls: [{ byRole: EVERYBODY, request: () => ({ shown: false }) }],
    command: { shown: fc.boolean() },
  },
  setProfileDetails: {
    calls: [{ byRole: EVERYBODY, request: () => ({ jobTitle: "Cook" }) }],
    command: {
      jobTitle: fc.constantFrom(undefined, "", "Cook"),
      timeZone: fc.constantFrom(undefined, "Europe/Oslo", "no zone"),
      timeHidden: fc.constantFrom(undefined, true, false),
      language: fc.constantFrom(undefined, undefined, "", "pt-BR", "../en"),
      requestId,
    },
    sharedWith: "everybody",
  },
  getProfileDetails: {
    calls: [
      { byRole: EVERYBODY },
      {
        byRole: { ...MEMBERS, guest: "ACCOUNT_NOT_FOUND" },
        request: ({ ninaId }) => ({ accountId: ninaId }),
      },
    ],
  },
  register: {
    calls: [
      { byRole: EVERYBODY, request: () => ({ username: "newcomer", password: NEW_PASSWORD }) },
    ],
    command: {
      username: text("anna", "bob", "carol", "dave", "__proto__", "cop", "\u0441\u043e\u0440"),
      usernameKey: text("anna", "bob", "carol", "dave", "__proto__", "cop", "\u0441\u043e\u0440"),
      displayName: text("Anna", "Bob"),
      passwordHash: text("phc"),
      tokenHash: token,
      tokenTtlMs: fc.constantFrom(TTL_MS, 1, 0, Number.MAX_SAFE_INTEGER),
      device: text("terminal", ""),
      notOwner: fc.boolean(),
      inviteOnlyByDefault: fc.oneof({ weight: 4, arbitrary: fc.constant(false) }, fc.boolean()),
      inviteHash: maybeInvite,
    },
    weight: 2,
  },
  setRegistration: {
    calls: [
      { byRole: ADMINS, request: () => ({ mode: RegistrationMode.REGISTRATION_MODE_CLOSED }) },
    ],
    command: { mode: fc.constantFrom(0, 1, 2, 3) },
    weight: 2,
  },
  getRegistration: { calls: [{ byRole: EVERYBODY }] },
  setAccountRole: {
    calls: [{ byRole: ADMINS, request: () => ({ username: "paul", role: 3 }) }],
    command: { accountId, role: fc.constantFrom(1, 2, 3, 3, 4) },
    weight: RARE,
  },
  transferOwnership: {
    calls: [
      { byRole: { ...OWNER, guest: "ACCOUNT_NOT_FOUND" }, request: () => ({ username: "nina" }) },
    ],
    command: { accountId },
  },
  makeOwner: { command: { accountId, secretHash: token, operator: text("(ops)") }, weight: RARE },
  setScimToken: {
    calls: [{ byRole: OWNER, request: () => ({ secret: SECRET }) }],
    command: { tokenHash: maybeInvite },
    weight: RARE,
  },
  provisionPerson: {
    command: {
      tokenHash: inviteSecret,
      accountId: madeId,
      ...names,
      login: word,
      externalId: maybe(word),
      email: maybe(email),
      active: choice,
      remove: flag,
    },
    weight: RARE,
  },
  provisionGroup: {
    command: { tokenHash: inviteSecret, ...group, title: word, dissolve: flag },
    weight: RARE,
  },
  syncDirectory: {
    calls: [{ byRole: ADMINS }],
    command: { confirmHoldId: madeId, requestId },
    weight: RARE,
  },
  getDirectorySync: { calls: [{ byRole: ADMINS }] },
  previewDirectorySync: { calls: [{ byRole: ADMINS }] },
  testDirectorySignIn: { calls: [{ byRole: ADMINS, request: () => ({ name: "dana" }) }] },
  linkDirectory: {
    calls: [{ byRole: OWNER, request: () => ({ username: "paul", name: "dana" }) }],
    command: { accountId, directoryId: text("", "a", "b") },
    weight: RARE,
  },
  applyDirectoryEntry: {
    command: {
      readRevision: fc.constantFrom(0, Number.MAX_SAFE_INTEGER),
      directoryId: text("a", "b"),
      active: flag,
      ...names,
      displayName: word,
      email,
      otherEmails: fc.array(email, { maxLength: 1 }),
      isEmailShared: flag,
      admin: choice,
      guest: choice,
      providerHasGuestGroups: choice,
      groupIds: fc.array(madeId, { maxLength: 3 }),
    },
  },
  addDirectoryGroup: { command: { directoryId: word, name, nameKey: name }, weight: RARE },
  beginDirectorySync: { command: {}, weight: RARE },
  finishDirectorySync: {
    command: {
      readRevision: madeId,
      report: text("", "Stopped.").map((problem) => messageOf(DirectorySyncReport, { problem })),
      heldIds: people,
    },
    weight: RARE,
  },
  addSecondFactor: {
    calls: [
      {
        byRole: everybodyGets("WRONG_CODE"),
        request: () => ({ username: "paul", password: "paul-password", secret: FACTOR_SECRET }),
      },
    ],
    command: {
      credentialsRevision: accountId,
      sealedSecret: word,
      usedStep: fc.nat(2),
      recoveryHashes: fc.array(token, { maxLength: 2 }),
    },
    weight: RARE,
  },
  removeSecondFactor: {
    calls: [{ byRole: everybodyGets("INVALID_ARGUMENT") }],
    command: {
      proof: maybe(fc.record({ factorRevision: madeId, step: fc.nat(3), recoveryHash: token })),
    },
    weight: RARE,
  },
  resealFactors: {
    command: {
      factors: fc.array(fc.record({ accountId, revision: someId, sealedSecret: text("anew") }), {
        maxLength: 3,
      }),
    },
    weight: RARE,
  },
  replaceLinkKeys: { command: { seed: token }, weight: RARE },
  createSealKey: { command: { key: token }, weight: RARE },
  login: {
    calls: [
      { byRole: EVERYBODY, request: () => ({ username: "paul", password: "paul-password" }) },
    ],
  },
  createSession: {
    command: {
      tokenHash: token,
      tokenTtlMs: fc.constantFrom(TTL_MS, HOUR_MS),
      device: text("terminal"),
      credentialsRevision: accountId,
      isAbsolute: fc.boolean(),
    },
    weight: 2,
  },
  renewSessions: {
    command: {
      sessionIds: fc.array(accountId, { maxLength: 3 }),
      idleMs: fc.constantFrom(TTL_MS, HOUR_MS, 0),
      lifeMsMax: fc.constantFrom(TTL_MS + HOUR_MS, 2 * TTL_MS, Number.MAX_SAFE_INTEGER),
    },
  },
  logout: { calls: [{ byRole: EVERYBODY }] },
  endSession: { command: { sessionId: someId } },
  revokeSession: {
    calls: [{ byRole: everybodyGets("SESSION_NOT_FOUND"), request: () => ({ sessionId: 2 }) }],
  },
  listSessions: { calls: [{ byRole: EVERYBODY }] },
  beginSignOn: { calls: [{ byRole: EVERYBODY, request: () => ({ secret: SECRET }) }] },
  finishSignOn: {
    calls: [{ byRole: EVERYBODY, request: () => ({ secret: SECRET, url: "{}" }) }],
    command: {
      identity,
      ...signIn,
      ...names,
      providerSession: word,
      displayName: word,
      newAccount: flag,
      email,
      admin: choice,
      guest: choice,
      hasGroups: flag,
      needsGroups: flag,
      groupIds: fc.array(madeId, { maxLength: 9 }),
      directory: maybe(fc.record({ decideAdmins: flag, decideGuests: flag })),
      proven: maybe(fc.record({ accountId, credentialsRevision: madeId })),
    },
    weight: RARE,
  },
  testSignOn: { calls: [{ byRole: ADMINS, request: () => ({ secret: SECRET, url: "{}" }) }] },
  linkProvider: {
    calls: [
      {
        byRole: EVERYBODY,
        request: (_, me) => ({ secret: SECRET, password: `${me}-password`, url: "{}" }),
      },
    ],
    command: { identity: maybe(identity) },
    weight: RARE,
  },
  endProviderSignIns: { command: { accountId, sessionIds: people }, weight: RARE },
  setStatus: {
    calls: [{ byRole: EVERYBODY, request: () => ({ emoji: "🌴", durationMs: 1_000 }) }],
    command: {
      emoji: text("", "🌴"),
      text: text("", "away"),
      durationMs: fc.constantFrom(0, 1, HOUR_MS, Number.MAX_SAFE_INTEGER),
      requestId,
    },
    sharedWith: "everybody",
  },
  setAway: {
    calls: [{ byRole: EVERYBODY, request: () => ({ away: true }) }],
    command: { away: fc.boolean(), requestId },
  },
  saveUserGroup: {
    calls: [{ byRole: ADMINS, request: () => ({ name: "cooks" }) }],
    command: {
      ...group,
      claim: maybe(word),
      rooms: maybe(fc.record({ ids: fc.array(roomId, { maxLength: 2 }) })),
    },
    weight: RARE,
    sharedWith: "everybody",
  },
  deleteUserGroup: {
    calls: [{ byRole: ADMINS, request: ({ groupId }) => ({ groupId }) }],
    command: { groupId: madeId, requestId },
    weight: RARE,
  },
  listUserGroups: { calls: [{ byRole: MEMBERS }], scope: "people" },
  listUserGroupMembers: {
    calls: [{ byRole: MEMBERS, request: ({ groupId }) => ({ groupId }) }],
    scope: "people",
  },
} satisfies Partial<Samples>;

export const situations: Situations = {
  async "an account is deactivated or deleted"({ smallWorld }) {
    const { world, roomId, asRoot, asAnn, root, ann } = await smallWorld();
    await world.register("ben");
    const { room } = await asRoot("openDirect", { username: "ann" });
    const send = { roomId: room?.id ?? 0, body: "hello", clientMessageId: "2" };
    await asRoot("setAccountActive", { username: "ben", active: false });
    await root("openGroup", { usernames: ["ann", "ben"] });
    await root("inviteMember", { roomId, username: "ben" });
    await ann("openDirect", { username: "ben" });
    await ann("login", { username: "ben", password: "ben-password" });
    await asAnn("deleteAccount", { password: "ann-password" });
    await root("send", send);
    await root("scheduleMessage", send);
    const reminder = { repeat: DAILY, text: "hello" };
    await root("addRepeatingReminder", { ...reminder, roomId: send.roomId });
    const other = await smallWorld();
    const direct = await other.asRoot("openDirect", { username: "ann" });
    await other.asRoot("setAccountActive", { username: "ann", active: false });
    await other.root("send", { ...send, roomId: direct.room?.id ?? 0 });
    await other.root("addRepeatingReminder", { ...reminder, roomId: direct.room?.id ?? 0 });
    await other.root("scheduleMessage", { ...send, roomId: direct.room?.id ?? 0 });
  },
  async "the directory is down"({ smallWorld, note }) {
    const directory = new MemoryDirectory("ann");
    const { world, asRoot, root } = await smallWorld({ directory });
    await asRoot("linkDirectory", { username: "ann", name: "ann" });
    await root("linkDirectory", { username: "nobody", name: "ann" });
    await root("syncDirectory", { confirmHoldId: UNKNOWN });
    const own = { username: "ann", password: "ann-ldap" };
    const { token } = await world.call("login", own);
    directory.isDown = true;
    await root("previewDirectorySync", {});
    await root("testDirectorySignIn", { name: "ann" });
    await root("linkDirectory", { username: "ann", name: "ann" });
    const request = { ...own, newPassword: NEW_PASSWORD, secret: FACTOR_SECRET };
    const asking = [
      "login",
      "deleteAccount",
      "setOwnEmail",
      "changePassword",
      "addSecondFactor",
      "linkProvider",
    ] as const;
    for (const name of asking) await note(name, world.call(name, request, token));
  },
  async "somebody is blocked, or is invited to a full room"({ smallWorld }) {
    const { roomId, asRoot, asAnn, root } = await smallWorld();
    await asAnn("block", { username: "root", blocked: true });
    await root("inviteMember", { roomId, username: "ann" });
    await asRoot("createInvite", { roomId, secret: SECRET });
    await withLimitsReached(() => root("register", { ...NEWCOMER, inviteSecret: SECRET }));
  },
  async "registration is restricted, or repeated with another password"({ smallWorld, note }) {
    const { world, asRoot, root } = await smallWorld();
    const requestId = makeRequestId(world.clock, seededRandom(1));
    await asRoot("register", { ...NEWCOMER, requestId });
    await root("register", { ...NEWCOMER, requestId, password: "another password" });
    for (const mode of [2, 3] as const) {
      await asRoot("setRegistration", { mode });
      await root("register", NEWCOMER);
    }
    const unowned = await World.upgraded({ setupToken: "secret" });
    await note("register", unowned.call("register", NEWCOMER));
  },
  async "a password changes while it is checked"({ smallWorld }) {
    const password = "ann-password";
    for (const name of ["login", "changePassword", "deleteAccount", "addSecondFactor"] as const) {
      let interfere = async (): Promise<unknown> => undefined;
      const verify = async (...given: [string, string]) => {
        await interfere();
        return plainHasher.verify(...given);
      };
      const { world, ann, annToken } = await smallWorld({ hasher: { ...plainHasher, verify } });
      const change = () =>
        world.start("changePassword", { password, newPassword: password }, annToken);
      const meanwhile = async () => {
        interfere = async () => undefined;
        await change();
        interfere = meanwhile;
      };
      interfere = meanwhile;
      await ann(name, {
        username: "ann",
        password,
        newPassword: NEW_PASSWORD,
        secret: FACTOR_SECRET,
        code: codeAt(world),
      } as never);
    }
  },
  async "a name is taken, or a picture is somebody else's"({ smallWorld }) {
    const { world, roomId, asRoot, root, ann } = await smallWorld();
    await asRoot("createRoom", { name: "Cellar", visibility: 1 });
    await root("updateRoom", { roomId, name: "Cellar" });
    // It is in Cyrillic letters, and looks like "cop".
    const { id } = await world.register("cop");
    await root("createAccount", { username: "\u0441\u043e\u0440", secret: SECRET });
    await ann("setAvatar", { accountId: id });
    await ann("setAvatar", { accountId: UNKNOWN });
  },
  async "there is no provider and no mail, a room is archived, or a group names what is not there"({
    smallWorld,
  }) {
    const { roomId, asRoot, root, ann } = await smallWorld();
    await root("beginSignOn", { secret: SECRET });
    await root("forgotPassword", { name: "ann" });
    await root("testMail", { email: "a@example.org" });
    await root("setOwnEmail", { email: "a@example.org", password: "root-password" });
    await root("saveUserGroup", { name: "crew", add: ["nobody"] });
    await root("saveUserGroup", { name: "crew", rooms: { ids: [UNKNOWN] } });
    await asRoot("setEmail", { username: "ann", email: "a@example.org" });
    await root("createAccount", { username: "bo", email: "a@example.org", secret: SECRET });
    await asRoot("setRoomRules", { roomId, archived: true });
    await ann("joinRoom", { roomId });
  },
  async "a second factor is missing or wrong, or somebody who signs on is deactivated"({
    smallWorld,
  }) {
    const { world, asRoot, asAnn, ann } = await smallWorld(COMPANY);
    const login = { username: "ann", password: "ann-password" };
    const factor = { ...login, secret: FACTOR_SECRET, code: codeAt(world) };
    await asRoot("updateTeam", { factorRule: 3 });
    await ann("login", login);
    for (const odd of [{ password: "wrong" }, { code: "1" }, {}, {}])
      await ann("addSecondFactor", { ...factor, ...odd });
    for (const code of ["", "1"]) {
      await ann("login", { ...login, code });
      await ann("removeSecondFactor", { code });
      await ann("finishSignOn", { ...login, code, secret: SECRET, url: "{}" });
    }
    for (const url of ["refused", '{"login":"ann"}'])
      await ann("finishSignOn", { secret: SECRET, url });
    await asAnn("linkProvider", { password: "ann-password", secret: SECRET, url: "{}" });
    await asRoot("createPasswordLink", { username: "ann", secret: SECRET });
    await asRoot("updateTeam", { passwordsOff: true });
    await ann("usePasswordLink", { secret: SECRET, newPassword: SECRET });
    await asRoot("setAccountActive", { username: "ann", active: false });
    await ann("finishSignOn", { secret: SECRET, url: "{}" });
  },
};
