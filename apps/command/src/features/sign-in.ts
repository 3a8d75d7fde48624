// Accounts, sign-ins and passwords.
import { newSecret, passwordPath, passwordSecretIn } from "@parley/client";
import { pc } from "@parley/platform/colours";
import { UsageError } from "@parley/platform/usage-error";
import { type Account, LIMITS, type LoginSession, RegistrationMode } from "@parley/protocol";
import {
  type Caller,
  logIn,
  newPassword,
  passwordFor,
  saveSignIn,
  serverTime,
  usernameFor,
  withAccount,
  withGuest,
} from "../connect/connection.ts";
import { ACCOUNT, asGuest, limitOption, SAFER, signedIn, unconnected } from "../connect/kinds.ts";
import { roomTitle } from "../connect/rooms.ts";
import { savedSignIns } from "../connect/saved-sign-ins.ts";
import { fromOne, UNIT_MS, wholeUnits } from "../framework/arguments.ts";
import { argument, type Commands, flag, group, option, YES } from "../framework/entry.ts";
import { confirmDeletion } from "../framework/prompt.ts";
import {
  accountText,
  lastSeen,
  personStatus,
  shortTime,
  staleRemark,
  unreadText,
} from "../text/format.ts";
import { formatTable } from "../text/table.ts";
import { ownerCommands } from "./accounts.ts";
import { inviteSecretOf, linkLine } from "./invites.ts";

export const MODES = {
  open: RegistrationMode.REGISTRATION_MODE_OPEN,
  "invite-only": RegistrationMode.REGISTRATION_MODE_INVITE_ONLY,
  closed: RegistrationMode.REGISTRATION_MODE_CLOSED,
} as const;
export const MODE_NAMES = Object.keys(MODES) as (keyof typeof MODES)[];

const LINK_HOURS_MAX = LIMITS.passwordLinkTtlMsMax / UNIT_MS.h;
const NEW_PASSWORD = option("--new-password <password>", `new password; ${SAFER}`);
const INVITE = option(
  "--invite <link>",
  "invite link, if sign-up needs one (- for standard input)",
);

export const commands: Commands = {
  chat: unconnected({
    help: "chat in the terminal",
    takes: {
      register: flag("--register", "create an account first"),
      invite: INVITE,
      typing: flag("--no-typing", "don't tell others that you are typing"),
    },
    async run(flags) {
      const { runChat } = await import("../terminal/run.ts");
      process.exitCode = await runChat(flags);
    },
  }),

  register: asGuest({
    help: "create an account and sign in",
    takes: {
      displayName: option("--display-name <name>", "display name (default: the username)"),
      setupToken: option(
        "--setup-token <token>",
        "token from the server's log, for the first account of a networked cluster (- for standard input, or set PARLEY_SETUP_TOKEN)",
      ),
      invite: INVITE,
    },
    async run(flags, connected) {
      const { client, deadlineMs, print } = connected;
      const username = await usernameFor(flags);
      const given = flags.password ?? process.env.PARLEY_PASSWORD;
      const password = await newPassword(given, "--password");
      const { displayName = "", setupToken = process.env.PARLEY_SETUP_TOKEN ?? "" } = flags;
      const inviteSecret = flags.invite === undefined ? "" : inviteSecretOf(flags.invite);
      const fields = { username, password, displayName, setupToken, inviteSecret };
      const reply = await client.register(fields, { deadlineMs });
      saveSignIn(connected, reply.revision);
      print(
        reply,
        `Welcome, ${username}. You're signed in.`,
        reply.account?.owner === true && "You're the first user, so you own this instance.",
        reply.room !== undefined && `Joined ${roomTitle(reply.room)}.`,
      );
    },
  }),

  registration: unconnected({
    help: "show who can sign up, or change it (instance owner)",
    takes: { mode: argument("[mode]", "new value").oneOf(MODE_NAMES) },
    async run({ mode, ...flags }) {
      const connect: typeof withAccount = mode === undefined ? withGuest : withAccount;
      await connect(flags, async ({ call, print }) => {
        const reply = mode
          ? await call("setRegistration", { mode: MODES[mode] })
          : await call("getRegistration");
        print(reply, registrationText(reply.mode));
      });
    },
  }),

  login: asGuest({
    help: "sign in and stay signed in",
    async run(flags, connected) {
      const { username, reply } = await logIn(flags, connected);
      saveSignIn(connected, reply.revision);
      connected.print(reply, `Signed in as ${username}: ${unreadText(reply)}.`);
    },
  }),

  logout: signedIn({
    help: "sign out",
    async run(_, { client, servers, deadlineMs, print }) {
      const saved = savedSignIns().find(servers);
      await client.logout({ deadlineMs });
      if (saved !== undefined) savedSignIns().remove(saved);
      print({}, "Signed out.");
    },
  }),

  accounts: signedIn({
    help: "list accounts, or import and manage them (instance owner)",
    subcommands: ownerCommands,
    takes: {
      pattern: argument("[pattern]", "filter by username, with * and ? as wildcards").or(""),
      limit: limitOption(10_000, 200),
    },
    async run({ pattern, limit }, { client, call, print }) {
      const reply = await listAccounts({ call }, pattern, limit);
      const table = formatTable(reply.accounts, [
        ["account", accountText],
        ["", lastSeen],
        ["", ({ owner }) => (owner ? pc.dim("owner") : "")],
        ["", (account) => personStatus(account, serverTime(client))],
      ]);
      const more = reply.nextPageToken !== "" && pc.dim("Raise --limit to see more.");
      print(reply, staleRemark(reply.staleMs), table.slice(1), more);
    },
  }),

  sessions: group("list or revoke your sessions", {
    list: signedIn({
      help: "list your sessions",
      isDefault: true,
      async run(_, { call, print }) {
        const reply = await call("listSessions");
        print(reply, sessionTable(reply.sessions));
      },
    }),

    revoke: signedIn({
      help: "revoke a session",
      takes: { sessionId: argument("<id>", "its id in the list", fromOne) },
      async run({ sessionId }, { call, print }) {
        print(await call("revokeSession", { sessionId }), `Session ${sessionId} signed out.`);
      },
    }),
  }),

  passwd: signedIn({
    help: "change your password and sign out everywhere else",
    takes: { given: NEW_PASSWORD },
    async run(flags, { call, print }) {
      const password = await passwordFor(flags, "Current password: ");
      const request = { password, newPassword: await newPassword(flags.given) };
      const reply = await call("changePassword", request);
      print(reply, "Password changed. You're signed out everywhere else.");
    },
  }),

  "reset-password": signedIn({
    help: "reset someone's password (instance owner)",
    takes: { account: ACCOUNT, given: NEW_PASSWORD },
    async run({ account, given }, { call, print }) {
      const request = { username: account, newPassword: await newPassword(given) };
      const reply = await call("resetPassword", request);
      print(reply, `Password reset. ${account} is signed out everywhere.`);
    },
  }),

  "password-link": signedIn({
    help: "create a one-time password reset link (instance owner)",
    takes: {
      account: ACCOUNT,
      hours: option(
        "--hours <n>",
        "how long it is valid",
        wholeUnits("hours", 1, LINK_HOURS_MAX),
      ).or(24),
    },
    async run({ account, hours }, { client, trust, call, print }) {
      const request = { username: account, secret: newSecret(), ttlMs: hours * UNIT_MS.h };
      const path = passwordPath(request.secret);
      print(
        { ...(await call("createPasswordLink", request)), path },
        `Password reset link for ${account}. It works once, and you won't see it again:`,
        linkLine(client, path, trust !== undefined),
      );
    },
  }),

  "use-password-link": asGuest({
    help: "set a new password with a reset link",
    takes: {
      secret: argument("<link>", `reset link, read before the password; ${SAFER}`).map(
        passwordSecretOf,
      ),
      given: NEW_PASSWORD,
    },
    async run({ secret, given }, { call, print }) {
      const request = { secret, newPassword: await newPassword(given) };
      const reply = await call("usePasswordLink", request);
      print(reply, `Password set. ${reply.username} is signed out everywhere.`);
    },
  }),

  "delete-account": signedIn({
    help: "delete your account",
    takes: { yes: YES },
    async run(flags, { client, call, print }) {
      const username = client.account?.username ?? "your account";
      if (!flags.yes) {
        await confirmDeletion("account", username, [
          `This permanently deletes the account ${username}:`,
          '  - your messages stay visible, under the name "deleted account";',
          "  - you leave every room and are signed out everywhere;",
          "  - someone else can take your username.",
        ]);
      }
      const reply = await call("deleteAccount", { password: await passwordFor(flags) });
      print(reply, `Deleted ${username}.`);
    },
  }),

  block: blocking(true, "block someone's direct messages and mentions, without telling them"),
  unblock: blocking(false, "unblock someone"),

  blocked: signedIn({
    help: "list the people you've blocked",
    async run(_, { call, print }) {
      const reply = await call("listBlocked");
      print(reply, reply.accounts.length === 0 ? "No one." : reply.accounts.map(accountText));
    },
  }),
};

export async function listAccounts(caller: Caller, pattern: string, limit: number) {
  const accounts: Account[] = [];
  let [nextPageToken, staleMs] = ["", 0];
  do {
    const page = { pageSize: Math.min(200, limit - accounts.length), pageToken: nextPageToken };
    const reply = await caller.call("listAccounts", { pattern, ...page });
    accounts.push(...reply.accounts);
    ({ nextPageToken, staleMs } = reply);
  } while (nextPageToken !== "" && accounts.length < limit);
  return { accounts, nextPageToken, staleMs };
}

function blocking(blocked: boolean, help: string) {
  return signedIn({
    help,
    takes: { account: ACCOUNT },
    async run({ account }, { call, print }) {
      const reply = await call("block", { username: account, blocked });
      print(reply, `${account} is ${blocked ? "" : "no longer "}blocked.`);
    },
  });
}

function passwordSecretOf(link: string): string {
  const secret = passwordSecretIn(link);
  if (secret !== undefined) return secret;
  throw new UsageError(
    "That isn't a password reset link. It should end in /password# and a long code.",
  );
}

export function registrationText(mode: RegistrationMode): string {
  if (mode === MODES.closed) return "Registration is closed: no one can sign up.";
  if (mode !== MODES["invite-only"]) return "Registration is open: anyone can sign up.";
  return "Registration is invite-only: you need an invite link to sign up.";
}

export function sessionTable(sessions: readonly LoginSession[]): readonly string[] {
  return formatTable(sessions, [
    ["id", ({ id }) => id, "right"],
    ["device", ({ device }) => device || "-"],
    ["since", ({ createdAtMs }) => shortTime(createdAtMs)],
    ["until", ({ expiresAtMs }) => shortTime(expiresAtMs)],
    ["", ({ current }) => (current ? pc.green("this one") : "")],
  ]);
}
