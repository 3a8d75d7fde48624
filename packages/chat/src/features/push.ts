// Web Push: the cluster's key, and at most one subscription per login session.
import { LIMITS, PEOPLE_SINCE, type PushSubscription, RecordPushesCommand } from "@parley/protocol";
import { denied, ensure, invalid, isId, isWhole, sessionEnded } from "../checks.ts";
import { logged, NO_BYTES, read, write } from "../operation.ts";
import type { PushPort } from "../server/ports.ts";
import type { Server } from "../server/server.ts";
import type { ApplyContext } from "../state/context.ts";
import type { Connection } from "../state/database.ts";
import { blob, bool, int, onlyRow, rowId, Table, text } from "../state/table.ts";
import type { AccessChange } from "../types.ts";

const RESULTS_MAX = 1_000;

/** The VAPID key pair (RFC 8292). Subscriptions are tied to it, so it never changes. */
export const PUSH_KEY = new Table("push_key", {
  tag: 30,
  columns: { id: onlyRow, publicKey: blob, privateKey: blob },
});

export const PUSH_SUBSCRIPTIONS = new Table("push_subscriptions", {
  tag: 31,
  columns: {
    sessionId: rowId,
    accountId: int,
    endpoint: text,
    p256dh: blob,
    auth: blob,
    allMessages: bool,
    hideText: bool,
    quietUntilMs: int,
    /** Messages up to this revision need no push. */
    doneRevision: int,
    failing: bool,
  },
  indexes: { push_by_account: "(account_id)" },
});
const OF_ACCOUNT = PUSH_SUBSCRIPTIONS.where("account_id = ? ORDER BY session_id");
const ALL = PUSH_SUBSCRIPTIONS.where("session_id > 0");

export const getPush = read("getPush", {
  answer({ db, meta }, _account, _request, sessionId) {
    const subscription = db.get(PUSH_SUBSCRIPTIONS.byKey, sessionId);
    return {
      available: meta.stateVersion >= PEOPLE_SINCE,
      publicKey: db.get(PUSH_KEY.byKey, 1)?.publicKey ?? NO_BYTES,
      subscription,
      failing: subscription?.failing ?? false,
    };
  },
  complete(response, { parts }) {
    response.available &&= parts.push !== undefined;
  },
});

export const createPushKey = write("createPushKey", {
  since: PEOPLE_SINCE,
  isRateLimited: true,
  prepare: (_request, server) => portOf(server).newKeys(),
  check: ({ publicKey, privateKey }) =>
    ensure(publicKey.length === 65 && privateKey.length === 32, "A push key is a P-256 key pair."),
  retryKey: "idempotent",
  apply({ db }, _account, keys) {
    const first = db.get(PUSH_KEY.byKey, 1);
    if (first === undefined) db.insert(PUSH_KEY, { id: 1, ...keys });
    return { publicKey: (first ?? keys).publicKey };
  },
});

export const setPush = write("setPush", {
  since: PEOPLE_SINCE,
  isRateLimited: true,
  async serve(server, request, caller, { sessionId }) {
    if (request.subscription !== undefined) {
      checkSubscription(request.subscription);
      const refusal = await portOf(server).refusal(request.subscription.endpoint);
      if (refusal !== undefined) throw invalid(refusal);
    }
    return await server.write("setPush", { ...request, sessionId }, caller);
  },
  check({ sessionId, subscription }) {
    ensure(isId(sessionId), "A session's id is a positive number.");
    if (subscription !== undefined) checkSubscription(subscription);
  },
  retryKey: ({ subscription: to }) =>
    to ? [to.endpoint, to.p256dh, to.auth, to.allMessages, to.hideText, to.quietUntilMs] : [],
  apply(context, { id: accountId }, { sessionId, subscription }) {
    const { db, state, revision: doneRevision } = context;
    if (state.session(sessionId)?.accountId !== accountId) throw sessionEnded();
    ensure(!subscription || db.get(PUSH_KEY.byKey, 1) !== undefined, "Create the push key first.");
    for (const old of db.all(OF_ACCOUNT, accountId)) {
      const isReplaced = old.sessionId === sessionId || old.endpoint === subscription?.endpoint;
      if (isReplaced) dropPush(context, old.sessionId);
    }
    if (subscription === undefined) return;
    const row = { ...subscription, sessionId, accountId, doneRevision, failing: false };
    db.insert(PUSH_SUBSCRIPTIONS, row);
    context.changes.push({ kind: "push", sessionId, isOn: true });
  },
});

export const recordPushes = logged("recordPushes", RecordPushesCommand, {
  since: PEOPLE_SINCE,
  check: ({ results }) =>
    ensure(
      results.length <= RESULTS_MAX &&
        results.every(({ sessionId, messageId }) => isId(sessionId) && isId(messageId)),
      "The push results are out of bounds.",
    ),
  retryKey: "idempotent",
  applyAnonymous(context, { results }) {
    for (const { sessionId, messageId, failed, gone } of results) {
      const row = context.db.get(PUSH_SUBSCRIPTIONS.byKey, sessionId);
      // A late result must not touch the subscription that replaced its own.
      if (row === undefined || messageId <= row.doneRevision) continue;
      if (gone) dropPush(context, sessionId);
      else context.db.update(PUSH_SUBSCRIPTIONS, row, { doneRevision: messageId, failing: failed });
    }
    return NO_BYTES;
  },
});

export function dropPush({ db, changes }: ApplyContext, sessionId: number): void {
  const row = db.get(PUSH_SUBSCRIPTIONS.byKey, sessionId);
  if (row === undefined) return;
  db.delete(PUSH_SUBSCRIPTIONS, [row]);
  changes.push({ kind: "push", sessionId, isOn: false });
}

/** Tells an empty access cache which sessions are subscribed. */
export function pushChanges(db: Connection): AccessChange[] {
  return db.all(ALL).map(({ sessionId }) => ({ kind: "push", sessionId, isOn: true }));
}

function portOf({ parts }: Server): PushPort {
  if (parts.push !== undefined) return parts.push;
  throw denied("Push notifications are turned off on this server.");
}

function checkSubscription({ endpoint, p256dh, auth, quietUntilMs }: PushSubscription): void {
  const max = LIMITS.pushEndpointBytesMax;
  ensure(
    endpoint.length <= max && /^https:\/\/[!-~]+$/.test(endpoint),
    `A push address must be an https:// URL of at most ${max} characters.`,
  );
  ensure(p256dh.length === 65 && auth.length === 16, "Push keys must have 65 and 16 bytes.");
  ensure(isWhole(quietUntilMs), "The end of the quiet time is out of bounds.");
}
