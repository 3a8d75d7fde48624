// Answers each of Slack's routes, in the way that its clients expect of that route.

import type { IncomingMessage } from "node:http";
import { type Caller, hasScope } from "@parley/chat";
import { type BotGateway, internalCaller } from "@parley/chat/service";
import { BotTokenKind } from "@parley/protocol";
import { slackScopesOf } from "@parley/slack/manifest";
import { type Fields, textOf } from "@parley/slack/values";
import type { WebSocket } from "ws";
import { basicCredentialsOf, bearerOf, type Exchange } from "../../transports/http/exchange.ts";
import type { ChatParts } from "../../transports/http/visit.ts";
import { answerOf, argumentsOf, lowerCaseKeys, mattermostArgumentsOf } from "./slack/arguments.ts";
import { type Bot, cachedBotOf, findOwnRoom } from "./slack/call.ts";
import { sourceOfWebhook } from "./slack/content.ts";
import { SlackError, saying, slackErrorOf } from "./slack/errors.ts";
import { METHODS } from "./slack/methods/index.ts";
import { EXCHANGE_CODE, explainSecret } from "./slack/methods/oauth.ts";
import { givePicture } from "./slack/pictures.ts";
import { postSource } from "./slack/posting.ts";
import { respond } from "./slack/responses.ts";
import { OPEN_CONNECTION, serveApp } from "./slack/socket-mode.ts";
import { redeem } from "./slack/tickets.ts";
import { giveFile, takeUpload } from "./slack/transfers.ts";

type Answer = (exchange: Exchange, parts: ChatParts) => Promise<void>;

const {
  BOT_TOKEN_KIND_API: API,
  BOT_TOKEN_KIND_APP: APP,
  BOT_TOKEN_KIND_WEBHOOK: WEBHOOK,
  BOT_TOKEN_KIND_CLIENT_SECRET: CLIENT_SECRET,
} = BotTokenKind;

/** How long a request waits for a leader. It spans an election, and Gitea hangs up after 5 s. */
const PATIENCE_MS = 4_000;
const RETRY_AFTER_S = 1;
/** The close code for a refusal (RFC 6455, 7.4.1). */
const POLICY_VIOLATION = 1008;

/** The HTTP status of each error, on the routes that answer in plain text. Other errors get 400. */
const STATUSES: Readonly<Record<string, number>> = {
  invalid_auth: 403,
  missing_scope: 403,
  restricted_action: 403,
  not_in_channel: 403,
  channel_locked: 403,
  no_service: 404,
  expired_url: 404,
  channel_not_found: 404,
  file_not_found: 404,
  request_timeout: 408,
  request_too_large: 413,
  file_too_large: 413,
  idempotency_key_reused: 422,
};

/** Answers errors with status 200 too, unless the client should try again. */
export async function webApi(exchange: Exchange, parts: ChatParts): Promise<void> {
  try {
    exchange.json(200, { ok: true, ...(await runMethod(exchange, parts)) });
  } catch (cause) {
    const { word, message, retryAfterS } = slackErrorOf(cause);
    const status = retryAfterS === undefined ? 200 : word === "ratelimited" ? 429 : 503;
    if (retryAfterS !== undefined) exchange.retryAfter(retryAfterS);
    const response_metadata = message === "" ? undefined : { messages: [`[ERROR] ${message}`] };
    exchange.json(status, { ok: false, error: word, response_metadata });
  }
}

async function runMethod(exchange: Exchange, parts: ChatParts): Promise<Fields> {
  const { method: name = "" } = exchange.params;
  const method = METHODS.get(name);
  if (name === "api.test") return {};
  const args = await argumentsOf(exchange, "invalid_arguments");
  if (method === EXCHANGE_CODE) {
    const client = await clientOf(exchange, args, parts);
    return await withFailureNoted(client, name, () => method.run({ ...client, args }));
  }
  const token = bearerOf(exchange.request) || textOf(args.token).trim();
  if (token === "") throw new SlackError(method ? "not_authed" : "unknown_method");
  const kind = token.startsWith("xapp-") ? APP : API;
  const bot = await botWith(token, kind, exchange, parts);
  const scopes = slackScopesOf((scope) => hasScope(bot.caller.identity, scope));
  if (kind === API) exchange.response.setHeader("x-oauth-scopes", scopes);
  return await withFailureNoted(bot, /^[\w.]{1,64}$/.test(name) ? name : "call", async () => {
    if (method === undefined) throw new SlackError("unknown_method");
    if (kind !== (method === OPEN_CONNECTION ? APP : API) && name !== "auth.test") {
      throw new SlackError("not_allowed_token_type");
    }
    return await method.run({ ...bot, args, idempotencyKey: keyOf(exchange) });
  });
}

/** A client gives its id and its secret as arguments, or by HTTP's basic authentication. */
async function clientOf(exchange: Exchange, args: Fields, parts: ChatParts): Promise<Bot> {
  const [id = "", secret = ""] =
    basicCredentialsOf(exchange.request) ?? [args.client_id, args.client_secret].map(textOf);
  const bot = await botWith(secret.trim(), CLIENT_SECRET, exchange, parts).catch(explainSecret);
  const botId = bot.caller.identity.accountId;
  if (id.trim() === String(botId)) return bot;
  throw new SlackError("invalid_client_id", `The client_id of this client_secret is ${botId}.`);
}

/** Records a refusal for the bot's managers: only its code, as the message may name secrets. */
async function withFailureNoted<T>(
  { bots, caller }: Bot,
  what: string,
  work: () => Promise<T>,
): Promise<T> {
  try {
    return await work();
  } catch (cause) {
    const refusal = slackErrorOf(cause);
    const { word, message } = refusal;
    const error = word === "missing_scope" ? `${word}: ${message}` : word;
    bots.noteFailure(caller.identity.accountId, what, error);
    throw refusal;
  }
}

export const webhook = inPlainText((exchange, parts) =>
  saying({ UNAUTHENTICATED: "no_service" }, postFromWebhook(exchange, parts)),
);

async function postFromWebhook(exchange: Exchange, parts: ChatParts): Promise<void> {
  const bot = await botWith(exchange.params.secret ?? "", WEBHOOK, exchange, parts);
  const speaksMattermost = cachedBotOf(bot)?.mattermost !== undefined;
  const read = speaksMattermost ? mattermostArgumentsOf : argumentsOf;
  const args = await read(exchange, "invalid_payload");
  if (Object.values(args).every((value) => value === "")) throw new SlackError("invalid_payload");
  // Reading a slow body must not use up the time for the post.
  const caller = { ...callerOf(exchange, bot.bots), identity: bot.caller.identity };
  const call = { ...bot, caller, args, idempotencyKey: keyOf(exchange) };
  if (speaksMattermost) {
    const { postToWebhook } = await import("./mattermost/posts.ts");
    return await withFailureNoted(bot, "webhook", () => postToWebhook(call));
  }
  const roomId = (await findOwnRoom(call, args.channel)) ?? caller.identity.bot?.roomId ?? 0;
  await postSource(call, { roomId }, sourceOfWebhook(args));
}

export const response = inPlainText(async (exchange, parts) => {
  const body = await exchange.body();
  const { ticket, bot } = await redeemTicket("responses", exchange, parts);
  const speaksMattermost = cachedBotOf(bot)?.mattermost !== undefined;
  const args = speaksMattermost
    ? lowerCaseKeys(answerOf(body))
    : await argumentsOf(exchange, "invalid_payload", body);
  const call = { ...bot, args, idempotencyKey: keyOf(exchange) };
  const take = speaksMattermost ? (await import("./mattermost/posts.ts")).answerCommand : respond;
  await withFailureNoted(bot, "response_url", () => take(call, ticket));
});

export const upload = inPlainText(async (exchange, parts) => {
  const { ticket, bot } = await redeemTicket("uploads", exchange, parts);
  await takeUpload(exchange, bot, ticket);
});

export const picture = inPlainText(async (exchange, parts) => {
  const { ticket, bot } = await redeemTicket("pictures", exchange, parts);
  await givePicture(exchange, bot, ticket);
});

export const download = inPlainText(async (exchange, parts) => {
  const { id = "" } = exchange.params;
  const bot = await botWith(bearerOf(exchange.request), API, exchange, parts);
  await giveFile(exchange, bot, /^\d{1,15}$/.test(id) ? Number(id) : 0);
});

export async function socket(opened: WebSocket, request: IncomingMessage, parts: ChatParts) {
  try {
    const bots = gatewayOf(parts);
    const [ticket = ""] = /[^/?]*(?=\?|$)/.exec(request.url ?? "") ?? [];
    await serveApp(opened, bots, ticket, internalCaller(bots.clock, PATIENCE_MS));
  } catch (cause) {
    opened.close(POLICY_VIOLATION, slackErrorOf(cause).word);
  }
}

/** Alertmanager retries a 503 but no 429, so these routes shed load with 503. */
function inPlainText(work: Answer): Answer {
  return async (exchange, parts) => {
    const say = (status: number, word: string) => exchange.text(status, "text/plain", word);
    try {
      await work(exchange, parts);
      say(200, "ok");
    } catch (cause) {
      const { word, retryAfterS } = slackErrorOf(cause);
      if (exchange.response.headersSent) exchange.response.destroy();
      else if (retryAfterS === undefined) say(STATUSES[word] ?? 400, word);
      else {
        exchange.retryAfter(retryAfterS);
        say(503, word);
      }
    }
  };
}

function gatewayOf({ services }: ChatParts): BotGateway {
  const bots = services()?.chat.bots;
  if (bots !== undefined) return bots;
  const message = "This node has not joined its cluster yet.";
  throw new SlackError("service_unavailable", message, RETRY_AFTER_S);
}

function callerOf(exchange: Exchange, { clock }: BotGateway): Caller {
  const deadlineMs = clock.monotonicMs() + PATIENCE_MS;
  return { identity: undefined, remote: exchange.caller, deadlineMs, signal: exchange.signal };
}

async function botWith(token: string, kind: BotTokenKind, exchange: Exchange, parts: ChatParts) {
  const bots = gatewayOf(parts);
  const caller = callerOf(exchange, bots);
  const identity = await bots.identify(token, kind, caller);
  return botOf(bots, { ...caller, identity }, exchange, parts);
}

async function redeemTicket<Use extends "uploads" | "responses" | "pictures">(
  use: Use,
  exchange: Exchange,
  parts: ChatParts,
) {
  const bots = gatewayOf(parts);
  const given = exchange.params.ticket ?? "";
  const { ticket, caller } = await redeem(bots, use, given, callerOf(exchange, bots));
  return { ticket, bot: botOf(bots, caller, exchange, parts) };
}

function botOf(bots: BotGateway, caller: Bot["caller"], { request }: Exchange, parts: ChatParts) {
  return { bots, caller, origin: parts.origins.originFor(request.headers) };
}

function keyOf({ request }: Exchange): string {
  return String(request.headers["idempotency-key"] ?? "");
}
