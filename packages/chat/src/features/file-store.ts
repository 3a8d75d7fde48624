// The tables of files. It accounts for the space that they take, and sweeps deleted ones.
import { LIMITS } from "@parley/protocol";
import { onePer } from "../collections.ts";
import { type HashedConnection, scalar } from "../sql/database.ts";
import { blob, blobOrNull, bool, int, onlyRow, rowId, Table, text } from "../sql/table.ts";
import type { FileUse } from "../state/changes.ts";
import type { ApplyContext } from "../state/context.ts";
import type { ChatState } from "../state/state.ts";

export const FILES = new Table("files", {
  tag: 12,
  columns: {
    id: rowId,
    accountId: int,
    clientFileId: text,
    name: text,
    size: int,
    /** As the uploader claims. */
    sha256: blob,
    createdAtMs: int,
    /** Bytes so far. */
    received: int,
    /** 0 until a message attaches it, or a scheduled one holds it. */
    roomId: int,
    /** 0 until a message attaches it. */
    messageId: int,
    /** Deleted, and waiting for its chunks to be swept. */
    dropped: bool,
    /** A thumbnail from the uploader. */
    preview: blobOrNull,
  },
  addedFrom: "preview",
  unique: { files_by_client_id: "(account_id, client_file_id)" },
  indexes: {
    files_of_message: "(room_id, message_id) WHERE message_id > 0",
    files_unsent: "(account_id, id) WHERE message_id = 0 AND dropped = 0",
    files_dropped: "(id) WHERE dropped = 1",
  },
});

export type FileRow = Readonly<typeof FILES.blank>;

export const FILE_CHUNKS = new Table("file_chunks", {
  tag: 13,
  columns: { id: rowId, fileId: int, at: int, data: blob },
  unique: { file_chunks_in_order: "(file_id, at)" },
});

/** Empty until the owner chooses a quota. */
export const FILE_QUOTA = new Table("file_quota", {
  tag: 14,
  columns: { id: onlyRow, bytes: int },
});

/** A file counts as at least one chunk, so the quotas also bound the number of files. */
export function chargeOf(size: number): number {
  return Math.max(size, LIMITS.fileChunkBytesMax);
}

const CHARGED = `SELECT sum(max(size, ${LIMITS.fileChunkBytesMax})) FROM files WHERE dropped = 0`;
export const FILE_BYTES_OF_ACCOUNT = scalar(`${CHARGED} AND account_id = ?`);
const CHUNKS = FILE_CHUNKS.where("file_id = ? ORDER BY at LIMIT ?");
const FIRST_DROPPED = FILES.where("dropped = 1 AND id > 0 ORDER BY id LIMIT 1");

/** Per command, so that no command takes long, whatever was deleted. */
const SWEPT_CHUNKS = 8;

export class FileStore {
  /** Replaced on each change. */
  use: FileUse;
  readonly #db: HashedConnection;
  #dropped: number;

  constructor(db: HashedConnection) {
    this.#db = db;
    this.#dropped = db.number(scalar("SELECT count(*) FROM files WHERE dropped = 1"));
    const quotaBytes = db.get(FILE_QUOTA.byKey, 1)?.bytes ?? LIMITS.fileQuotaBytesDefault;
    this.use = { bytes: db.number(scalar(CHARGED)), quotaBytes };
  }

  get isSweeping(): boolean {
    return this.#dropped > 0;
  }

  setQuota(context: ApplyContext, quotaBytes: number): void {
    this.#db.put(FILE_QUOTA, { id: 1, bytes: quotaBytes });
    this.#publish(context, { ...this.use, quotaBytes });
  }

  add(context: ApplyContext, file: FileRow): void {
    this.#db.insert(FILES, file);
    this.#publish(context, { ...this.use, bytes: this.use.bytes + chargeOf(file.size) });
  }

  drop(context: ApplyContext, files: readonly FileRow[]): void {
    for (const file of files.filter(({ dropped }) => !dropped)) {
      this.#db.update(FILES, file, { dropped: true });
      this.#publish(context, { ...this.use, bytes: this.use.bytes - chargeOf(file.size) });
      this.#dropped += 1;
    }
  }

  #publish({ changes }: ApplyContext, use: FileUse): void {
    this.use = use;
    changes.push({ kind: "files", ...use });
  }

  /** Deletes a few dropped chunks, the same ones on every node. */
  sweep(): void {
    const file = this.isSweeping ? this.#db.get(FIRST_DROPPED) : undefined;
    if (file === undefined) return;
    const chunks = this.#db.all(CHUNKS, file.id, SWEPT_CHUNKS);
    this.#db.delete(FILE_CHUNKS, chunks);
    if (chunks.length === SWEPT_CHUNKS) return;
    this.#db.delete(FILES, [file]);
    this.#dropped -= 1;
  }
}

export const fileStoreOf = onePer(({ db }: ChatState) => new FileStore(db));
