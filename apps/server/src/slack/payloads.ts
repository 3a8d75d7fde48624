// What an app is sent: its events. They are the same over a socket and over HTTP.

import { firstRestoredRevision } from "@parley/chat";
import { type AppEvent, subscriptionOf } from "@parley/chat/apps";
import { nameOfEmoji } from "@parley/slack";
import type { Fields } from "@parley/slack/values";
import { type Bot, channelOf, manifestOf } from "./call.ts";
import { channelTypeOf, idOf, TEAM_ID, tsOf } from "./ids.ts";
import { markupOf } from "./markup.ts";
import { authorOf, messageOf, secondsOf } from "./objects.ts";
import { usersOf } from "./people.ts";

/** One, except for a mention from before 0.4.0, which is two. */
export async function payloadsOfEvent(bot: Bot, happening: AppEvent): Promise<Fields[]> {
  const { number, revision, part } = happening;
  // After a restore the numbers repeat, but revisions don't. Older events keep the ids they had.
  const isRestored = revision >= firstRestoredRevision(bot.bots.accessCache);
  const serial = number.toString(36) + (isRestored ? `r${revision.toString(36)}` : "");
  const all = await eventsOf(bot, happening);
  const events = part === 0 ? all : all.slice(part - 1, part);
  return events.map((event, at) => callbackOf(bot, `${serial}${at}`, happening.atMs, event));
}

/** `serial` is unique among the app's events. */
export function callbackOf({ caller }: Bot, serial: string, atMs: number, event: Fields): Fields {
  const { accountId } = caller.identity;
  const authorization = { team_id: TEAM_ID, user_id: idOf("U", accountId), is_bot: true };
  return {
    type: "event_callback",
    team_id: TEAM_ID,
    api_app_id: idOf("A", accountId),
    event_id: `Ev${idOf("A", accountId)}${serial.toUpperCase()}`,
    event_time: secondsOf(atMs),
    authorizations: [{ ...authorization, enterprise_id: null, is_enterprise_install: false }],
    event,
  };
}

async function eventsOf(bot: Bot, happening: AppEvent): Promise<Fields[]> {
  const { kind, post, roomId, actorId, detail } = happening;
  const channel = channelOf(bot, roomId);
  const type = channelTypeOf(bot.bots.accessCache, roomId);
  const ts = tsOf({ id: happening.revision, sentAtMs: happening.atMs });
  const user = idOf("U", actorId);
  if (post === undefined)
    return [{ type: subscriptionOf(kind), ...(await subjectOf(bot, happening)), event_ts: ts }];
  const { message } = post;
  const place = { channel, channel_type: type, event_ts: ts };
  const change = { type: "message", hidden: true, ts, ...place };
  const before = { type: "message", ts: tsOf(message), ...authorOf(bot, message.authorId) };
  switch (kind) {
    case "sent": {
      const sent = { ...messageOf(bot, post), ...place };
      // In Slack, people write to an assistant only in threads.
      if (type === "im" && manifestOf(bot)?.isAssistant) sent.thread_ts ??= sent.ts;
      const isCalled = type !== "im" && message.mentions.includes(bot.caller.identity.accountId);
      return isCalled ? [sent, { ...sent, type: "app_mention", subtype: undefined }] : [sent];
    }
    case "edited": {
      const previous_message = {
        ...before,
        ...markupOf(bot, { ...message, body: detail, exact: happening.exact }, post.rooms),
      };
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

/** Of an event that is about no message. */
async function subjectOf(bot: Bot, { kind, roomId, actorId, room }: AppEvent): Promise<Fields> {
  const { bots, caller } = bot;
  const [channel, user] = [channelOf(bot, roomId), idOf("U", actorId)];
  const named = { id: channel, name: room?.name, created: secondsOf(room?.createdAtMs ?? 0) };
  switch (kind) {
    case "personCreated": {
      const seeing = { ...caller, identity: bots.seeingPeople(caller.identity) };
      const { account } = await bots.call("getAccount", { accountId: actorId }, seeing);
      return { user: (await usersOf(bot, account ? [account] : []))[0] };
    }
    case "roomCreated":
      return { channel: { ...named, creator: user, is_channel: true } };
    case "roomRenamed":
      return { channel: named };
    case "roomDeleted":
      return { channel };
    case "roomArchived":
    case "roomUnarchived":
      return { channel, user };
    default: {
      const channel_type = channelTypeOf(bots.accessCache, roomId) === "channel" ? "C" : "G";
      return { user, channel, channel_type, team: TEAM_ID };
    }
  }
}
