// What an app is sent for a command or a click, and what becomes of its acknowledgement.
import { postAt, roomsInText } from "@parley/chat/apps";
import type { AppReply, Interaction, MenuState } from "@parley/protocol";
import { escaped, slackActionOf } from "@parley/slack";
import { type Fields, textOf } from "@parley/slack/values";
import { type Bot, channelOf, findRoom, manifestOf } from "./call.ts";
import { idOf, TEAM_DOMAIN, TEAM_ID, tsOf, tsOfEphemeral } from "./ids.ts";
import { commandTextOf } from "./markup.ts";
import { messageOf } from "./objects.ts";
import { type Asked, respond } from "./responses.ts";
import { urlWith } from "./tickets.ts";

export type Kind = "events_api" | "slash_commands" | "interactive";

export interface Delivery {
  readonly kind: Kind;
  readonly payload: Fields;
  /** Takes what the app has said in its acknowledgement. */
  take?(bot: Bot, answer: Fields): Promise<Partial<AppReply> | undefined>;
}

/** `bot` must have the tokenless identity of `answering`, so `response_url` outlives any token. */
export function deliveryOf(bot: Bot, interaction: Interaction): Promise<Delivery> {
  return interaction.command === "" ? clickOf(bot, interaction) : commandOf(bot, interaction);
}

async function commandOf(bot: Bot, interaction: Interaction): Promise<Delivery> {
  const { user, team, api_app_id, trigger_id } = originOf(bot, interaction);
  const { channel, response_url } = await placeOf(bot, interaction);
  const payload = {
    command: `/${interaction.command}`,
    text: await typedIn(bot, interaction),
    user_id: user.id,
    user_name: user.name,
    team_id: team.id,
    team_domain: team.domain,
    channel_id: channel.id,
    channel_name: channel.name,
    is_enterprise_install: "false",
    api_app_id,
    trigger_id,
    response_url,
  };
  const take = (later: Bot, args: Fields) => respond({ ...later, args }, interaction, true);
  return { kind: "slash_commands", payload, take };
}

async function typedIn(bot: Bot, interaction: Interaction): Promise<string> {
  const { command, text } = interaction;
  if (!manifestOf(bot)?.escapedCommands.includes(command)) return escaped(text);
  return commandTextOf(bot, interaction, await bot.bots.ask(roomsInText, { text }, bot.caller));
}

async function clickOf(bot: Bot, interaction: Interaction): Promise<Delivery> {
  const { roomId, seq, threadRootSeq, ephemeralId } = interaction;
  const at = (seq: number) =>
    seq === 0 ? undefined : bot.bots.ask(postAt, { roomId, seq }, bot.caller);
  const [post, root] = [await at(seq), await at(threadRootSeq)];
  const message = post && messageOf(bot, post);
  const message_ts = message?.ts ?? tsOfEphemeral(ephemeralId);
  const { callback_id, ...pressed } = slackActionOf(interaction.action);
  const action_ts = actionTsOf(bot);
  const place = await placeOf(bot, interaction);
  const click = { ...originOf(bot, interaction), ...place, actions: [{ ...pressed, action_ts }] };
  if (callback_id !== undefined) {
    const legacy = { callback_id, action_ts, message_ts, original_message: message };
    const take = async (later: Bot, args: Fields) => {
      // A body of "OK" is no answer: many web frameworks send it with the status 200.
      if (/^ok$/i.test(textOf(args.text))) return undefined;
      return await respond({ ...later, args }, interaction, true);
    };
    return {
      kind: "interactive",
      payload: { type: "interactive_message", ...click, ...legacy },
      take,
    };
  }
  const container = {
    type: "message",
    message_ts,
    channel_id: place.channel.id,
    is_ephemeral: !post,
    thread_ts: root ? tsOf(root.message) : message?.thread_ts,
  };
  const state = stateOfMenus(interaction.menus);
  return {
    kind: "interactive",
    payload: { type: "block_actions", ...click, container, message, state },
  };
}

function stateOfMenus(menus: readonly MenuState[]): Fields {
  const values = new Map<string, Fields>();
  for (const { action, chosen } of menus) {
    const { type, block_id, action_id, selected_option } = slackActionOf(action);
    if (selected_option === undefined || type === "overflow") continue;
    const state = { type, selected_option: chosen ? selected_option : null };
    values.set(textOf(block_id), { ...values.get(textOf(block_id)), [textOf(action_id)]: state });
  }
  return { values: Object.fromEntries(values) };
}

export function actionTsOf({ bots }: Bot): string {
  return (bots.clock.wallMs() / 1_000).toFixed(6);
}

/** Who did it, and for which app. */
export function originOf({ bots }: Bot, { botId, accountId, requestId, trigger }: Interaction) {
  const name = bots.accessCache.account(accountId)?.username ?? "";
  return {
    user: { id: idOf("U", accountId), username: name, name, team_id: TEAM_ID },
    team: { id: TEAM_ID, domain: TEAM_DOMAIN },
    is_enterprise_install: false,
    api_app_id: idOf("A", botId),
    trigger_id: trigger || requestId,
  };
}

/** Where, and how the app answers there. */
export async function placeOf(bot: Bot, asked: Asked) {
  const { accountId, roomId, threadRootSeq, seq, ephemeralId, requestId } = asked;
  const id = channelOf(bot, roomId);
  const ticket = { accountId, roomId, threadRootSeq, seq, ephemeralId, requestId };
  return {
    channel: { id, name: (await findRoom(bot, id))?.name || "directmessage" },
    response_url: urlWith(bot, "responses", ticket),
  };
}
