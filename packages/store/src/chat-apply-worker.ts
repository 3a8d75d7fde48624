/** The apply thread: the only one that writes the chat file. Requests are served in order. */
import { flushCompileCache } from "node:module";
import { parentPort, workerData } from "node:worker_threads";
import type { ChatStoreState } from "@parley/chat/server";
import type { Membership } from "@parley/cluster/ports";
import { packBatch, unpackApplyRequest } from "./apply-codec.ts";
import { type ChatEngineModule, ChatFile, ChatFileDamage } from "./chat-file.ts";
import { StorageError } from "./errors.ts";
import {
  type CloseRequest,
  OLDEST,
  postBare,
  type WorkerReply,
  type WorkerRequest,
} from "./worker-link.ts";

export interface ChatWorkerData {
  /** A module that exports ChatMachine and ChatReader; undefined = the chat. */
  readonly module: string | undefined;
}

/** Entries to apply come as a bare buffer instead: see `apply-codec.ts`. */
export type ApplyThreadRequest =
  | {
      readonly kind: "open";
      readonly path: string;
      readonly initial: Membership | undefined;
      readonly logBeginsAfter: number;
      readonly verifyBytesMax: number;
    }
  | { readonly kind: "commit" }
  | { readonly kind: "state-hash"; readonly atIndex: number }
  | { readonly kind: "checkpoint" }
  | { readonly kind: "erase-deleted" }
  | { readonly kind: "being-copied"; readonly isBeingCopied: boolean };

export type OpenOutcome =
  | { readonly kind: "opened"; readonly state: ChatStoreState; readonly durableApplied: number }
  | { readonly kind: "damaged"; readonly found: string };

/**
 * Answers go out before the rows are committed, because the log has the entries. The rows follow together, whichever comes first of these, or
 * when somebody wants to read them.
 */
const COMMIT_AFTER_MS = 100;
const COMMIT_ENTRIES = 2_048;
const COMMIT_BYTES = 4 * 1024 * 1024;
/** With fewer entries from one commit to the next, there is time for the full-text index. */
const QUIET_ENTRIES = 16;

if (parentPort === null) throw new Error("chat-apply-worker.ts runs as a worker thread");
const port = parentPort;
const { module } = workerData as ChatWorkerData;
const engineModule: ChatEngineModule = await (module === undefined
  ? import("@parley/chat/machine")
  : import(module));

let file: ChatFile | undefined;
let failure: StorageError | undefined;
let uncommittedEntries = 0;
let uncommittedBytes = 0;
let commitTimer: NodeJS.Timeout | undefined;
let nextSlice: NodeJS.Immediate | undefined;

port.on("message", (request: WorkerRequest<ApplyThreadRequest | CloseRequest> | ArrayBuffer) => {
  const isBare = request instanceof ArrayBuffer;
  const body = isBare ? undefined : request.body;
  const path = body?.kind === "open" ? body.path : (file?.path ?? "the chat file");
  try {
    if (failure !== undefined && body?.kind !== "close") throw failure;
    if (isBare) apply(request);
    else handle(request.id, request.body);
  } catch (cause) {
    failure ??= StorageError.from(cause, path, `the chat file's ${body?.kind ?? "apply"}`);
    reply({ id: isBare ? OLDEST : request.id, error: failure.toData() });
  }
});

function apply(packed: ArrayBuffer): void {
  // A writer who had to wait for a slice each time would be slow enough to pass for quiet.
  clearImmediate(nextSlice);
  nextSlice = undefined;
  const { entries, confState } = unpackApplyRequest(packed);
  const batch = opened().apply(entries, confState);
  const { durableApplied, walFrames } = opened();
  postBare(port, packBatch({ batch, durableApplied, walFrames }));
  behindAnswers("indexing the chat file", ({ engine }) => {
    // As many messages as have come, so that no load gets further ahead of the index (P11).
    let left = entries.length;
    while (left > 0 && engine.indexingOverdue) left -= engine.indexSlice() || left;
  });
  uncommittedEntries += entries.length;
  uncommittedBytes += packed.byteLength;
  if (uncommittedEntries >= COMMIT_ENTRIES || uncommittedBytes >= COMMIT_BYTES) commit();
  else commitSoon();
}

function handle(id: number, body: ApplyThreadRequest | CloseRequest): void {
  switch (body.kind) {
    case "open":
      reply({ id, value: open(body) });
      return;
    case "commit":
      opened().commit();
      reply({ id });
      return;
    case "state-hash":
      reply({ id, value: opened().stateHash(body.atIndex) });
      return;
    case "checkpoint":
      reply({ id, value: opened().checkpoint() });
      return;
    case "erase-deleted":
      reply({ id, value: opened().eraseDeleted() });
      return;
    case "being-copied":
      opened().commit();
      opened().isBeingCopied = body.isBeingCopied;
      reply({ id });
      return;
    case "close":
      clearTimeout(commitTimer);
      clearImmediate(nextSlice);
      if (failure === undefined) file?.commit();
      file?.close();
      file = undefined;
      reply({ id });
      port.close();
      return;
  }
}

function commitSoon(): void {
  commitTimer ??= setTimeout(commit, COMMIT_AFTER_MS);
}

/** Leaves no timer behind unless the index has work left. */
function commit(): void {
  const entries = uncommittedEntries;
  clearTimeout(commitTimer);
  commitTimer = undefined;
  uncommittedEntries = 0;
  uncommittedBytes = 0;
  behindAnswers("committing to the chat file", (target) => {
    target.commit();
    target.measureWal();
    // While entries come, their answers tell the store, which has another thread wait for the disk.
    if (entries === 0 && target.walFrames > 0) target.checkpoint();
    if (!target.engine.indexingDue) return;
    commitSoon();
    if (entries < QUIET_ENTRIES || target.engine.indexingOverdue) {
      nextSlice ??= setImmediate(catchUp);
    }
  });
}

/** The full-text index, a slice at a time, until the next entries come. */
function catchUp(): void {
  nextSlice = undefined;
  behindAnswers("indexing the chat file", ({ engine }) => {
    if (!engine.indexingDue) return;
    engine.indexSlice();
    commitSoon();
    nextSlice = setImmediate(catchUp);
  });
}

/** Work that nobody waits for: whatever is asked next is told of a failure. */
function behindAnswers(what: string, work: (target: ChatFile) => void): void {
  if (file === undefined || failure !== undefined) return;
  try {
    work(file);
  } catch (cause) {
    failure = StorageError.from(cause, file.path, what);
  }
}

function open(request: ApplyThreadRequest & { readonly kind: "open" }): OpenOutcome {
  const { path, initial, logBeginsAfter, verifyBytesMax } = request;
  file?.close();
  file = undefined;
  try {
    file = ChatFile.open(path, engineModule, initial, logBeginsAfter, verifyBytesMax);
  } catch (cause) {
    if (cause instanceof ChatFileDamage) return { kind: "damaged", found: cause.message };
    throw cause;
  }
  // The first slice takes an older program's index out, seconds in a large chat: now, when nothing waits to be applied.
  if (file.engine.indexingDue) file.engine.indexSlice();
  commit();
  const state = { accessCache: file.accessSnapshot(), confState: file.confState() };
  return { kind: "opened", state, durableApplied: file.durableApplied };
}

function opened(): ChatFile {
  if (file === undefined) throw new StorageError("closed", "", "the chat file is not open");
  return file;
}

function reply(message: WorkerReply): void {
  port.postMessage(message);
}

// For the next process: this one may be killed, and tells nobody then.
flushCompileCache();
