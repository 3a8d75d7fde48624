// A client that lives as long as one command.

import { type ClientOptions, type ClientState, ParleyClient, supportFor } from "@parley/client";
import { OPERATIONS, ParleyError } from "@parley/protocol";
import type { MessageName } from "@parley/protocol/json";
import { type Print, replyPrinter, typed } from "../text/json.ts";
import { printLines } from "../text/lines.ts";
import type { CommonFlags } from "./options.ts";
import { noServerAt, serversOf } from "./servers.ts";
import { distrustOf, resolveTrust, type Trust } from "./trust.ts";

/** How long to wait for a session, or half of --timeout if that is longer. */
const CONNECT_TIMEOUT_MS = 5_000;
/** A live server answers by then. After that, check whether TLS is the problem. */
const LOOK_AFTER_MS = 500;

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
  readonly asJson: boolean;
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

const TRIAL = "This chat is a trial restore, which sends nothing to the outside.";
const NEEDS_UPGRADE = "This isn't available until the servers are upgraded.";

/** An old server doesn't know the operation. An upgraded one beside it says NOT_YET_SUPPORTED. */
export const explainOldServer = onRefusal("UNKNOWN_OPERATION", () =>
  Promise.reject<never>(new ParleyError("NOT_YET_SUPPORTED", NEEDS_UPGRADE)),
);

/** For an option whose field an older server would skip without a word. */
export function checkUpgraded(client: ParleyClient, since: number, option: string): void {
  const support = supportFor(client, since);
  if (support === "supported") return;
  if (support === "unknown") throw new Error("checkUpgraded needs a client that has connected");
  throw new ParleyError("NOT_YET_SUPPORTED", `Upgrade all servers before you use ${option}.`);
}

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
  const call: Connected["call"] = async (name, fields) => {
    const type = `${OPERATIONS[name].rpc}Response` as MessageName;
    return typed(type, await client.call(name, fields, { deadlineMs }));
  };
  const print = await replyPrinter(flags.json);
  const connected = { client, servers, trust, deadlineMs, call, print, asJson: flags.json };
  await client.start();
  try {
    await waitOnline(connected, flags);
    if (client.state.isTrial) printLines([`parley: ${TRIAL}`], process.stderr);
    return await action(connected).catch(explainOldServer);
  } finally {
    await client.close();
  }
}
