// Profiles, the directory of accounts, and deleting one's account.
import { LIMITS, ParleyError, RoomRemovalReason } from "@parley/protocol";
import { ensure, isId } from "../checks.ts";
import { read, write } from "../operation.ts";
import { membershipOf } from "../state/access.ts";
import { FILE_BYTES_OF_ACCOUNT } from "./file-store.ts";
import { fitsPattern, foldPattern, pageSize, positionOf, scanPage } from "../state/paging.ts";
import { ACCOUNTS, type AccountRow } from "../state/tables.ts";
import { accountView } from "../state/views.ts";
import { NAMES_FORGOTTEN_SINCE } from "../state-version.ts";
import { checkLine, cleanUsername, LINES, validateDisplayName } from "../text.ts";
import { dropAvatar } from "./avatars.ts";
import { unsentFiles } from "./files.ts";
import { dropInvitesBy } from "./invites.ts";
import { exitRoom } from "./members.ts";
import { checkPasswordUnchanged, refuseOversizedPassword } from "./passwords.ts";
import { dropSaved } from "./saved.ts";
import { closeSessionsOf } from "./sign-ins.ts";

const BY_NAME = ACCOUNTS.where("username_key > ? ORDER BY username_key");

export const updateProfile = write("updateProfile", {
  since: 1,
  prepare({ displayName }, dispatcher, { accountId }) {
    const username = dispatcher.accessCache.account(accountId)?.username ?? "";
    return { displayName: validateDisplayName(displayName, username) };
  },
  normalise: ({ displayName }) => ({ displayName: validateDisplayName(displayName, "") }),
  normalised: LINES.displayName.what,
  check: ({ displayName }) => checkLine(LINES.displayName, displayName),
  retryKey: ({ displayName }) => [displayName],
  apply(context, account, { displayName }) {
    if (account.displayName !== displayName) context.publishAccount(account, { displayName });
    return { account: accountView(account) };
  },
});

/** Its messages stay. The instance's owner must go last, or nobody could reset passwords. */
export const deleteAccount = write("deleteAccount", {
  since: 1,
  async serve(dispatcher, request, caller, actor) {
    const requestId = dispatcher.requestId(request.requestId);
    refuseOversizedPassword(request.password);
    const { credentialsRevision } = await dispatcher.credentials.verifyOwn(
      [request.password],
      caller,
    );
    const command = dispatcher.command("deleteAccount", { credentialsRevision }, actor, requestId);
    return (await dispatcher.submit(command, caller)).response;
  },
  check: ({ credentialsRevision }) => ensure(isId(credentialsRevision), "No credentials revision."),
  retryKey: () => [],
  apply(context, account, { credentialsRevision }) {
    const { state } = context;
    checkPasswordUnchanged(account, credentialsRevision);
    if (account.owner && state.usernameKeys.size > 1) {
      const message =
        "The instance owner can't be deleted while other accounts exist. Transfer ownership first.";
      throw new ParleyError("LAST_OWNER", message, { subject: "instance" });
    }
    closeSessionsOf(context, account.id);
    dropInvitesBy(context, account.id);
    state.files.drop(unsentFiles(context, account));
    dropAvatar(context, account);
    dropSaved(context, account);
    if (state.stateVersion >= NAMES_FORGOTTEN_SINCE) state.requests.forgetAllOf(account.id);
    // Whatever is not named here is erased.
    const { id, createdAtMs, lastSeenMs, requestFloor, readsHidden } = account;
    const kept = { id, createdAtMs, lastSeenMs, requestFloor, readsHidden, credentialsRevision };
    state.saveAccount(account, { ...ACCOUNTS.blank, ...kept, deleted: true });
    for (const roomId of [...state.roomIdsOf(id)].sort((x, y) => x - y)) {
      const membership = membershipOf(context, roomId, account);
      state.saveMember(membership.member, { readSeq: 0, readRevision: 0 });
      exitRoom(context, membership, account, RoomRemovalReason.ROOM_REMOVAL_REASON_LEFT, id);
    }
    context.publishAccount(account);
  },
});

export const listAccounts = read("listAccounts", {
  answer({ db }, _account, request) {
    const size = pageSize(request.pageSize, LIMITS.accountsPageDefault, LIMITS.accountsPageMax);
    const pattern = foldPattern(cleanUsername(request.pattern));
    const list = ["accounts", pattern];
    const rows = db.iterate(BY_NAME, positionOf(list, request.pageToken));
    const nameOf = (row: AccountRow) => row.usernameKey ?? "";
    const isWanted = (row: AccountRow) => fitsPattern(pattern, nameOf(row));
    const [page, nextPageToken] = scanPage(list, rows, size, nameOf, isWanted);
    return { accounts: page.map(accountView), nextPageToken };
  },
  complete: ({ accounts }, dispatcher) => dispatcher.markOnline(accounts),
});

/** By id, by username, or oneself. An id also finds a deleted account. */
export const getAccount = read("getAccount", {
  answer(context, own, { accountId, username }) {
    const isByName = accountId === 0 && username !== "";
    const row = isByName ? context.accountByName(username) : context.account(accountId || own.id);
    if (row === undefined) throw new ParleyError("ACCOUNT_NOT_FOUND", "There is no such account.");
    const fileBytes = row.id === own.id ? context.db.number(FILE_BYTES_OF_ACCOUNT, own.id) : 0;
    return { account: accountView(row), fileBytes };
  },
  complete(response, dispatcher, actor) {
    dispatcher.markOnline([response.account]);
    if (!response.account?.owner || response.account.id !== actor.accountId) return;
    response.allFileBytes = dispatcher.accessCache.fileUse.bytes;
    response.allFileBytesMax = dispatcher.accessCache.fileUse.quotaBytes;
  },
});
