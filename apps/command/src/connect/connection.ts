// A client that lives as long as one command.

import { hostname } from "node:os";
import { resolve } from "node:path";
import { type ClientOptions, type ClientState, ParleyClient } from "@parley/client";
import { UsageError } from "@parley/platform/usage-error";
import { LIMITS, ParleyError } from "@parley/protocol";
import { isSameAddress } from "@parley/server/config/addresses";
import type { Action, Values } from "../framework/entry.ts";
import { ask, askHidden, isInteractive } from "../framework/prompt.ts";
import { chatJson, type Print, printer } from "../text/json.ts";
import type { ACCOUNT_OPTIONS } from "./kinds.ts";
import { type SavedSignIn, savedSignIns } from "./saved-sign-ins.ts";
import { areGuessed, noServerAt, resolveServers, serversOf, whereSignedIn } from "./servers.ts";
import { distrustOf, resolveTrust, type Trust } from "./trust.ts";

type AllFlags = Values<typeof ACCOUNT_OPTIONS>;
export type CommonFlags = Partial<AllFlags> & Pick<AllFlags, "json" | "timeout">;

/** How long to wait for a session, or half of --timeout if that is longer. */
const CONNECT_TIMEOUT_MS = 5_000;
/** A live server answers by then. After that, check whether TLS is the problem. */
const LOOK_AFTER_MS = 500;
const LOGOUT_TIMEOUT_MS = 2_000;

/** A client, or a command's connection, whose calls keep to --timeout. */
export type Caller = Pick<ParleyClient, "call">;

export interface Connected extends Caller {
  readonly client: ParleyClient;
  readonly servers: readonly string[];
  /** Undefined for plain text. */
  readonly trust: Trust | undefined;
  /** The time limit of each request. `call` applies it. */
  readonly deadlineMs: number;
  readonly print: Print;
}

/** Shown in the account's list of sessions. */
export function deviceName(): string {
  const name = `terminal on ${hostname()}`;
  return Buffer.byteLength(name) <= LIMITS.deviceBytesMax ? name : "terminal";
}

/** Statuses and mutes end by the servers' clock. */
export function serverTime(client: ParleyClient): number {
  return Date.now() + client.state.clockOffsetMs;
}

/** For `catch`: handles one kind of refusal, and passes on all else. */
export function onRefusal<T>(reason: ParleyError["reason"], handle: (error: ParleyError) => T) {
  return (cause: unknown): T => {
    if (cause instanceof ParleyError && cause.reason === reason) return handle(cause);
    throw cause;
  };
}

/** For `catch`: replaces a server's message with one that says what to do here. */
export function reworded(reason: ParleyError["reason"], text: (error: ParleyError) => string) {
  return onRefusal(reason, (error) => Promise.reject<never>(new ParleyError(reason, text(error))));
}

const NEEDS_UPGRADE = "This isn't available until the servers are upgraded.";

/** An old server doesn't know the operation. An upgraded one beside it says NOT_YET_SUPPORTED. */
export const explainOldServer = onRefusal("UNKNOWN_OPERATION", () =>
  Promise.reject<never>(new ParleyError("NOT_YET_SUPPORTED", NEEDS_UPGRADE)),
);

/** The first address's problem, without the address, which is listed anyway. */
function problemOf({ problem }: ClientState): string {
  return problem.split(",", 1)[0]?.replace(/^\S+:\d+: /, "") ?? "";
}

/** Fails early once it is certain that the servers can't be trusted. */
async function waitOnline({ client, servers, trust, deadlineMs }: Connected, flags: CommonFlags) {
  const giveUp = new AbortController();
  const connectMs = Math.min(deadlineMs, Math.max(CONNECT_TIMEOUT_MS, deadlineMs / 2));
  const timer = setTimeout(() => giveUp.abort(), connectMs);
  let looked: Promise<ParleyError | undefined> | undefined;
  const look = setTimeout(() => {
    looked = distrustOf(servers, trust).then((error) => {
      if (error !== undefined) giveUp.abort();
      return error;
    });
  }, LOOK_AFTER_MS);
  try {
    await client.online(giveUp.signal);
  } catch {
    const error = await (looked ?? distrustOf(servers, trust));
    throw error ?? noServerAt(servers, flags.local, problemOf(client.state));
  } finally {
    clearTimeout(look);
    clearTimeout(timer);
  }
}

export async function usernameFor(flags: CommonFlags): Promise<string> {
  if (flags.username !== undefined) return flags.username;
  if (isInteractive()) return await ask("Username: ");
  throw new UsageError("Specify the account with --username.");
}

export async function passwordFor(flags: CommonFlags, question = "Password: "): Promise<string> {
  const given = flags.password ?? process.env.PARLEY_PASSWORD;
  if (given !== undefined) return given;
  if (isInteractive()) return await askHidden(question);
  throw new UsageError(
    "Set PARLEY_PASSWORD, or pass the password on standard input with --password -",
  );
}

/** Asks twice on a terminal. Scripts pass it in `option`. */
export async function newPassword(
  given: string | undefined,
  option = "--new-password",
): Promise<string> {
  if (given !== undefined) return given;
  if (!isInteractive()) {
    throw new UsageError(`Pass the new password on standard input with ${option} -`);
  }
  const first = await askHidden("New password: ");
  if ((await askHidden("Repeat password: ")) !== first)
    throw new UsageError("The passwords don't match.");
  return first;
}

/** Saves the sign-in for later commands, or says what they need instead. */
export function saveSignIn({ client, servers, trust }: Connected, revision: number): void {
  const { clusterId, nodes, revision: seen, account } = client.state;
  const problem = savedSignIns().save({
    username: account?.username ?? "",
    token: client.token,
    token_revision: revision,
    seen_revision: seen,
    cluster_id: clusterId,
    servers: [...new Set([...nodes, ...servers])],
    ...(trust && { ca: resolve(trust.caFile) }),
  });
  if (problem === undefined) return;
  process.stderr.write(
    `Can't save this sign-in (${problem.message}). For later commands, use --username or set PARLEY_TOKEN to the token that --json prints.\n`,
  );
}

/** Runs `action` with a connected client, which is signed out unless `signIn` has a token. */
export async function withGuest<T>(
  flags: CommonFlags,
  action: (connected: Connected) => Promise<T>,
  signIn: Partial<ClientOptions> = {},
): Promise<T> {
  const servers = serversOf(flags);
  const trust = resolveTrust(flags, servers);
  // Loaded late: the help does without gRPC.
  const { grpcTransport } = await import("@parley/client/grpc");
  const transport = grpcTransport({ tls: trust?.tls });
  const client = new ParleyClient({ ...signIn, servers, transport });
  const deadlineMs = flags.timeout * 1_000;
  const call: Connected["call"] = (name, fields) => client.call(name, fields, { deadlineMs });
  const print = printer(flags.json, chatJson);
  const connected = { client, servers, trust, deadlineMs, call, print };
  await client.start();
  try {
    await waitOnline(connected, flags);
    return await action(connected).catch(explainOldServer);
  } finally {
    await client.close();
  }
}

export async function logIn(flags: CommonFlags, { client, deadlineMs }: Connected) {
  const username = await usernameFor(flags);
  const fields = { username, password: await passwordFor(flags), device: deviceName() };
  const explain = reworded("DEADLINE_EXCEEDED", ({ message }) =>
    client.state.hasQuorum ? message : "Can't sign in: too many servers are down. Try again later.",
  );
  return { username, reply: await client.login(fields, { deadlineMs }).catch(explain) };
}

/**
 * Extends a saved sign-in to the named servers, if they joined its cluster since. Any server can
 * claim a cluster's id to get its token, so the servers that the sign-in knows have to confirm it.
 */
export async function extendSignIn(flags: CommonFlags): Promise<boolean> {
  const [named, all] = [resolveServers(flags.server), savedSignIns()];
  if (areGuessed(named) || all.latest === undefined || all.find(named) !== undefined) return false;
  const viewAt = (where: CommonFlags) =>
    withGuest(where, async ({ client }) => client.cluster).catch(() => undefined);
  const saved = all.ofCluster((await viewAt(flags))?.clusterId ?? "");
  if (saved === undefined) return false;
  const view = await viewAt({ ...flags, server: saved.servers, ...(saved.ca && { ca: saved.ca }) });
  if (view?.clusterId !== saved.cluster_id) return false;
  const added = named.filter((one) => view.nodes.some((node) => isSameAddress(node.address, one)));
  if (added.length < named.length) return false;
  return all.save({ ...saved, servers: [...saved.servers, ...added] }) === undefined;
}

/** Signs in with PARLEY_TOKEN, the saved sign-in, or a password for this command only. */
export async function withAccount(given: CommonFlags, action: Action<Connected>): Promise<void> {
  const flags = whereSignedIn(given);
  const { username, password } = flags;
  const token = process.env.PARLEY_TOKEN;
  if (username === undefined && token) return withGuest(flags, action, { token });
  if (username === undefined) await extendSignIn(flags);
  const saved = savedSignIns().find(serversOf(flags));
  // A password without a username signs nobody in: commands like `passwd` need it for themselves.
  const isSameUser = username === saved?.username && password === undefined;
  if (saved !== undefined && (username === undefined || isSameUser)) {
    const run = (one: Connected) => action(one).then(() => rememberSeen(saved, one.client));
    const explain = reworded("UNAUTHENTICATED", () => endedText(saved, flags !== given));
    return withGuest(flags, run, resumed(saved)).catch(explain);
  }
  if (username === undefined) {
    const message = "You're not signed in. Run `parley login`, or use --username and --password.";
    throw new ParleyError("UNAUTHENTICATED", message);
  }
  return withGuest(flags, async (connected) => {
    await logIn(flags, connected);
    const logOut = () => connected.client.logout({ deadlineMs: LOGOUT_TIMEOUT_MS }).catch(() => {});
    await action(connected).finally(logOut);
  });
}

/** The client options that continue a saved sign-in. */
export function resumed(saved: SavedSignIn) {
  return {
    token: saved.token,
    tokenRevision: saved.token_revision,
    clusterId: saved.cluster_id,
    seenRevision: saved.seen_revision,
  };
}

/** Explains a refused sign-in. `isElsewhere`: only the sign-in knows its servers. */
function endedText({ username, servers, ca }: SavedSignIn, isElsewhere: boolean): string {
  const where = isElsewhere ? ` --server ${servers[0]}${ca ? ` --ca ${ca}` : ""}` : "";
  return `The session for ${username} has ended. Run \`parley login${where}\` again.`;
}

/** The next command sees nothing older than this one did (P4). */
function rememberSeen(saved: SavedSignIn, client: ParleyClient): void {
  const { revision, clusterId } = client.state;
  if (client.token !== saved.token || clusterId !== saved.cluster_id) return;
  if (revision > saved.seen_revision) savedSignIns().save({ ...saved, seen_revision: revision });
}
