// Uploading and saving attachments.

import { createHash, randomUUID } from "node:crypto";
import { createReadStream } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { join, parse } from "node:path";
import { type Attachment, fileNameOf, type ParleyClient } from "@parley/client";
import {
  downloadFile,
  type FileToUpload,
  uploadFile,
  withoutCameraData,
} from "@parley/client/files";
import { codeOf } from "@parley/platform/errors";
import { LIMITS, ParleyError } from "@parley/protocol";
import type { Caller } from "../connect/connection.ts";
import { messageOf } from "../connect/lookups.ts";

/** Files with the same name are numbered up to this. */
const NAMESAKES_MAX = 1_000;

/** Stops one byte past `bytesMax`, since the input may never end. */
export async function readUpTo(input: AsyncIterable<Buffer>, bytesMax: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of input) {
    chunks.push(chunk);
    size += chunk.length;
    if (size > bytesMax) break;
  }
  return Buffer.concat(chunks).subarray(0, bytesMax + 1);
}

export function readFileUpTo(path: string, bytesMax: number): Promise<Buffer> {
  return readUpTo(createReadStream(path), bytesMax).catch((cause: unknown) => {
    throw new ParleyError("INVALID_ARGUMENT", `${path} can't be read (${codeOf(cause)})`);
  });
}

/** The same `key` and file give the same id. A retried message must name the same files (P2). */
export function uploadOnce(
  client: ParleyClient,
  key: string,
  file: Omit<FileToUpload, "clientFileId">,
) {
  const hash = createHash("sha256").update(key + fileNameOf(file.name));
  return uploadFile(client, { ...file, clientFileId: hash.update(file.bytes).digest("base64url") });
}

/** Rejects as `uploadFile` does, or with INVALID_ARGUMENT if the file can't be read. */
export async function uploadPath(
  client: ParleyClient,
  path: string,
  { key = randomUUID(), keepsCameraData }: { key?: string; keepsCameraData: boolean },
) {
  const { fileBytesMax } = LIMITS;
  const read = new Uint8Array(await readFileUpTo(path, fileBytesMax));
  if (read.length > fileBytesMax)
    throw new ParleyError("TOO_LARGE", `${path} is larger than ${fileBytesMax / 2 ** 20} MiB`);
  const bytes = keepsCameraData ? read : withoutCameraData(read);
  return uploadOnce(client, key, { name: path, bytes });
}

/** Rejects with FILE_NOT_FOUND where the message has none, or there is no such message. */
export async function filesOf(
  caller: Caller,
  roomId: number,
  seq: number,
): Promise<readonly Attachment[]> {
  const message = await messageOf(caller, roomId, seq);
  if (message !== undefined && message.attachments.length > 0) return message.attachments;
  const hint = "To add it to your saved messages, use `bookmark`.";
  throw new ParleyError("FILE_NOT_FOUND", `Message ${seq} has no files. ${hint}`);
}

/** Resolves with the path. Never overwrites: a second file becomes "name (1).txt". */
export async function saveFile(
  client: ParleyClient,
  attachment: Attachment,
  folder: string,
): Promise<string> {
  const bytes = await downloadFile(client, attachment);
  try {
    await mkdir(folder, { recursive: true });
    // The sender chose the name, so it must not lead out of the folder.
    return await writeNew(folder, fileNameOf(attachment.name), bytes);
  } catch (cause) {
    throw new ParleyError("INVALID_ARGUMENT", `can't write to ${folder}: ${String(cause)}`);
  }
}

async function writeNew(folder: string, wanted: string, bytes: Uint8Array): Promise<string> {
  const { name, ext } = parse(wanted === "." || wanted === ".." ? "file" : wanted);
  for (let at = 0; at < NAMESAKES_MAX; at += 1) {
    const path = join(folder, at === 0 ? `${name}${ext}` : `${name} (${at})${ext}`);
    try {
      await writeFile(path, bytes, { flag: "wx" });
      return path;
    } catch (cause) {
      if (codeOf(cause) !== "EEXIST") throw cause;
    }
  }
  throw new Error(`${NAMESAKES_MAX} files already have that name`);
}
