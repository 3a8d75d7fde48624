// The instance's owner creates accounts, deactivates them, and hands the instance over.
import { LIMITS } from "@parley/protocol";
import { accountDeactivated, checkAccountId, checkSecretHash, ensure, isId } from "../checks.ts";
import type { Feature } from "../feature.ts";
import { write } from "../operation.ts";
import { accountOf, isDirect, membershipOf } from "../state/access.ts";
import { ACCOUNTS } from "../state/tables.ts";
import { accountView } from "../state/views.ts";
import { STATE_VERSION_0_2_0 } from "../state-version.ts";
import { LINES, validateSecret } from "../text.ts";
import { dropInvitesTo } from "./invites.ts";
import { passOwnership } from "./membership.ts";
import { saveWithLink } from "./passwords.ts";
import { checkNames, checkUsernameFree, normaliseNames } from "./registration.ts";
import { NO_STATUS } from "./status.ts";

const NO_LINK = { linkHash: "", linkExpiresAtMs: 0 };

const createAccount = write("createAccount", {
  since: STATE_VERSION_0_2_0,
  // `AskedNode.write` would look the username up.
  async serve(node, { secret, requestId, ...rest }, caller, actor) {
    const secretHash = node.authentication.hashOf(validateSecret(secret));
    const draft = { ...rest, secretHash, ttlMs: rest.ttlMs || LIMITS.firstLinkTtlMsDefault };
    const command = node.command("createAccount", draft, actor, node.requestId(requestId));
    return (await node.submit(command, caller)).response;
  },
  normalise: normaliseNames,
  normalised: LINES.username.what,
  check(command) {
    checkNames(command);
    checkSecretHash(command.secretHash);
    const isInRange = isId(command.ttlMs) && command.ttlMs <= LIMITS.firstLinkTtlMsMax;
    ensure(isInRange, "A new account's link lasts at most 90 days.");
  },
  retryKey: (one) => [one.usernameKey, one.displayName, one.secretHash, one.ttlMs, one.renewLink],
  by: "owner",
  action: "create accounts",
  apply(context, _owner, command) {
    const { state, revision, dateMs } = context;
    const { username, usernameKey, displayName } = command;
    const existing = state.usernameKeys.get(usernameKey);
    if (existing !== undefined && !existing.bot) {
      const hasPassword = existing.passwordHash !== "";
      // Under another name, the link would go to somebody else.
      const isSamePerson = existing.displayName === displayName;
      const renews = command.renewLink && isSamePerson && !hasPassword && !existing.deactivated;
      const expiresAtMs = renews ? saveWithLink(context, existing, command) : 0;
      return { account: accountView(existing), hasPassword, expiresAtMs };
    }
    checkUsernameFree(context, command);
    const account = { ...ACCOUNTS.blank, id: revision, username, usernameKey, displayName };
    const expiresAtMs = saveWithLink(context, account, command);
    context.saveAccount(account, { credentialsRevision: revision, createdAtMs: dateMs });
    return { account: accountView(account), created: true, expiresAtMs };
  },
});

/** A room with an active member always has an active owner. */
const setAccountActive = write("setAccountActive", {
  since: STATE_VERSION_0_2_0,
  check: checkAccountId,
  retryKey: ({ accountId, active }) => [accountId, active],
  by: "owner",
  action: "deactivate or reactivate accounts",
  apply(context, _owner, { accountId, active }) {
    const { state } = context;
    const account = accountOf(context, accountId);
    if (account.deactivated !== active) return { account: accountView(account) };
    ensure(!account.owner, "The owner can't be deactivated. Transfer ownership first.");
    context.tell("onAccessEnded", account);
    context.publishAccount(account, { ...NO_LINK, ...NO_STATUS, deactivated: !active });
    for (const roomId of [...state.roomIdsOf(accountId)].sort((x, y) => x - y)) {
      const { room } = membershipOf(context, roomId, account);
      if (!isDirect(room)) passOwnership(context, room);
    }
    return { account: accountView(account) };
  },
});

const transferOwnership = write("transferOwnership", {
  since: STATE_VERSION_0_2_0,
  check: checkAccountId,
  retryKey: ({ accountId }) => [accountId],
  by: "owner",
  action: "transfer ownership",
  apply(context, actor, { accountId }) {
    const { state } = context;
    const heir = accountOf(context, accountId);
    if (heir.deactivated) throw accountDeactivated(heir);
    ensure(!heir.owner, "You already own this instance.");
    ensure(!heir.bot, "A bot can't own the instance.");
    ensure(heir.passwordHash !== "", `${heir.username} has to set a password first.`);
    dropInvitesTo(context, 0);
    // The former owner knows every link's secret, and could take over those accounts.
    const linked = [...state.usernameKeys.values()].filter(({ linkHash }) => linkHash !== "");
    for (const account of linked.sort((x, y) => x.id - y.id)) state.saveAccount(account, NO_LINK);
    context.publishAccount(actor, { owner: false });
    context.publishAccount(heir, { owner: true });
    return { account: accountView(heir) };
  },
});

export const ADMINISTRATION_FEATURE: Feature = {
  operations: [createAccount, setAccountActive, transferOwnership],
};
