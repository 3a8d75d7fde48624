// What an app is sent: events, commands and clicks. They are the same over a socket and over HTTP.

import { firstRestoredRevision } from "@parley/chat";
import type { AppEvent } from "@parley/chat/apps";
import { postAt } from "@parley/chat/apps";
import type { Interaction } from "@parley/protocol";
import { nameOfEmoji, slackActionOf } from "@parley/slack";
import type { Fields } from "@parley/slack/values";
import { type Bot, channelOf, findRoom } from "./call.ts";
import { channelTypeOf, idOf, TEAM_ID, tsOf } from "./ids.ts";
import { authorOf, escaped, messageOf, secondsOf, textOf } from "./objects.ts";
import { urlWith } from "./tickets.ts";

/** One, except for a mention from before 0.4.0, which is two. */
export function payloadsOfEvent(bot: Bot, happening: AppEvent): Fields[] {
  const { accountId } = bot.caller.identity;
  const authorization = { team_id: TEAM_ID, user_id: idOf("U", accountId), is_bot: true };
  const { number, revision, part } = happening;
  // After a restore the numbers repeat, but revisions don't. Older events keep the ids they had.
  const isRestored = revision >= firstRestoredRevision(bot.bots.accessCache);
  const serial = number.toString(36) + (isRestored ? `r${revision.toString(36)}` : "");
  const all = eventsOf(bot, happening);
  const events = part === 0 ? all : all.slice(part - 1, part);
  return events.map((event, at) => ({
    type: "event_callback",
    team_id: TEAM_ID,
    api_app_id: idOf("A", accountId),
    event_id: `Ev${idOf("A", accountId)}${serial.toUpperCase()}${at}`,
    event_time: secondsOf(happening.atMs),
    authorizations: [{ ...authorization, enterprise_id: null, is_enterprise_install: false }],
    event,
  }));
}

function eventsOf(bot: Bot, happening: AppEvent): Fields[] {
  const { kind, post, roomId, actorId, detail } = happening;
  const channel = channelOf(bot, roomId);
  const type = channelTypeOf(bot.bots.accessCache, roomId);
  const ts = tsOf({ id: happening.revision, sentAtMs: happening.atMs });
  const user = idOf("U", actorId);
  if (post === undefined) {
    const place = { channel, channel_type: type === "channel" ? "C" : "G", team: TEAM_ID };
    return [{ type: "member_joined_channel", user, ...place, event_ts: ts }];
  }
  const { message } = post;
  const place = { channel, channel_type: type, event_ts: ts };
  const change = { type: "message", hidden: true, ts, ...place };
  const before = { type: "message", ts: tsOf(message), ...authorOf(bot, message.authorId) };
  switch (kind) {
    case "sent": {
      const sent = { ...messageOf(bot, post), ...place };
      const isCalled = type !== "im" && message.mentions.includes(bot.caller.identity.accountId);
      return isCalled ? [sent, { ...sent, type: "app_mention", subtype: undefined }] : [sent];
    }
    case "edited": {
      const previous_message = { ...before, text: textOf(bot, { ...message, body: detail }) };
      const edited = { message: messageOf(bot, post), previous_message };
      return [{ ...change, subtype: "message_changed", ...edited }];
    }
    case "deleted": {
      const deleted = { deleted_ts: before.ts, previous_message: { ...before, text: "" } };
      return [{ ...change, subtype: "message_deleted", ...deleted }];
    }
    default:
      return [
        {
          type: kind === "reacted" ? "reaction_added" : "reaction_removed",
          user,
          reaction: nameOfEmoji(detail),
          item: { type: "message", channel, ts: before.ts },
          item_user: idOf("U", message.authorId),
          event_ts: ts,
        },
      ];
  }
}

/** `bot` must be one that only answers, so that the address outlives the app's token. */
export async function payloadOfInteraction(bot: Bot, interaction: Interaction): Promise<Fields> {
  const { botId, command, text, action, ...asked } = interaction;
  const { accountId, roomId, seq } = asked;
  const name = bot.bots.accessCache.account(accountId)?.username ?? "";
  const [user, id] = [idOf("U", accountId), channelOf(bot, roomId)];
  const channel = { id, name: (await findRoom(bot, id))?.name || "directmessage" };
  const common = {
    api_app_id: idOf("A", botId),
    response_url: urlWith(bot, "responses", asked),
    trigger_id: asked.requestId,
  };
  if (command !== "") {
    return {
      ...{ command: `/${command}`, text: escaped(text), user_id: user, user_name: name },
      ...{ channel_id: id, channel_name: channel.name, team_id: TEAM_ID, team_domain: "parley" },
      ...{ is_enterprise_install: "false", ...common },
    };
  }
  const post = seq === 0 ? undefined : await bot.bots.ask(postAt, { roomId, seq }, bot.caller);
  const message = post && messageOf(bot, post);
  const { callback_id, ...pressed } = slackActionOf(action);
  const action_ts = (bot.bots.clock.wallMs() / 1_000).toFixed(6);
  const who = { user: { id: user, username: name, name, team_id: TEAM_ID }, channel };
  const click = { ...who, team: { id: TEAM_ID, domain: "parley" }, is_enterprise_install: false };
  const actions = [{ ...pressed, action_ts }];
  if (callback_id !== undefined) {
    const legacy = { callback_id, action_ts, message_ts: message?.ts, original_message: message };
    return { type: "interactive_message", ...click, ...legacy, actions, ...common };
  }
  const container = {
    type: "message",
    message_ts: message?.ts,
    channel_id: id,
    is_ephemeral: !post,
  };
  return { type: "block_actions", ...click, container, message, actions, ...common };
}
