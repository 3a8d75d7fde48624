// Signing in through an OpenID Connect provider. The asked node talks to it, and apply decides
// whose account that is (admission.ts).

import {
  BeginSignOnResponse,
  en,
  encode,
  type FinishSignOnRequest,
  FinishSignOnResponse,
  LIMITS,
  type LinkProviderCommand,
  messageOf,
  ParleyError,
  type ProvenAccount,
  type ProviderIdentity,
  TestSignOnResponse,
  textToWire,
} from "@parley/protocol";
import { NOBODY } from "../../../access/actor.ts";
import type { AskedNode, Caller, Claims, ProviderPort } from "../../../framework/asked-node.ts";
import { erasedWithAccount, type Feature } from "../../../framework/feature.ts";
import {
  everyField,
  internalCommand,
  internalRead,
  served,
  write,
} from "../../../framework/operation.ts";
import type { ApplyContext } from "../../../state/context.ts";
import type { AccountRow } from "../../../state/tables.ts";
import { STATE_VERSION_0_3_0, STATE_VERSION_0_6_0 } from "../../../state-version.ts";
import { checkAccountId, checkRank, ensure, unlessRefused } from "../../../validation/checks.ts";
import {
  checkLine,
  LINES,
  type Line,
  validateSecret,
  validateShown,
} from "../../../validation/text.ts";
import { record } from "../../shared/audit-log.ts";
import { CACHED_USER_GROUPS } from "../../shared/user-group-store.ts";
import { checkNames, checkStem, displayNameFrom, usernameFrom } from "../accounts/usernames.ts";
import {
  checkSignInIsStrong,
  codeRequired,
  proofOf,
  storedFactor,
} from "../credentials/factor-checks.ts";
import {
  checkToken,
  checkTokenUnused,
  closeSignIn,
  handOverToken,
  newToken,
  openSignIn,
  refuseOversizedPassword,
  resolveSignInName,
  submitSignIn,
} from "../credentials/sign-ins.ts";
import { Proof } from "../stores/credential-store.ts";
import {
  findLinkedAccount,
  hasIdentityAtProvider,
  IDENTITIES,
  IDENTITY,
  PROVIDER,
  PROVIDER_SIGN_INS,
  PROVISION_BY_ID,
} from "../stores/identities.ts";
import { checkEmail, validateEmail } from "../stores/mail-store.ts";
import { Source } from "../stores/origins.ts";
import { texts } from "../texts.ts";
import { admissionPreview, admit, linkIdentity, signOnFailed } from "./admission.ts";
import { reportingConflict } from "./conflicts.ts";
import {
  directoryGroupsOf,
  linkedDirectoryId,
  signOnOutcome,
  syncBeforeSignOn,
} from "./ldap/directory-sign-in.ts";

const CLAIM: Line = { what: "An id from the provider", bytesMax: 512 };

function providerOf({ provider }: AskedNode): ProviderPort {
  if (provider === undefined) throw signOnFailed(texts.noSignOn);
  return provider;
}

const beginSignOn = served("beginSignOn", async (node, { secret, origin, selectAccount }) => {
  const url = await providerOf(node).begin(validateSecret(secret), origin, selectAccount);
  return encode(BeginSignOnResponse, {
    url,
    revision: node.accessCache.appliedIndex,
    staleMs: node.staleMs(),
  });
});

async function claimsOf(
  node: AskedNode,
  { secret, url }: { secret: string; url: string },
  caller: Caller,
): Promise<Claims> {
  const provider = providerOf(node);
  node.credentials.checkStranger(caller);
  // The provider's code works once, so a node without a majority leaves it to another.
  await node.becomeCurrent(caller);
  return provider.finish(validateSecret(secret), url).catch((cause: unknown) => {
    node.credentials.signInFailed(0, caller);
    throw cause;
  });
}

/** What the command says about the person. A claim that Parley can't use is left out. */
function personIn(node: AskedNode, { groups, login, name, session, email, ...rest }: Claims) {
  const claimed = new Set(groups);
  const own = [...CACHED_USER_GROUPS.in(node.accessCache)].filter(([, { claim }]) =>
    claimed.has(claim),
  );
  const names = usernameFrom([login, email, name], "person");
  return {
    ...rest,
    ...names,
    displayName: displayNameFrom(name) ?? names.username,
    email: unlessRefused(() => validateEmail(email)) ?? "",
    unverifiedEmail: unlessRefused(() => validateEmail(rest.unverifiedEmail ?? "")) || undefined,
    providerSession: session,
    hasGroups: groups !== undefined,
    groupIds: own.map(([id]) => id),
    directory: directoryGroupsOf(node),
  };
}

/** Checks the password before the provider's one-time code is spent, so a typo can be corrected. */
async function provenAccount(
  node: AskedNode,
  { username, password = "", code = "" }: FinishSignOnRequest,
  caller: Caller,
): Promise<ProvenAccount | undefined> {
  if (!username) return undefined;
  refuseOversizedPassword(password);
  const { typed, usernameKey, throttleKey } = await resolveSignInName(node, username, caller);
  // It names an account. If that has an entry in LDAP, a namesake's entry must not be tried.
  const isLinked = (await node.reads.ask(linkedDirectoryId, { usernameKey }, caller)) !== "";
  const { accountId, credentialsRevision } = await node.credentials.verify(
    { typed: isLinked ? undefined : typed, usernameKey, throttleKey },
    [password],
    caller,
  );
  const proof = await proofOf(node, accountId, code, caller);
  if (!proof && (await node.reads.ask(storedFactor, { accountId }, caller))) throw codeRequired();
  return { accountId, credentialsRevision, proof };
}

const finishSignOn = write("finishSignOn", {
  since: ({ directory, entryId, proven }) =>
    directory || entryId || proven ? STATE_VERSION_0_6_0 : STATE_VERSION_0_3_0,
  costUs: 2_000,
  async serve(node, request, caller) {
    const device = validateShown(LINES.device, request.device);
    const proven = await provenAccount(node, request, caller);
    const claims = await claimsOf(node, request, caller);
    const person = { ...personIn(node, claims), newAccount: request.newAccount, proven };
    const arrival = { source: Source.provider, email: person.email, name: person.displayName };
    const synced = reportingConflict(
      { node, caller },
      arrival,
      syncBeforeSignOn(node, person, caller),
    );
    const entryId = await synced.catch((cause: unknown) => {
      throw cause instanceof ParleyError ? signOnFailed(cause.text) : cause;
    });
    const { token, tokenHash } = newToken(node);
    const tokenTtlMs = Math.min(
      providerOf(node).signInMs,
      node.settings.tokenTtlMs || Number.POSITIVE_INFINITY,
    );
    const draft = {
      ...person,
      entryId,
      device,
      tokenHash,
      tokenTtlMs,
      isAbsolute: true,
    };
    // A fresh request id will do: a retry fails earlier, when the provider refuses the used code.
    const command = node.command("finishSignOn", draft, NOBODY, node.requestId(""));
    const submitted = submitSignIn(node, command, caller);
    const { revision } = await reportingConflict({ node, caller }, arrival, submitted);
    const identity = node.authentication.byHash(tokenHash);
    if (identity === undefined) throw signOnFailed(texts.signedOut);
    return encode(FinishSignOnResponse, {
      ...handOverToken(node, { identity, token }, caller),
      revision,
    });
  },
  check(command) {
    checkIdentity(command);
    checkToken(command);
    checkStem(command);
    checkNames(command);
    checkEmail(command.email);
    checkEmail(command.unverifiedEmail);
    checkLine(LINES.device, command.device, 0);
    checkLine(CLAIM, command.providerSession, 0);
    checkLine(CLAIM, command.entryId ?? "", 0);
    ensure(command.groupIds.length <= LIMITS.userGroupsMax, en`There are too many groups.`);
  },
  retryKey: ({ tokenHash }) => [tokenHash],
  // Apply writes the entries. This makes the command carry the caller's address.
  audit: () => undefined,
  applyAnonymous(context, command) {
    const { providerSession } = command;
    checkTokenUnused(context, command);
    const account = admit(context, command as Identified<typeof command>);
    const [accountId, sessionId] = [account.id, context.revision];
    context.db.insert(PROVIDER_SIGN_INS, { sessionId, accountId, providerSession });
    record(context, { action: "sign_in", actorId: accountId, accountId, detail: "single sign-on" });
    return openSignIn(context, account, command, Proof.provider);
  },
});

/** Nothing is stored, and the admin's own sign-in stays. */
const testSignOn = served("testSignOn", async (node, { secret, url }, caller, { accountId }) => {
  await node.becomeCurrent(caller);
  checkRank(node.accessCache.account(accountId), "admin", "test single sign-on");
  let claims = "";
  const onClaims = (said: object) => {
    claims = JSON.stringify(said);
  };
  const outcome = await providerOf(node)
    .finish(validateSecret(secret), url, onClaims)
    .then((said) => node.reads.ask(admissionPreview, personIn(node, said), caller))
    .catch((cause: unknown) => {
      if (claims === "") throw cause;
      const { text } = ParleyError.from(cause);
      return { refusal: text.english, refusalReference: textToWire(text) };
    });
  const revision = node.accessCache.appliedIndex;
  return encode(
    TestSignOnResponse,
    messageOf(TestSignOnResponse, { ...outcome, claims, revision }),
  );
});

/** A command that has passed `checkIdentity`. */
export type Identified<C> = C & { identity: ProviderIdentity };

function checkIdentity({ identity }: LinkProviderCommand): void {
  for (const id of [identity?.issuer, identity?.subject, identity?.objectId])
    checkLine(CLAIM, id ?? "");
}

/** It takes the password, or a stolen token would become a lasting way in. */
const linkProvider = write("linkProvider", {
  since: STATE_VERSION_0_3_0,
  async serve(node, request, caller) {
    refuseOversizedPassword(request.password);
    await node.credentials.verifyOwn([request.password], caller);
    const { identity } = await claimsOf(node, request, caller);
    return node.write("linkProvider", { identity, requestId: request.requestId }, caller);
  },
  check: checkIdentity,
  retryKey: everyField,
  audit: (_, { caller }) => ({ action: "provider.link", accountId: caller.accountId }),
  apply(context, account, command) {
    const { identity } = command as Identified<typeof command>;
    checkSignInIsStrong(context, account);
    const managed = context.db.get(PROVISION_BY_ID, identity.objectId);
    if (managed && managed.accountId !== account.id) throw signOnFailed(texts.otherAccount);
    connect(context, account, command);
  },
});

export function connect(
  context: ApplyContext,
  account: AccountRow,
  command: LinkProviderCommand,
): void {
  const { identity } = command as Identified<typeof command>;
  const holder = findLinkedAccount(context.state, identity);
  if (holder === account) return;
  if (holder !== undefined || hasIdentityAtProvider(context.state, account, identity)) {
    const { username } = holder ?? account;
    throw signOnFailed(texts.alreadyConnected({ name: username }));
  }
  linkIdentity(context, account, identity, { issuerId: account.id, proof: Proof.password });
}

const BY_SESSION = PROVIDER_SIGN_INS.where("provider_session = ?");
const BY_ACCOUNT = PROVIDER_SIGN_INS.where("account_id = ?");

/** The sign-ins that the provider's logout token ends. It names a session, a subject or both. */
export const providerSignIns = internalRead(
  "providerSignIns",
  ({ db }, { issuer, subject, session }: { issuer: string; subject: string; session: string }) => {
    if (subject === "") return session === "" ? [] : db.all(BY_SESSION, session);
    const all = db.all(BY_ACCOUNT, db.get(IDENTITY, issuer, subject)?.accountId ?? 0);
    return all.filter(
      ({ providerSession }) => session === "" || [session, ""].includes(providerSession),
    );
  },
);

const endProviderSignIns = internalCommand("endProviderSignIns", {
  since: STATE_VERSION_0_3_0,
  check: checkAccountId,
  audit: ({ accountId }) => ({ action: "sign_out", actor: PROVIDER, accountId }),
  apply(context, { accountId, sessionIds }) {
    for (const signIn of context.state.signInsOf(accountId)) {
      if (sessionIds.includes(signIn.id)) closeSignIn(context, signIn);
    }
  },
});

export const SIGN_ON_FEATURE: Feature = {
  operations: [
    beginSignOn,
    finishSignOn,
    testSignOn,
    linkProvider,
    admissionPreview,
    signOnOutcome,
    providerSignIns,
    endProviderSignIns,
  ],
  tables: [erasedWithAccount(IDENTITIES), erasedWithAccount(PROVIDER_SIGN_INS)],
  onSignInEnded: ({ db }, { signIn }) =>
    db.delete(PROVIDER_SIGN_INS, db.all(PROVIDER_SIGN_INS.byKey, signIn.id)),
};
