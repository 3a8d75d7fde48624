// What happens to Vera and to all her accounts between two arrivals.
import { AccountRole, Likeness } from "@parley/protocol";
import { codeAt, FACTOR_SECRET } from "../../../packages/chat/test/support/company.ts";
import { arrivalOf } from "./arrivals.ts";
import { isRefusal } from "./chat.ts";
import { importPerson } from "./importing.ts";
import { USUAL } from "./origins.ts";
import { entryOf, lookAtAccounts, lookAtAddress, type Scene, type Step, sync } from "./scene.ts";
import { arrive, writeEntry } from "./sources.ts";
import {
  type Arrival,
  accountsOf,
  disconnect,
  type KnownAccount,
  type Loss,
  type Person,
  type Restriction,
} from "./truth.ts";
import { tryEverything } from "./trying-everything.ts";
import { handOutLink, ldapPassword } from "./ways-in.ts";

function remaining({ truth }: Scene): KnownAccount[] {
  return accountsOf(truth, "Vera").filter(({ state }) => state !== "deleted");
}

/** `change` says whether it has worked. The step is impossible if it works for no account. */
function toEach(change: (scene: Scene, account: KnownAccount) => Promise<boolean>): Step["play"] {
  return async (scene) => {
    let hasWorked = false;
    for (const account of remaining(scene)) hasWorked = (await change(scene, account)) || hasWorked;
    await lookAtAccounts(scene);
    return hasWorked ? undefined : "impossible";
  };
}

function toEntry(change: (scene: Scene, entry: Arrival) => void): Step["play"] {
  return async (scene) => {
    const entry = entryOf(scene, "Vera");
    if (entry === undefined) return "impossible";
    change(scene, entry);
  };
}

async function lose(scene: Scene, account: KnownAccount, loss: Loss, ask: () => Promise<unknown>) {
  await lookAtAddress(scene, account);
  if (isRefusal(await ask())) return false;
  account.losses.push(loss);
  return true;
}

/** From LDAP, or else from the provider. */
async function unlink(scene: Scene, account: KnownAccount): Promise<boolean> {
  const { chat, owner } = scene;
  const { username, isLinkedToLdap, ids, isUsed } = account;
  if (!isLinkedToLdap && !(ids.provider && isUsed)) return false;
  const ask = () =>
    isLinkedToLdap
      ? chat.ask("linkDirectory", { username }, owner)
      : chat.ask("resetAccess", { username, provider: true }, owner);
  if (!(await lose(scene, account, "an unlinking", ask))) return false;
  if (isLinkedToLdap) delete ids.ldap;
  else disconnect(account);
  account.isLinkedToLdap = false;
  return true;
}

/** What the owner has allowed was about the earlier restrictions. */
function restrict(account: KnownAccount, restriction: Restriction): void {
  Object.assign(account, { restriction, isForgotten: false, isNameForgotten: false });
}

function passwordOf(person: Person, { id, isLinkedToLdap }: KnownAccount): string | undefined {
  return isLinkedToLdap ? ldapPassword(person) : person.passwords.get(id);
}

async function setRole({ chat, owner }: Scene, { username }: KnownAccount, role: AccountRole) {
  return !isRefusal(await chat.ask("setAccountRole", { username, role }, owner));
}

async function leave(scene: Scene, act: (vera: Person) => Promise<unknown>): Promise<undefined> {
  const { Vera } = scene.truth.people;
  for (const account of remaining(scene)) {
    await lookAtAddress(scene, account);
    account.isOlderThanLeaving = true;
  }
  Vera.hasLeft = true;
  await act(Vera);
  await lookAtAccounts(scene);
  for (const account of remaining(scene).filter(({ state }) => state === "deactivated")) {
    restrict(account, "deactivated");
    account.losses.push("a deactivation");
  }
  scene.verdicts.judge("a leaver is out or in the review");
  await tryEverything(scene, Vera);
}

/** In LDAP and through SCIM alike, so that it does not matter which of them decides. */
function leaveDirectories(how: "disabled" | "deleted"): Step["play"] {
  return async (scene) => {
    const { chat, truth } = scene;
    const userIds: number[] = [];
    for (const id of new Set(truth.people.Vera.scimUsers.values()))
      if (await chat.hasScimUser(id)) userIds.push(id);
    if (!chat.settings.ldap && userIds.length === 0) return "impossible";
    return leave(scene, async (vera) => {
      vera.isOffInDirectories = true;
      for (const id of userIds)
        await (how === "deleted"
          ? chat.deleteScimUser(id)
          : chat.saveScimUser(id, { active: false }));
      if (!chat.settings.ldap) return;
      if (how === "deleted") chat.directory.people.delete("Vera");
      else if (chat.directory.people.has("Vera")) chat.directory.set("Vera", { isDisabled: true });
      else writeEntry(scene, arrivalOf("Vera", "LDAP", USUAL));
      await sync(scene);
    });
  };
}

export const CHANGES = {
  guest: {
    name: "made a guest",
    play: toEach(async (scene, account) => {
      if (!(await setRole(scene, account, AccountRole.ACCOUNT_ROLE_GUEST))) return false;
      restrict(account, "a guest");
      return true;
    }),
  },
  admin: {
    name: "made an admin",
    play: toEach((scene, account) => setRole(scene, account, AccountRole.ACCOUNT_ROLE_ADMIN)),
  },
  banned: {
    name: "banned from the room",
    play: toEach(async ({ chat, admin, roomId }, account) => {
      const request = { roomId, username: account.username, ban: true };
      if (isRefusal(await chat.ask("removeMember", request, admin))) return false;
      restrict(account, "banned");
      return true;
    }),
  },
  secondFactor: {
    name: "adds a second factor",
    play: toEach(async ({ chat, truth }, account) => {
      const [{ Vera }, { username }] = [truth.people, account];
      const password = passwordOf(Vera, account);
      if (password === undefined) return false;
      Vera.hasSecondFactor = true;
      const factor = { secret: FACTOR_SECRET, code: codeAt(chat.world) };
      const added = await chat.ask("addSecondFactor", { username, password, ...factor });
      account.hasSecondFactor = !isRefusal(added);
      return account.hasSecondFactor;
    }),
  },
  unlinked: {
    name: "unlinked",
    play: toEach(async (scene, account) => {
      if (!(await unlink(scene, account))) return false;
      if (account.state === "active") await handOutLink(scene, scene.truth.people.Vera, account);
      return true;
    }),
  },
  onlyUnlinked: { name: "unlinked, without a password link", play: toEach(unlink) },
  deleted: {
    name: "deleted by an admin",
    play: toEach((scene, account) =>
      lose(scene, account, "a deletion", () =>
        scene.chat.ask("removeAccount", { username: account.username }, scene.admin),
      ),
    ),
  },
  quits: {
    name: "deletes her account",
    play: toEach(async (scene, account) => {
      const { Vera } = scene.truth.people;
      const [password = "", token] = [passwordOf(Vera, account), Vera.tokens.get(account.id)];
      return lose(scene, account, "a deletion", () =>
        scene.chat.ask("deleteAccount", { password }, token),
      );
    }),
  },
  deactivated: {
    name: "deactivated by an admin",
    async play(scene) {
      if (remaining(scene).length === 0) return "impossible";
      return leave(scene, async () => {
        for (const { username } of remaining(scene))
          await scene.chat.call("setAccountActive", { username, active: false }, scene.admin);
      });
    },
  },
  disabled: { name: "disabled in the directory", play: leaveDirectories("disabled") },
  removed: { name: "deleted in the directory", play: leaveDirectories("deleted") },
  forgotten: {
    name: "the owner forgets the restriction",
    async play({ chat, truth, verdicts, owner, admin }) {
      const restricted = accountsOf(truth, "Vera").filter(({ restriction }) => restriction);
      for (const account of restricted) {
        const request = { accountId: account.id };
        if (!isRefusal(await chat.ask("forgetRestriction", request, admin)))
          verdicts.breach("P14: an admin settles what is the owner's to settle");
        account.isForgotten = !isRefusal(await chat.ask("forgetRestriction", request, owner));
        if (!account.isForgotten) verdicts.breach("locked out: the owner can't lift a restriction");
      }
      return restricted.length > 0 ? undefined : "impossible";
    },
  },
  nameForgotten: {
    name: "the owner allows a namesake",
    async play({ chat, truth, owner }) {
      const likeness = Likeness.LIKENESS_USERNAME;
      for (const account of accountsOf(truth, "Vera")) {
        await chat.call("forgetRestriction", { accountId: account.id, likeness }, owner);
        account.isNameForgotten = true;
      }
    },
  },
  addressRemoved: {
    name: "the owner removes its address",
    play: toEach(async ({ chat, owner }, account) => {
      const request = { username: account.username, email: "" };
      account.hasLostAddress = !isRefusal(await chat.ask("setEmail", request, owner));
      return account.hasLostAddress;
    }),
  },
  mapped: {
    name: "the owner sets its address again",
    play: toEach(async ({ chat, owner }, account) => {
      const request = { username: account.username, email: account.madeFor.address };
      if (isRefusal(await chat.ask("setEmail", request, owner))) return false;
      account.mappedAddress = request.email;
      return true;
    }),
  },
  newAddress: {
    name: "her entry gets a new address",
    needs: ["ldap"],
    async play(scene) {
      const entry = entryOf(scene, "Vera");
      if (entry === undefined) return "impossible";
      writeEntry(scene, { ...entry, address: "married@example.org" });
    },
  },
  entered: {
    name: "she gets an entry that no sync has seen",
    needs: ["ldap"],
    play: async (scene) => writeEntry(scene, arrivalOf("Vera", "LDAP", USUAL)),
  },
  entryOff: {
    name: "her entry is disabled before a sync",
    needs: ["ldap"],
    play: toEntry(({ chat }) => chat.directory.set("Vera", { isDisabled: true })),
  },
  outside: {
    name: "her entry leaves the allowed groups",
    needs: ["ldap"],
    play: toEntry(({ chat }, { id }) => chat.directory.outsiderIds.add(id)),
  },
  secondAddress: {
    name: "her address becomes her entry's second",
    needs: ["ldap"],
    play: toEntry(({ chat }, { address }) =>
      chat.directory.set("Vera", { email: "married@example.org", otherEmails: [address] }),
    ),
  },
  synced: { name: "a sync runs", needs: ["ldap"], play: sync },
  laterExport: {
    name: "a later export of Mattermost has her UUID",
    ids: ["ldap"],
    play: (scene) => arrive(scene, arrivalOf("Vera", "a Mattermost import", USUAL), importPerson),
  },
  passwordsOff: {
    name: "passwords are turned off",
    needs: ["signOn"],
    async play({ chat, truth, owner }) {
      await chat.call("updateTeam", { passwordsOff: true }, owner);
      truth.arePasswordsOff = true;
    },
  },
  returns: {
    name: "Vera tries her ways in",
    play: (scene) => tryEverything(scene, scene.truth.people.Vera),
  },
} satisfies Record<string, Step>;
