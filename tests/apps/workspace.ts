// A team with a room and a bot, and Slack's own clients, each pointed at the servers on loopback.
import { addBotToken, type BotScope, BotTokenKind, newSecret, ParleyClient } from "@parley/client";
import { grpcTransport } from "@parley/client/grpc";
import type { Account, Ephemeral } from "@parley/protocol";
import { readManifest } from "@parley/slack/manifest";
import { App, type AppOptions, LogLevel } from "@slack/bolt";
import { WebClient } from "@slack/web-api";
import { onTestFinished } from "vitest";

const PASSWORD = "a long password";
let bots = 0;

export async function signedUp(servers: readonly string[], username: string) {
  const client = new ParleyClient({ servers, transport: grpcTransport() });
  await client.start();
  await client.register({ username, password: PASSWORD });
  return client;
}

/** A new room of the owner's, and a new bot in it. `origin` is where its clients go. */
export async function withBot(owner: ParleyClient, origin: string, commands: string[] = []) {
  bots += 1;
  const [name, roomName] = [`bot${bots}`, `room ${bots}`];
  const roomId = (await owner.call("createRoom", { name: roomName, visibility: 1 })).room?.id ?? 0;
  const account = (await owner.call("createBot", { name })).account as Account;
  const listed = { commands: commands.map((command) => ({ name: command, about: "" })) };
  await owner.call("updateBot", { botId: account.id, commands: listed });
  const { BOT_TOKEN_KIND_API, BOT_TOKEN_KIND_APP, BOT_TOKEN_KIND_WEBHOOK } = BotTokenKind;
  const token = await addBotToken(owner, account, { kind: BOT_TOKEN_KIND_API });
  const appToken = await addBotToken(owner, account, { kind: BOT_TOKEN_KIND_APP });
  const hookPath = await addBotToken(owner, account, { kind: BOT_TOKEN_KIND_WEBHOOK, roomId });
  const clientOptions = { slackApiUrl: `${origin}/api/`, logLevel: LogLevel.ERROR };
  const webWith = (given: string) =>
    new WebClient(given, { ...clientOptions, retryConfig: { retries: 0 } });
  return {
    ...{ account, name, roomId, roomName, token, appToken, hookPath, webWith },
    hook: origin + hookPath,
    web: webWith(token),
    /** Resolves with its secrets, which are empty unless it names a URL. */
    async applyManifest(manifest: object) {
      const { change } = readManifest(JSON.stringify({ display_information: {}, ...manifest }));
      const signingSecret = change.requestUrl && newSecret();
      const request = { ...change, botId: account.id, signingSecret };
      return { signingSecret, ...(await owner.call("updateBot", request)) };
    },
    webThatMay: async (...scopes: BotScope[]) =>
      webWith(await addBotToken(owner, account, { kind: BOT_TOKEN_KIND_API, scopes })),
    /** Not yet started. It stops with the test, whose own hook a concurrent test must give. */
    bolt(whenDone = onTestFinished, options: AppOptions = { socketMode: true, appToken }) {
      const app = new App({
        token,
        clientOptions: { ...clientOptions },
        logLevel: LogLevel.ERROR,
        ...options,
      });
      whenDone(async () => void (await app.stop().catch(() => {})));
      return app;
    },
    history: async () =>
      (await owner.call("history", { roomId, limit: 200, consistency: 2 })).messages,
  };
}

/** The ephemeral messages that the client gets from now on. */
export async function ephemeralsOf(client: ParleyClient): Promise<Ephemeral[]> {
  const seen: Ephemeral[] = [];
  onTestFinished(client.onEphemeral((ephemeral) => seen.push(ephemeral)));
  const subscription = client.subscribe({ onItem: () => {} });
  onTestFinished(() => subscription.close());
  // A call waits until the server has the subscription.
  await client.call("listRooms", {});
  return seen;
}

/** The payloads that a started app gets from now on. It acknowledges each. */
export async function listening(app: App): Promise<Record<string, unknown>[]> {
  const bodies: Record<string, unknown>[] = [];
  app.use(async ({ body, ack }) => {
    bodies.push("event" in body ? body.event : body);
    await ack?.();
  });
  await app.start();
  return bodies;
}

/** The status and the text of the answer. */
export async function post(url: string, body: unknown, headers: Record<string, string> = {}) {
  const sent = typeof body === "string" || body instanceof Uint8Array ? body : JSON.stringify(body);
  const answer = await fetch(url, { method: "POST", body: sent as string, headers });
  return `${answer.status} ${await answer.text()}`;
}

/** The word with which Slack's client has failed. */
export function wordOf(call: Promise<unknown>): Promise<string> {
  return call.then(
    () => "ok",
    (cause) => cause.data?.error ?? String(cause),
  );
}

export const plain = (text: string) => ({ type: "plain_text" as const, text });

export const ASSISTANT = {
  features: { assistant_view: {} },
  oauth_config: { scopes: { bot: ["im:history"] } },
  settings: { event_subscriptions: { bot_events: ["message.im"] } },
};

export const APPROVAL = {
  text: "Deploy?",
  blocks: [
    { type: "section", text: { type: "mrkdwn", text: "Deploy *main*?" } },
    {
      type: "actions",
      elements: [
        {
          type: "button",
          action_id: "yes",
          value: "main",
          text: { type: "plain_text", text: "Yes" },
        },
      ],
    },
  ],
};

/** Greets whoever mentions it, asks back at /deploy, and notes the click. */
export function teachDeploying(app: App): void {
  app.event("app_mention", ({ event, say }) =>
    say({ text: `Hello <@${event.user}>`, thread_ts: event.ts }).then(),
  );
  app.command("/deploy", async ({ command, ack, respond }) => {
    await ack(`Looking at ${command.text}`);
    await respond({ response_type: "in_channel", ...APPROVAL });
  });
  app.action("yes", async ({ ack, action, body, respond }) => {
    await ack();
    const text = `${"value" in action && action.value} deployed by <@${body.user.id}>`;
    await respond({ replace_original: true, text });
  });
}
