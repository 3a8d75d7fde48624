// Answers each query from one read transaction. Runs beside apply, on its own connection.
import { type Codec, GetRegistrationResponse, ParleyError, UnreadResponse } from "@parley/protocol";
import { accountGone, sessionEnded } from "../checks.ts";
import { ENTRIES, encodeResponse } from "../commands.ts";
import { duePushes } from "../features/push-due.ts";
import { registrationOf } from "../features/registration.ts";
import { unreadOf } from "../features/unread.ts";
import type { ChatAnswer, ChatQuery, QueryOf } from "../types.ts";
import { catchUpCount, catchUpPage } from "./catch-up.ts";
import { ReadContext } from "../state/context.ts";
import { type ChatDatabase, Connection } from "../sql/database.ts";
import { stateHashOf } from "../state/meta.ts";
import { recomputeStateHash } from "./schema.ts";
import { ACCOUNTS, SESSIONS } from "../state/tables.ts";

export class ChatReader {
  readonly #db: Connection;

  /** `db` may be read-only. A ChatMachine must have opened the file before. */
  constructor(db: ChatDatabase) {
    this.#db = new Connection(db);
  }

  /** A bad query gets a `refused` answer. Throws only when the file fails. */
  read(query: ChatQuery): ChatAnswer {
    let revision = 0;
    this.#db.run("BEGIN");
    try {
      const context = new ReadContext(this.#db);
      revision = context.revision;
      return answer(context, query);
    } catch (cause) {
      if (!(cause instanceof ParleyError)) throw cause;
      return { kind: "refused", revision, error: cause.toWire() };
    } finally {
      this.#db.run("COMMIT");
    }
  }
}

function answer(context: ReadContext, query: ChatQuery): ChatAnswer {
  const { db, meta, revision } = context;
  const respond = <R>(codec: Codec<R>, fields: Partial<R>): ChatAnswer => ({
    kind: "response",
    revision,
    response: encodeResponse(codec, revision, fields),
  });
  switch (query.kind) {
    case "operation":
      return { kind: "response", revision, response: readOperation(context, query) };
    case "unread":
      return respond(UnreadResponse, unreadOf(context, query.accountId));
    case "registration":
      return respond(GetRegistrationResponse, registrationOf(context, query.inviteHash));
    case "credentials": {
      const { id, passwordHash, credentialsRevision } =
        context.accountByKey(query.usernameKey) ?? ACCOUNTS.blank;
      return { kind: "credentials", revision, accountId: id, passwordHash, credentialsRevision };
    }
    case "catch-up":
      return catchUpPage(context, query);
    case "catch-up-count":
      return catchUpCount(context, query);
    case "push":
      return { kind: "push", revision, ...duePushes(context, query) };
    case "recompute-hash":
      return { kind: "hash", revision, hash: recomputeStateHash(db), keptHash: stateHashOf(meta) };
  }
}

function readOperation(context: ReadContext, query: QueryOf<"operation">): Uint8Array {
  const { operation, accountId, sessionId } = query;
  const account = context.account(accountId);
  if (account === undefined || account.deleted) throw accountGone();
  // The session may have ended while the node waited for this revision.
  if (sessionId !== 0 && context.db.get(SESSIONS.byKey, sessionId)?.accountId !== accountId) {
    throw sessionEnded();
  }
  const rules = ENTRIES.get(operation)?.read;
  if (rules === undefined) {
    throw new ParleyError("UNKNOWN_OPERATION", `Unknown operation ${operation.slice(0, 64)}.`);
  }
  const fields = rules.answer(context, account, decode(rules.request, query.request), sessionId);
  return encodeResponse(rules.response, context.revision, fields);
}

function decode<T>(codec: { decode(input: Uint8Array): T }, bytes: Uint8Array): T {
  try {
    return codec.decode(bytes);
  } catch {
    throw new ParleyError("MALFORMED", "The request is malformed.");
  }
}
