// The bytes of files, for those who may read their messages.
import {
  type DownloadRequest,
  DownloadResponse,
  joinBytes,
  LIMITS,
  ParleyError,
} from "@parley/protocol";
import { type ChatDatabase, prepareArrays, type Statement } from "../database.ts";
import { historyFloor } from "../hidden.ts";
import { roomFor } from "../room-access.ts";
import { allArrays, firstArray } from "../schema.ts";
import type { RowSource } from "./rows-of.ts";

const CHUNKS_MAX = LIMITS.downloadBytesMax / LIMITS.fileChunkBytesMax;

export class FileReads {
  readonly #rows: RowSource;
  readonly #file: Statement;
  /** Apart from the file: nobody who wants its bytes reads them. */
  readonly #preview: Statement;
  readonly #chunks: Statement;

  constructor(db: ChatDatabase, rows: RowSource) {
    this.#rows = rows;
    const file = "WHERE f.id = ? AND f.message_id > 0 AND f.dropped = 0";
    this.#file = prepareArrays(
      db,
      `SELECT f.room_id, f.size, m.seq FROM files f JOIN messages m ON m.id = f.message_id ${file}`,
    );
    this.#preview = prepareArrays(db, `SELECT f.preview FROM files f ${file}`);
    this.#chunks = prepareArrays(
      db,
      `SELECT at, data FROM file_chunks WHERE file_id = ?1
       AND at >= (SELECT max(at) FROM file_chunks WHERE file_id = ?1 AND at <= ?2) ORDER BY at LIMIT ?3`,
    );
  }

  /** Chunks as they were uploaded, so that somebody who sent small ones is read in small ones. */
  download(request: DownloadRequest, accountId: number, revision: number): Uint8Array {
    const { fileId, offset } = request;
    const [roomId = 0, size = 0, seq = 0] = (firstArray(this.#file, fileId) ?? []) as number[];
    if (!this.#isShown(roomId, seq, accountId)) {
      throw new ParleyError("FILE_NOT_FOUND", "There is no such file.");
    }
    if (request.preview) {
      const [preview] = firstArray(this.#preview, fileId) ?? [];
      const all = preview instanceof Uint8Array ? preview : new Uint8Array(0);
      return encoded(all.subarray(offset), all.length, revision);
    }
    const rest: Uint8Array[] = [];
    if (offset < size) {
      for (const [at, data] of allArrays(this.#chunks, fileId, offset, CHUNKS_MAX)) {
        rest.push((data as Uint8Array).subarray(Math.max(0, offset - (at as number))));
      }
    }
    return encoded(joinBytes(rest), size, revision);
  }

  /** Whether the account sees the message that a file belongs to: who does not can't tell the file from none. */
  #isShown(roomId: number, seq: number, accountId: number): boolean {
    const member = this.#rows.member(roomId, accountId);
    const room = roomFor(this.#rows.room(roomId), member);
    return !(room instanceof ParleyError) && seq > historyFloor(room, member);
  }
}

function encoded(data: Uint8Array, size: number, revision: number): Uint8Array {
  return DownloadResponse.encode({ data, size, revision, staleMs: 0 }).finish();
}
