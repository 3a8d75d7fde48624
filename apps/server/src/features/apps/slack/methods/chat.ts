// Writing, changing and deleting messages.

import { checkScope } from "@parley/chat";
import { BotScope } from "@parley/protocol";
import { isAbsent, textOf } from "@parley/slack/values";
import { deleteMessage, updateMessage } from "../broadcasts.ts";
import { channelOf, contentFor, namedPost, ownRoom, requiredPerson } from "../call.ts";
import { sourceOf, storedSource } from "../content.ts";
import { type Method, method, NO_EFFECT, USED } from "../declare.ts";
import { SlackError, saying } from "../errors.ts";
import { permalinkOf, tsOf, tsOfEphemeral } from "../ids.ts";
import { uploadIdsIn } from "../named-files.ts";
import { messageOf } from "../objects.ts";
import { isPerson, postSource, postUploadsBeside, roomToPostIn, threadOf } from "../posting.ts";

export const CONTENT = {
  channel: USED,
  text: USED,
  blocks: USED,
  attachments: USED,
  markdown_text: USED,
  parse: USED,
  link_names: USED,
  as_user: NO_EFFECT,
} as const;
export const ICONS = { icon_emoji: NO_EFFECT, icon_url: NO_EFFECT } as const;
export const UNFURLS = { unfurl_links: NO_EFFECT, unfurl_media: NO_EFFECT } as const;

export const CHAT_METHODS: readonly Method[] = [
  method(
    "chat.postMessage",
    {
      ...CONTENT,
      ...ICONS,
      ...UNFURLS,
      thread_ts: USED,
      reply_broadcast: USED,
      username: USED,
      metadata: USED,
      mrkdwn: USED,
      unfurl_app_links: NO_EFFECT,
      current_draft_last_updated_ts: NO_EFFECT,
    },
    async (call) => {
      const roomId = await roomToPostIn(call, call.args.channel);
      const post = await postSource(call, { roomId }, sourceOf(call.args));
      const message = messageOf(call, post);
      return { channel: channelOf(call, roomId), ts: tsOf(post.message), message };
    },
  ),

  method(
    "chat.postEphemeral",
    { ...CONTENT, ...ICONS, user: USED, thread_ts: USED, username: NO_EFFECT, metadata: NO_EFFECT },
    async (call) => {
      const { bots, caller, args } = call;
      await bots.becomeCurrent(caller);
      const channel = textOf(args.channel);
      const roomId = await (isPerson(channel) ? roomToPostIn : ownRoom)(call, channel);
      const { accountId } = requiredPerson(call, args.user);
      const { body, exact, card } = await contentFor(call, sourceOf(args), args);
      if (body === "") throw new SlackError("no_text");
      const threadRootSeq = (await threadOf(call, roomId))?.rootSeq ?? 0;
      const ephemeral = { roomId, accountId, threadRootSeq, body, exact, card };
      const shown = bots.call("postEphemeral", ephemeral, caller);
      const { id } = await saying({ NOT_A_MEMBER: "user_not_in_channel" }, shown);
      return { message_ts: tsOfEphemeral(id) };
    },
  ),

  // What is left out stays, except that a new text removes the blocks.
  method(
    "chat.update",
    {
      ...CONTENT,
      ts: USED,
      metadata: USED,
      file_ids: USED,
      reply_broadcast: NO_EFFECT,
      unfurled_attachments: NO_EFFECT,
    },
    async (call) => {
      const { args } = call;
      const post = await namedPost(call, args.ts);
      const { roomId, authorId } = post.message;
      checkScope(call.caller.identity, BotScope.BOT_SCOPE_WRITE);
      if (authorId !== call.caller.identity.accountId) throw new SlackError("cant_update_message");
      const before = storedSource(post.source);
      const given = Object.entries(args).filter(([, value]) => !isAbsent(value));
      const hasText = !isAbsent(args.text) || !isAbsent(args.markdown_text);
      const kept = hasText ? { ...before, text: "", blocks: undefined } : before;
      const merged = {
        ...sourceOf({ ...kept, ...Object.fromEntries(given) }),
        fileIds: before?.fileIds,
      };
      await postUploadsBeside(call, post.message, uploadIdsIn(merged, args.file_ids));
      const content = await contentFor(call, merged, args);
      if (content.body === "") throw new SlackError("no_text");
      const updated = updateMessage(call, post.message, content);
      await saying({ PERMISSION_DENIED: "cant_update_message" }, updated);
      const message = messageOf(call, { ...post, source: content.source });
      return { channel: channelOf(call, roomId), ts: message.ts, text: message.text, message };
    },
  ),

  method("chat.delete", { channel: USED, ts: USED, as_user: NO_EFFECT }, async (call) => {
    const { message } = await namedPost(call, call.args.ts);
    await saying({ PERMISSION_DENIED: "cant_delete_message" }, deleteMessage(call, message));
    return { channel: channelOf(call, message.roomId), ts: tsOf(message) };
  }),

  method("chat.getPermalink", { channel: USED, message_ts: USED }, async (call) => {
    const { message } = await namedPost(call, call.args.message_ts);
    return { channel: channelOf(call, message.roomId), permalink: permalinkOf(call, message) };
  }),
];
