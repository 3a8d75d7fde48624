// Files are uploaded in chunks, then attached to one message. They are part of the state, so a
// message never names a file that a majority lacks.
import {
  AttachmentList,
  joinBytes,
  LIMITS,
  ParleyError,
  type SendCommand,
  type UploadCommand,
} from "@parley/protocol";
import { equalBytes, NO_BYTES } from "../bytes.ts";
import { ensure, isId, isWhole, limitReached, tooLarge } from "../checks.ts";
import type { Feature } from "../feature.ts";
import { impersonal, keptAfterAccount } from "../feature.ts";
import { read, write } from "../operation.ts";
import { VERSIONS_0_1_0 } from "../releases/0.1.0.ts";
import { STATE_VERSION_0_2_0_EARLY } from "../releases/0.2.0.ts";
import { type Connection, query, scalar } from "../sql/database.ts";
import { canSeeMessage } from "../state/access.ts";
import type { ApplyContext, Rows } from "../state/context.ts";
import type { AccountRow, MessageRow } from "../state/tables.ts";
import { checkLine, LINES, validateFileName } from "../text.ts";
import {
  chargeOf,
  FILE_BYTES_OF_ACCOUNT,
  FILE_CHUNKS,
  FILE_QUOTA,
  FILES,
  type FileRow,
  fileStoreOf,
} from "./file-store.ts";

/** Chunks in flight on one node: 4 MiB. An uploader only sees a slower upload (P11). */
const UPLOADS_PENDING_MAX = 64;
/** Beyond that, so many accounts may have one each. So no single one takes all places. */
const UPLOADERS_MAX = 64;
const UPLOAD_RETRY_MS = 50;
const CHUNKS_PER_DOWNLOAD = LIMITS.downloadBytesMax / LIMITS.fileChunkBytesMax;

const BY_CLIENT_ID = FILES.where("account_id = ? AND client_file_id = ?");
const OF_MESSAGE = FILES.where("message_id > 0 AND room_id = ? AND message_id = ?");
const OF_ROOM = FILES.where("message_id > 0 AND room_id = ?");
const UNSENT = FILES.where("message_id = 0 AND dropped = 0 AND account_id = ?");
const LOOSE = FILES.where("message_id = 0 AND dropped = 0 AND account_id = ? AND room_id = 0");
const NAME = scalar<string>("SELECT name FROM files WHERE account_id = ? AND client_file_id = ?");
const ATTACHED = query<[roomId: number, size: number, seq: number]>(
  `SELECT f.room_id, f.size, m.seq FROM files f JOIN messages m ON m.id = f.message_id
   WHERE f.id = ? AND f.dropped = 0`,
);
const PREVIEW = scalar<Uint8Array | null>("SELECT preview FROM files WHERE id = ?");
const CHUNKS_FROM = FILE_CHUNKS.where(
  `file_id = ?1 AND at >= (SELECT max(at) FROM file_chunks WHERE file_id = ?1 AND at <= ?2)
   ORDER BY at LIMIT ?3`,
);

/** A chunk that is not the next one changes nothing. The answer says where to go on. */
const upload = write("upload", {
  since: VERSIONS_0_1_0.upload,
  isRateLimited: true,
  serve(node, request, caller, actor) {
    const command = node.command("upload", request, actor);
    const { pendingUploads: pending } = node;
    const hasSparePlace = !pending.has(actor.accountId) && pending.size < UPLOADERS_MAX;
    if (!hasSparePlace && [...pending.values()].reduce((x, y) => x + y, 0) >= UPLOADS_PENDING_MAX) {
      throw new ParleyError("RATE_LIMITED", "too many uploads in progress on this node", {
        retryAfterMs: UPLOAD_RETRY_MS,
      });
    }
    const submitted = node.submit(command, caller).then(({ response }) => response);
    pending.add(actor.accountId, 1);
    return submitted.finally(() => pending.add(actor.accountId, -1));
  },
  normalise: (draft) => ({ ...draft, name: validateFileName(draft.name) }),
  normalised: LINES.fileName.what,
  check({ clientFileId, name, size, sha256, offset, data, preview }) {
    const { fileBytesMax: max, fileChunkBytesMax, filePreviewBytesMax: previewMax } = LIMITS;
    const end = offset + data.length;
    checkLine(LINES.fileId, clientFileId);
    checkLine(LINES.fileName, name);
    ensure(sha256.length === 32, "A file's SHA-256 must be 32 bytes.");
    ensure(isId(size), "An empty file can't be sent.", "file");
    if (size > max) throw tooLarge(`A file can be at most ${max / 2 ** 20} MiB.`, "file", max);
    if (data.length > fileChunkBytesMax)
      throw tooLarge(`A chunk can be at most ${fileChunkBytesMax} bytes.`);
    ensure(isWhole(offset) && data.length > 0 && end <= size, "The chunk doesn't fit the file.");
    if (preview.length > previewMax)
      throw tooLarge(`A preview can be at most ${previewMax} bytes.`);
    ensure(preview.length === 0 || end === size, "Send the preview with the file's last chunk.");
  },
  retryKey: "idempotent",
  apply(context, account, command) {
    const { db, revision } = context;
    const { clientFileId, name, size, sha256, offset, data, preview } = command;
    const file = db.get(BY_CLIENT_ID, account.id, clientFileId) ?? begin(context, account, command);
    if (file.name !== name || file.size !== size || !equalBytes(file.sha256, sha256)) {
      throw new ParleyError("ID_REUSED", "The file's id was used for another file.");
    }
    if (file.dropped) throw new ParleyError("FILE_NOT_FOUND", "The file was deleted.");
    if (offset !== file.received) return { received: file.received };
    const received = offset + data.length;
    db.insert(FILE_CHUNKS, { id: revision, fileId: file.id, at: offset, data });
    db.update(FILES, file, { received, preview: preview.length > 0 ? preview : null });
    return { received };
  },
});

function begin(context: ApplyContext, account: AccountRow, command: UploadCommand): FileRow {
  const { state, db, revision, ageMs } = context;
  const files = fileStoreOf(state);
  if (command.offset > 0)
    throw new ParleyError("FILE_NOT_FOUND", "The upload expired. Upload the file again.");
  const charge = chargeOf(command.size);
  for (const old of db.all(LOOSE, account.id)) {
    if (old.createdAtMs + LIMITS.unsentFileTtlMs < ageMs) files.drop(context, [old]);
  }
  if (db.all(LOOSE, account.id).length >= LIMITS.unsentFilesPerAccountMax) {
    throw limitReached(
      `You can have at most ${LIMITS.unsentFilesPerAccountMax} unsent files. Send some first.`,
      "unsent_files",
      LIMITS.unsentFilesPerAccountMax,
    );
  }
  if (db.number(FILE_BYTES_OF_ACCOUNT, account.id) + charge > LIMITS.fileBytesPerAccountMax) {
    const mebibytes = LIMITS.fileBytesPerAccountMax / 1024 / 1024;
    throw limitReached(
      `Your files would exceed ${mebibytes} MiB. Delete messages with files first.`,
      "own_files",
      LIMITS.fileBytesPerAccountMax,
    );
  }
  const { bytes, quotaBytes } = files.use;
  if (bytes + charge > quotaBytes) {
    const gibibytes = Number((quotaBytes / 2 ** 30).toFixed(2));
    throw limitReached(
      `File storage is full (${gibibytes} GiB). Ask the instance owner to allow more, or delete messages with files.`,
      "all_files",
      quotaBytes,
    );
  }
  const file: FileRow = {
    ...FILES.blank,
    id: revision,
    accountId: account.id,
    clientFileId: command.clientFileId,
    name: command.name,
    size: command.size,
    sha256: command.sha256,
    createdAtMs: ageMs,
  };
  files.add(context, file);
  return file;
}

/** Files that exist stay, even above the new quota. */
const setFileQuota = write("setFileQuota", {
  since: STATE_VERSION_0_2_0_EARLY,
  check({ bytes }) {
    const { fileQuotaBytesMin: min, fileQuotaBytesMax: max } = LIMITS;
    ensure(isWhole(bytes, max) && bytes >= min, `The file quota must be ${min}–${max} bytes.`);
  },
  retryKey: ({ bytes }) => [bytes],
  by: "admin",
  action: "set the file quota",
  audit: ({ bytes }) => ({ action: "settings.file_quota", detail: `${bytes} bytes` }),
  apply(context, _owner, { bytes }) {
    const files = fileStoreOf(context.state);
    files.setQuota(context, bytes);
    return { bytes, usedBytes: files.use.bytes };
  },
});

/** Returns whole chunks, so a file uploaded in small ones is read in small ones. */
const download = read("download", {
  answer(context, account, { fileId, offset, preview }) {
    const { db } = context;
    const [roomId, size, seq] = db.get(ATTACHED, fileId) ?? [0, 0, 0];
    if (!canSeeMessage(context, roomId, seq, account))
      throw new ParleyError("FILE_NOT_FOUND", "There is no such file.");
    if (preview) {
      const whole = db.get(PREVIEW, fileId) ?? NO_BYTES;
      return { data: whole.subarray(offset), size: whole.length };
    }
    const chunks = offset < size ? db.all(CHUNKS_FROM, fileId, offset, CHUNKS_PER_DOWNLOAD) : [];
    const parts = chunks.map(({ at, data }) => data.subarray(Math.max(0, offset - at)));
    return { data: joinBytes(parts), size };
  },
});

export function checkFileIds(ids: readonly string[]): void {
  const { filesPerMessageMax: max } = LIMITS;
  if (ids.length > max) throw tooLarge(`You can attach at most ${max} files.`, "files", max);
  ensure(new Set(ids).size === ids.length, "The same file is attached twice.");
  for (const id of ids) checkLine(LINES.fileId, id);
}

/** Attaches the author's complete, unused files to the new message. Returns its AttachmentList. */
export function attachFiles(
  { db, revision }: ApplyContext,
  account: AccountRow,
  { roomId, clientFileIds }: SendCommand,
): Uint8Array {
  const files = clientFileIds.map((id) => readyFile(db, account, id));
  for (const file of files) db.update(FILES, file, { roomId, messageId: revision });
  const attachments = files.map(({ id, name, size, sha256, preview }) => ({
    fileId: id,
    name,
    size,
    sha256,
    previewSize: preview?.length ?? 0,
  }));
  return AttachmentList.encode({ attachments }).finish();
}

/** The message's AttachmentList without these files, or null if none is left. */
export function attachmentsWithout(row: MessageRow, ids: readonly number[]): Uint8Array | null {
  if (ids.length === 0) return row.attachments;
  const all = AttachmentList.decode(row.attachments ?? NO_BYTES).attachments;
  if (!ids.every((id) => all.some(({ fileId }) => fileId === id)))
    throw new ParleyError("FILE_NOT_FOUND", "The message has no such file.");
  const attachments = all.filter(({ fileId }) => !ids.includes(fileId));
  return attachments.length === 0 ? null : AttachmentList.encode({ attachments }).finish();
}

export function dropAttached(context: ApplyContext, row: MessageRow, ids: readonly number[]): void {
  if (ids.length === 0) return;
  const files = context.db.all(OF_MESSAGE, row.roomId, row.id);
  dropFiles(
    context,
    files.filter(({ id }) => ids.includes(id)),
  );
}

function readyFile(db: Connection, account: AccountRow, clientFileId: string): FileRow {
  const file = db.get(BY_CLIENT_ID, account.id, clientFileId);
  if (file?.messageId === 0 && !file.dropped && file.received === file.size) return file;
  throw new ParleyError("FILE_NOT_FOUND", "An attached file didn't finish uploading.");
}

/** Keeps files for a scheduled message. They neither expire nor count as unsent. */
export function holdFiles({ db }: ApplyContext, account: AccountRow, send: SendCommand): void {
  const files = send.clientFileIds.map((id) => readyFile(db, account, id));
  if (files.some(({ roomId }) => roomId !== 0))
    throw new ParleyError("FILE_NOT_FOUND", "An attached file belongs to a scheduled message.");
  for (const file of files) db.update(FILES, file, { roomId: send.roomId });
}

/** Spares those that the author has sent with another message meanwhile. */
export function dropHeldFiles(context: ApplyContext, account: AccountRow, send: SendCommand): void {
  const files = send.clientFileIds.flatMap((id) => {
    const file = context.db.get(BY_CLIENT_ID, account.id, id);
    return file?.messageId === 0 ? [file] : [];
  });
  dropFiles(context, files);
}

export function fileNamesOf({ db }: Rows, accountId: number, ids: readonly string[]): string[] {
  return ids.flatMap((id) => db.get(NAME, accountId, id) ?? []);
}

function dropFiles(context: ApplyContext, files: readonly FileRow[]): void {
  fileStoreOf(context.state).drop(context, files);
}

export const FILES_FEATURE: Feature = {
  operations: [upload, setFileQuota, download],
  tables: [
    keptAfterAccount(FILES, "Attached files stay with their messages. Unsent ones are dropped."),
    keptAfterAccount(FILE_CHUNKS, "They share the fate of their file."),
    impersonal(FILE_QUOTA),
  ],
  cached: (state) => [{ kind: "files", ...fileStoreOf(state).use }],
  timer(state) {
    const files = fileStoreOf(state);
    return () => files.sweep();
  },
  onAccountDeleted: (context, { id }) => dropFiles(context, context.db.all(UNSENT, id)),
  // Nobody could delete a deleted room's files, and they would count against their senders.
  onRoomDeleted: (context, { id }) => dropFiles(context, context.db.all(OF_ROOM, id)),
  onMessageDeleted(context, { attachments, roomId, id }) {
    if (attachments !== null) dropFiles(context, context.db.all(OF_MESSAGE, roomId, id));
  },
};
