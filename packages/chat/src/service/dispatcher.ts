// Runs operations on the asked node. Unary calls and sessions both come here.

import {
  type Account,
  type Command,
  joinBytes,
  OPERATIONS,
  type OperationName,
  ParleyError,
  type SendRequest,
  StatusCode,
} from "@parley/protocol";
import type { AccessCache } from "../access-cache.ts";
import { type Actor, NOBODY } from "../actor.ts";
import { CountMap } from "../collections.ts";
import { commandOf, ENTRIES, encodeResponse } from "../commands.ts";
import { mentionsIn, NO_MENTIONS } from "../features/mentions.ts";
import { sendDraft } from "../features/messages.ts";
import type { CommandName, Entry, WriteName } from "../operation.ts";
import { expectAnswer } from "../queries.ts";
import { requestIdOf } from "../request-id.ts";
import { Authentication, unauthenticated, usernameKeyOf } from "./authentication.ts";
import type { Caller, ServiceParts } from "./context.ts";
import { Credentials } from "./credentials.ts";
import { becomeCurrent } from "./freshness.ts";
import { Refusals, SendRate } from "./limits.ts";
import { type Freshness, Reads } from "./reads.ts";
import { Renewals } from "./renewals.ts";
import type { Replica } from "./replica.ts";
import { type Answer, Writes } from "./writes.ts";

/** A command that was applied, and the encoded response that it gave. */
export interface Written {
  readonly revision: number;
  readonly response: Uint8Array;
}

export class Dispatcher {
  readonly parts: ServiceParts;
  readonly authentication: Authentication;
  readonly credentials: Credentials;
  readonly reads: Reads;
  readonly writes: Writes;
  readonly refusals: Refusals;
  readonly renewals: Renewals;
  /** For the features. They can't import it, since it imports them. */
  readonly command = commandOf;
  /** By account. */
  readonly pendingUploads = new CountMap<number>();
  readonly #rate: SendRate;

  constructor(parts: ServiceParts) {
    this.parts = parts;
    this.refusals = new Refusals(parts.logger, parts.clock);
    this.renewals = new Renewals(parts);
    const { replica, clock, sha256 } = parts;
    this.authentication = new Authentication(replica, clock, sha256, this.renewals);
    this.reads = new Reads(parts);
    this.writes = new Writes(parts);
    this.credentials = new Credentials(this);
    this.#rate = new SendRate(parts.clock, parts.tuning);
  }

  get accessCache(): AccessCache {
    return this.parts.replica.accessCache;
  }

  /**
   * Resolves with the encoded response, or rejects with a ParleyError. A write that needs no lookup
   * is queued before this returns, so calls keep their order (P3).
   */
  execute(name: OperationName, request: object, caller: Caller): Promise<Uint8Array> {
    try {
      const actor = OPERATIONS[name].auth === "account" ? this.#actorOf(caller) : NOBODY;
      const { serve, read } = ENTRIES.get(name) ?? {};
      if (serve) return serve(this, request, caller, actor);
      if (read) return this.#read(name, read, request as Freshness, caller, actor);
      return this.write(name as WriteName, request, caller);
    } catch (cause) {
      return Promise.reject(ParleyError.from(cause));
    }
  }

  /** `execute` for a send, which is too frequent for a promise. Never throws. */
  send(request: SendRequest, caller: Caller, answer: Answer): void {
    try {
      const actor = this.#actorOf(caller);
      const mentions = request.body.includes("@")
        ? mentionsIn(request.body, this.accessCache)
        : NO_MENTIONS;
      const command = commandOf("send", sendDraft(request, mentions), actor);
      this.#rate.take(actor.accountId);
      this.writes.propose(command, caller, answer);
    } catch (cause) {
      answer.reject(ParleyError.from(cause));
    }
  }

  /** The usual way of a write: resolve its username, prepare the command, submit it. */
  write(name: CommandName, request: object, caller: Caller): Promise<Uint8Array> {
    const { requestId: given = "", username } = request as {
      requestId?: string;
      username?: string;
    };
    const { prepare, command: rules } = ENTRIES.get(name) ?? {};
    const actor = caller.identity ?? NOBODY;
    const requestId = given === "" && rules?.retryKey === "idempotent" ? "" : this.requestId(given);
    const submit = (resolved: object) => {
      const draft = prepare?.(resolved, this, actor) ?? resolved;
      const command = commandOf(name, draft, actor, requestId);
      return this.submit(command, caller).then(({ response }) => response);
    };
    if (username === undefined) return submit(request);
    const submitFor = async (name: string) => {
      const accountId = this.#knownId(name) ?? (await this.accountIdOf(name, caller));
      return submit({ ...request, accountId });
    };
    return submitFor(username);
  }

  /** Resolves once the command is applied. Throws or rejects with a ParleyError. */
  submit(command: Command, caller: Caller): Promise<Written> {
    if (ENTRIES.get(command.op?.$case ?? "")?.isRateLimited) this.#rate.take(command.accountId);
    return new Promise((done, reject) => {
      const resolve = (response: Uint8Array, revision: number) => done({ response, revision });
      this.writes.propose(command, caller, { resolve, reject });
    });
  }

  requestId(given: string): string {
    return requestIdOf(given, this.parts.clock, this.parts.random);
  }

  /** Catches up with the cluster before it gives up on a username (P4). */
  async accountIdOf(named: string, caller: Caller): Promise<number> {
    const { replica, clock } = this.parts;
    if (this.#knownId(named) === undefined) await becomeCurrent(replica, clock, caller);
    const accountId = this.#knownId(named);
    if (accountId !== undefined) return accountId;
    throw new ParleyError("ACCOUNT_NOT_FOUND", "there is no user with this name", {
      subject: "account",
      named,
    });
  }

  ownAccount({ accountId }: Actor): Account | undefined {
    const account = this.accessCache.account(accountId);
    return account && { ...account, id: accountId, online: true };
  }

  /** Presence is not replicated, so it is filled in on the way out. */
  markOnline(accounts: readonly (Account | undefined)[]): void {
    for (const account of accounts) {
      if (account) account.online = !account.deleted && this.parts.replica.isOnline(account.id);
      // The command that removes it comes a little later, and needs a quorum.
      if (account?.status && account.status.untilMs <= this.parts.clock.wallMs())
        account.status = undefined;
    }
  }

  /** Counts a failure, and returns it as the caller should get it. */
  refused(cause: unknown): ParleyError {
    const error = withLeader(cause, this.parts.replica);
    this.refusals.count(error);
    return error;
  }

  #actorOf({ identity }: Caller): Actor {
    if (identity !== undefined && !this.authentication.isExpired(identity)) return identity;
    throw unauthenticated();
  }

  #knownId(username: string): number | undefined {
    return this.accessCache.accountByKey(usernameKeyOf(username))?.accountId;
  }

  async #read(
    operation: OperationName,
    rules: NonNullable<Entry["read"]>,
    asked: Freshness,
    caller: Caller,
    actor: Actor,
  ): Promise<Uint8Array> {
    const { accountId, sessionId } = actor;
    const request = rules.request.encode(asked).finish();
    await this.reads.freshen(asked, caller);
    const query = { kind: "operation", operation, request, accountId, sessionId } as const;
    const answer = await this.reads.query(query, caller);
    if (answer.kind === "refused") throw ParleyError.fromWire(answer.error);
    let { response } = expectAnswer(answer, "response", operation);
    if (rules.complete !== undefined) {
      const message = rules.response.decode(response);
      rules.complete(message, this, actor);
      response = rules.response.encode(message).finish();
    }
    // The age of the data (P6). Joined messages merge, so it is appended without decoding.
    const staleMs = Math.ceil(this.parts.replica.staleMs());
    if (staleMs === 0) return response;
    return joinBytes([response, encodeResponse(rules.response, 0, { staleMs })]);
  }
}

/** An UNAVAILABLE error names the leader, since the caller may do better there. */
export function withLeader(cause: unknown, replica: Pick<Replica, "view">): ParleyError {
  const error = ParleyError.from(cause);
  if (error.code !== StatusCode.UNAVAILABLE || error.leaderId !== 0) return error;
  const { reason, message, retryAfterMs, revision } = error;
  const { leaderId } = replica.view();
  return new ParleyError(reason, message, { retryAfterMs, revision, leaderId });
}
