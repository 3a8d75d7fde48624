// A forward is an ordinary message that quotes another, in the same form as the web app's.
import { randomUUID } from "node:crypto";
import { asQuote, type OutboxFile, type ParleyClient } from "@parley/client";
import { downloadFile, downloadPreview } from "@parley/client/files";
import { LIMITS, type Message, ParleyError } from "@parley/protocol";
import type { Caller } from "../connect/connection.ts";
import { messageOf } from "../connect/rooms.ts";
import { uploadOnce } from "./file-transfer.ts";

/** Comes before opening the destination, so that a wrong number creates no conversation. */
export async function forwardable(caller: Caller, roomId: number, seq: number): Promise<Message> {
  const message = await messageOf(caller, roomId, seq);
  if (message !== undefined && !message.deleted) return message;
  throw new ParleyError("MESSAGE_NOT_FOUND", "That message doesn't exist or was deleted.");
}

/** Files are copied, since the new readers may have no access to the original room. */
export async function forwardOf(
  client: ParleyClient,
  message: Message,
  comment: string,
  clientMessageId: string = randomUUID(),
) {
  const { author, roomId, seq, threadRootSeq } = message;
  const path = `/r/${roomId}/${seq}${threadRootSeq > 0 ? `?thread=${threadRootSeq}` : ""}`;
  const quote = asQuote(`[Forwarded from ${author}](${path})\n\n${message.body}`);
  const body = `${quote}\n${comment}`.trim();
  if (Buffer.byteLength(body) > LIMITS.bodyBytesMax) {
    throw new ParleyError("TOO_LARGE", "That message is too long to forward.");
  }
  const files: OutboxFile[] = [];
  for (const file of message.attachments) {
    const bytes = await downloadFile(client, file);
    const preview = file.previewSize > 0 ? await downloadPreview(client, file) : undefined;
    const key = `${clientMessageId}/${files.length}`;
    files.push(await uploadOnce(client, key, { name: file.name, bytes, preview }));
  }
  return { body, files, clientMessageId };
}
