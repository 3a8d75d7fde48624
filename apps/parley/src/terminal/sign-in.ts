// Signs in to the chat: with a saved token, a password, or a new account.
import { createHash } from "node:crypto";
import { type CallOptions, type ParleyClient, QUORUM_PATIENCE_MS } from "@parley/client";
import type { TlsOptions } from "@parley/client/grpc";
import {
  type LoginResponse,
  ParleyError,
  type RegisterResponse,
  RegistrationMode,
  StatusCode,
} from "@parley/protocol";
import { registrationText } from "../cli/account-commands.ts";
import {
  type CommonFlags,
  deviceName,
  newPassword,
  passwordFor,
  resumed,
  withGuest,
} from "../cli/connection.ts";
import { inviteSecretOf } from "../cli/invite-commands.ts";
import { ask, askHidden, isInteractive } from "../cli/prompt.ts";
import { savedSignIns } from "../cli/saved-sign-ins.ts";
import { resolveServers, whereSignedIn } from "../cli/servers.ts";
import { resolveTrust } from "../cli/trust.ts";
import { UsageError } from "../cli/usage-error.ts";

export interface ChatSignIn {
  readonly token: string;
  readonly tokenRevision: number;
  readonly clusterId: string;
  readonly seenRevision: number;
  readonly servers: readonly string[];
  /** Names the cluster and account in the files for drafts and unsent messages. */
  readonly key: string;
  /** This chat signed in, so it signs out when it ends. */
  readonly isOwn: boolean;
  /** Undefined: plain text. */
  readonly tls: TlsOptions | undefined;
}

export interface ChatFlags extends CommonFlags {
  readonly register: boolean;
  /** The link of an invite. */
  readonly invite?: string;
  readonly typing: boolean;
}

const ATTEMPTS_MAX = 5;

function tell(sentence: string): void {
  process.stderr.write(`${sentence}\n`);
}

/** Never asks about a saved sign-in: people would go on to type a password, into the chat. */
async function chooseUsername(flags: ChatFlags, saved: string | undefined): Promise<string> {
  const known = flags.username ?? saved;
  if (known !== undefined) return known;
  if (!isInteractive()) {
    throw new UsageError("Specify an account with --username, or run `parley login` first.");
  }
  const typed = await ask("Username: ");
  if (typed === "") throw new UsageError("Enter a username.");
  return typed;
}

/** Waits for a quorum rather than make the user type everything again. */
async function patiently<T>(action: () => Promise<T>): Promise<T> {
  const notice = "Can't sign in yet: too many servers are down. Retrying; press Ctrl-C to cancel.";
  const timer = setTimeout(() => tell(notice), QUORUM_PATIENCE_MS);
  const retry = (cause: unknown): Promise<T> => {
    if (ParleyError.from(cause).reason !== "DEADLINE_EXCEEDED") throw cause;
    return action().catch(retry);
  };
  const result = action().catch(retry);
  return await result.finally(() => clearTimeout(timer));
}

type Reply = LoginResponse | RegisterResponse;

function authAt(client: ParleyClient, flags: ChatFlags, options: CallOptions) {
  const inviteSecret = flags.invite === undefined ? "" : inviteSecretOf(flags.invite);
  const setupToken = process.env.PARLEY_SETUP_TOKEN ?? "";
  return {
    isInvited: inviteSecret !== "",
    mode: async () => (await client.call("getRegistration", {}, options)).mode,
    logIn(username: string, password: string): Promise<Reply> {
      const logIn = () => client.login({ username, password, device: deviceName() }, options);
      return isInteractive() ? patiently(logIn) : logIn();
    },
    register(username: string, password: string): Promise<Reply> {
      const fields = { username, password, displayName: username, setupToken, inviteSecret };
      return client.register(fields, options);
    },
  };
}

type Auth = ReturnType<typeof authAt>;

async function enter(flags: ChatFlags, username: string): Promise<ChatSignIn> {
  return await withGuest(flags, async ({ client, deadlineMs, trust }) => {
    const auth = authAt(client, flags, { deadlineMs });
    const isDialog = isInteractive() && flags.password === undefined;
    const reply = await (isDialog ? enterByDialog : enterAtOnce)(flags, username, auth);
    const { clusterId, revision, nodes } = client.state;
    return {
      token: reply.token,
      tokenRevision: reply.revision,
      clusterId,
      seenRevision: revision,
      servers: nodes,
      key: `${clusterId}-${(reply.account?.username ?? username).toLowerCase()}`,
      isOwn: true,
      tls: trust?.tls,
    };
  });
}

async function enterAtOnce(flags: ChatFlags, username: string, auth: Auth): Promise<Reply> {
  if (!flags.register) return await auth.logIn(username, await passwordFor(flags));
  const given = flags.password ?? process.env.PARLEY_PASSWORD;
  return await auth.register(username, await newPassword(given, "--password"));
}

/** Asks again after a wrong password or a taken username. */
async function enterByDialog(flags: ChatFlags, suggested: string, auth: Auth): Promise<Reply> {
  let username = suggested;
  for (let attempt = 1; ; attempt += 1) {
    try {
      const password = await passwordFor(flags);
      const reply = flags.register
        ? await registerTwiceTyped(username, password, auth)
        : await logInOrRegister(username, password, auth);
      if (reply !== undefined) return reply;
    } catch (cause) {
      const { code, message } = ParleyError.from(cause);
      const isFixable = code === StatusCode.INVALID_ARGUMENT || code === StatusCode.ALREADY_EXISTS;
      if (!(cause instanceof ParleyError) || !isFixable || attempt >= ATTEMPTS_MAX) throw cause;
      tell(message);
    }
    if (attempt >= ATTEMPTS_MAX) throw new UsageError("Couldn't sign in.");
    username = flags.username ?? ((await ask(`Username [${username}]: `)) || username);
  }
}

/** Undefined if it failed and the user may try again. */
type Attempt = Promise<Reply | undefined>;

async function logInOrRegister(username: string, password: string, auth: Auth): Attempt {
  try {
    return await auth.logIn(username, password);
  } catch (cause) {
    const wrong = cause instanceof ParleyError && cause.reason === "WRONG_CREDENTIALS";
    if (!wrong) throw cause;
  }
  tell("Wrong username or password.");
  const mode = await auth.mode();
  const { REGISTRATION_MODE_OPEN, REGISTRATION_MODE_INVITE_ONLY } = RegistrationMode;
  const mayRegister =
    mode === REGISTRATION_MODE_OPEN || (mode === REGISTRATION_MODE_INVITE_ONLY && auth.isInvited);
  if (!mayRegister) {
    tell(registrationText(mode));
    return undefined;
  }
  if (!/^y(es)?$/i.test(await ask(`Create the account "${username}"? [y/N] `))) return undefined;
  return await registerTwiceTyped(username, password, auth);
}

async function registerTwiceTyped(username: string, password: string, auth: Auth): Attempt {
  const isFromTheEnvironment = process.env.PARLEY_PASSWORD !== undefined;
  if (!isFromTheEnvironment && (await askHidden("Confirm password: ")) !== password) {
    tell("The passwords don't match.");
    return undefined;
  }
  const reply = await auth.register(username, password);
  if (reply.account?.owner === true) tell("You're the first user, so you own this instance.");
  return reply;
}

/** Rejects with a UsageError or ParleyError when nobody could be signed in. */
export async function signInToChat(given: ChatFlags): Promise<ChatSignIn> {
  const flags = given.register ? given : whereSignedIn(given);
  const servers = resolveServers(flags.server);
  const tls = resolveTrust(flags, servers)?.tls;
  const token = process.env.PARLEY_TOKEN;
  if (token !== undefined && token !== "" && flags.username === undefined) {
    const key = `token-${createHash("sha256").update(token).digest("hex").slice(0, 16)}`;
    const unknown = { tokenRevision: 0, clusterId: "", seenRevision: 0 };
    return { ...unknown, token, servers, key, isOwn: false, tls };
  }
  const saved = savedSignIns().find(servers);
  const username = await chooseUsername(flags, saved?.username);
  const wantsNewSignIn = flags.register || flags.password !== undefined;
  if (wantsNewSignIn || saved?.username !== username) return await enter(flags, username);
  return {
    ...resumed(saved),
    servers: [...new Set([...servers, ...saved.servers])],
    key: `${saved.cluster_id}-${username.toLowerCase()}`,
    isOwn: false,
    tls,
  };
}
