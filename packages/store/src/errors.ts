/**
 * One error class for what can go wrong with the disk. Every one of them is final (P1): the store
 * that rejected with it answers every later call with it too, and the node must stop.
 */

export type StorageErrorKind =
  /** The disk lost what this node had acknowledged: it counts as a new server (P9). */
  | "wiped"
  /** What was read is not what was written. */
  | "corrupt"
  /** A newer program wrote it. Nothing is wrong with it, and everything is left as it is. */
  | "newer"
  /** Another process, or this one, has the file open. */
  | "locked"
  /** No room left; make room and start again. */
  | "disk-full"
  /** The operating system refused a write, a read or a sync. */
  | "io"
  /** The request makes no sense. A read that is refused this way harms nothing else. */
  | "invalid"
  /** An invariant is broken. */
  | "defect"
  | "closed";

/** The message says what happened to which file, and what to do about it. */
export class StorageError extends Error {
  override readonly name = "StorageError";
  readonly kind: StorageErrorKind;
  readonly file: string;
  /** The log entry that it is about, if it is about one. */
  readonly entryIndex: number | undefined;

  constructor(kind: StorageErrorKind, file: string, message: string, entryIndex?: number) {
    super(message);
    this.kind = kind;
    this.file = file;
    this.entryIndex = entryIndex;
  }

  static at(kind: StorageErrorKind, file: string, what: string): StorageError {
    return new StorageError(kind, file, `${file}: ${what}`);
  }

  static closed(file: string): StorageError {
    return new StorageError("closed", file, `${file} is closed`);
  }

  /** Whatever SQLite, the file system or the code threw while working on `file`. */
  static from(cause: unknown, file: string, doing: string): StorageError {
    if (cause instanceof StorageError) return cause;
    const kind = kindOf(cause);
    const text = cause instanceof Error ? cause.message : String(cause);
    return new StorageError(kind, file, `${file}: ${doing} failed: ${text}. ${ADVICE[kind]}`);
  }
}

/** Runs `work`, and turns whatever it throws into a StorageError. */
export function attempt<Result>(file: string, doing: string, work: () => Result): Result {
  try {
    return work();
  } catch (cause) {
    throw StorageError.from(cause, file, doing);
  }
}

export function opened<Handle>(handle: Handle | undefined, file: string): Handle {
  if (handle === undefined) throw StorageError.closed(file);
  return handle;
}

const ADVICE: Readonly<Record<StorageErrorKind, string>> = {
  wiped: "This node counts as wiped: it must not vote under its old identity.",
  corrupt: "The file is damaged, so the node is stopping rather than serving it.",
  newer: "Nothing was changed.",
  locked: "Stop the other process, or give this node its own db_path.",
  "disk-full":
    "The disk is full. Free up space and restart the node; nothing acknowledged is lost.",
  io: "The node is stopping without a retry: the disk's state is unknown after a failed write or sync.",
  invalid: "This is a bug in Parley.",
  defect: "This is a bug in Parley; the node is stopping.",
  closed: "",
};

/** By SQLite's primary result code (sqlite3.h). */
const SQLITE_KINDS: Readonly<Record<number, StorageErrorKind>> = {
  3: "io", // PERM
  5: "locked", // BUSY
  6: "locked", // LOCKED
  7: "io", // NOMEM
  8: "io", // READONLY
  10: "io", // IOERR
  13: "disk-full", // FULL
  14: "io", // CANTOPEN
};

function kindOf(cause: unknown): StorageErrorKind {
  if (typeof cause !== "object" || cause === null) return "defect";
  // Any other code is damage, even a missing table: the statements never change, so the file has.
  if ("errcode" in cause) return SQLITE_KINDS[Number(cause.errcode) & 0xff] ?? "corrupt";
  const code = "code" in cause ? cause.code : undefined;
  if (code === "ENOSPC" || code === "EDQUOT") return "disk-full";
  // The chat's ProgramTooOldError, which not every thread here has loaded.
  if (code === "ERR_PROGRAM_TOO_OLD") return "newer";
  // No integer beyond a JavaScript number was ever written, so the row is damaged.
  if (code === "ERR_OUT_OF_RANGE") return "corrupt";
  return "syscall" in cause ? "io" : "defect";
}
