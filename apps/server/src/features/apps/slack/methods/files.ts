// Files. A client asks for an address, sends the bytes there, and then has them posted.
import { randomInt } from "node:crypto";
import { checkScope } from "@parley/chat";
import { postWithFile } from "@parley/chat/apps";
import { validateFileName } from "@parley/chat/text";
import { BotScope, LIMITS } from "@parley/protocol";
import { isAbsent, listOf, textOf } from "@parley/slack/values";
import { findUploads } from "../call.ts";
import { sourceOf } from "../content.ts";
import { type Method, method, NO_EFFECT, USED } from "../declare.ts";
import { SlackError, saying } from "../errors.ts";
import { idOf, numberOf } from "../ids.ts";
import { fileOf } from "../objects.ts";
import { postSource, roomToPostIn } from "../posting.ts";
import { urlWith } from "../tickets.ts";
import { ICONS } from "./chat.ts";

export const FILE_METHODS: readonly Method[] = [
  method(
    "files.getUploadURLExternal",
    {
      filename: USED,
      length: USED,
      alt_txt: NO_EFFECT,
      alt_text: NO_EFFECT,
      snippet_type: NO_EFFECT,
    },
    async (call) => {
      const { bots, caller, args } = call;
      checkScope(caller.identity, BotScope.BOT_SCOPE_FILES);
      // Some clients send the file's whole path.
      const name = validateFileName(textOf(args.filename).split(/[/\\]/).at(-1) ?? "");
      const length = Number(textOf(args.length));
      if (!(length > 0)) throw new SlackError("invalid_arguments", "Give the file's length.");
      const fileId = idOf("F", randomInt(2 ** 47));
      // The chat may take a larger file. If not, `beginUpload` refuses it before it is sent.
      if (length > LIMITS.fileBytesMax) {
        const begun = bots.call(
          "beginUpload",
          { clientFileId: fileId, name, size: length },
          caller,
        );
        await saying({ TOO_LARGE: "file_too_large" }, begun);
      }
      return { file_id: fileId, upload_url: urlWith(call, "uploads", { fileId, name, length }) };
    },
  ),

  // Without a channel, the files stay unsent until a message names them.
  method(
    "files.completeUploadExternal",
    {
      ...ICONS,
      files: USED,
      channel_id: USED,
      channels: USED,
      thread_ts: USED,
      initial_comment: USED,
      blocks: USED,
      username: NO_EFFECT,
    },
    async (call) => {
      const { args } = call;
      const fileIds = listOf(args.files).map(({ id }) => textOf(id));
      if (fileIds.length === 0) throw new SlackError("invalid_arguments", "Name the files.");
      const channel = args.channel_id ?? args.channels;
      if (isAbsent(channel)) {
        const uploads = await findUploads(call, fileIds.slice(0, LIMITS.unsentFilesPerAccountMax));
        if (uploads.length < fileIds.length) throw new SlackError("file_not_found");
        return { files: uploads.map((one) => fileOf(call, one.message, one, one.clientFileId)) };
      }
      const roomId = await roomToPostIn(call, channel);
      const source = { ...sourceOf({ text: args.initial_comment, blocks: args.blocks }), fileIds };
      // A file can be posted once, so its id makes a retry harmless.
      const keyed = { ...call, idempotencyKey: fileIds.join() };
      const { message } = await postSource(keyed, { roomId }, source);
      return {
        files: message.attachments.map((file, at) => fileOf(call, message, file, fileIds[at])),
      };
    },
  ),

  // The pages are those of a file's comments, and there are none.
  method(
    "files.info",
    { file: USED, cursor: NO_EFFECT, limit: NO_EFFECT, count: NO_EFFECT, page: NO_EFFECT },
    async (call) => {
      const { bots, caller, args } = call;
      checkScope(caller.identity, BotScope.BOT_SCOPE_READ);
      await bots.becomeCurrent(caller);
      const id = textOf(args.file).trim();
      const asked = { clientFileId: id, fileId: numberOf("F", id) ?? 0 };
      const found = await bots.ask(postWithFile, asked, caller);
      if (found) return { file: fileOf(call, found.message, found.attachment, id), comments: [] };
      const [upload] = await findUploads(call, [id]);
      if (!upload?.isUnsent) throw new SlackError("file_not_found");
      return { file: fileOf(call, undefined, upload, id), comments: [] };
    },
  ),
];
