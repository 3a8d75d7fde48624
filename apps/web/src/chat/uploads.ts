// A draft's files. Servers hold few unsent files, so only the next message's are uploaded.
import {
  fileNameOf,
  LIMITS,
  newSecret,
  type OutboxFile,
  type ParleyClient,
  ParleyError,
} from "@parley/client/browser";
import type { ArrivedFile, ArrivedStore } from "./arrived.ts";
import { isHopeless, onComeback } from "./network.ts";
import { Store } from "./store.ts";

export interface Upload {
  readonly id: string;
  readonly name: string;
  /** In bytes, like `done`. */
  readonly size: number;
  readonly done: number;
  /** When it was picked. */
  readonly atMs: number;
  /** Set once the upload has finished. */
  readonly file: OutboxFile | undefined;
  /** Undefined unless the upload failed. */
  readonly failure: unknown;
  /** Missing after a reload. */
  readonly source?: File;
  readonly isStarted?: boolean;
  /** The user has sent it, and it waits for its turn. */
  readonly isQueued?: boolean;
}

type Post = (files: OutboxFile[]) => Record<"stored" | "committed", Promise<unknown>>;

interface PendingSend {
  readonly text: string;
  readonly send: (files: OutboxFile[]) => void;
}

export const DRAFT_FILES_MAX = 100;
const BATCH = LIMITS.filesPerMessageMax;

export class Uploads extends Store {
  /** A message that was waiting for `next` when its composer closed. */
  pending: PendingSend | undefined;
  readonly #client: ParleyClient;
  readonly #store: ArrivedStore;
  readonly #running = new Map<string, AbortController>();
  #post: Post | undefined;
  /** Files count as unsent until their message is committed. */
  #isCommitting = false;
  #uploads: readonly Upload[] = [];

  constructor(client: ParleyClient, store: ArrivedStore) {
    super();
    this.#client = client;
    this.#store = store;
    this.#follow();
    this.onClose.push(
      store.watch(() => this.#follow()),
      onComeback(() => {
        for (const { id, failure } of this.#uploads)
          if (failure !== undefined && !isHopeless(failure)) this.retry(id);
      }),
    );
  }

  /** Takes over what other tabs have added and removed. */
  #follow(): void {
    const stored = this.#store.load();
    const ids = new Set(stored.map(({ clientFileId }) => clientFileId));
    const kept = this.#uploads.filter(({ id, file }) => file === undefined || ids.has(id));
    const added = stored
      .filter(({ clientFileId }) => !kept.some(({ id }) => id === clientFileId))
      // Files picked here take priority.
      .slice(0, DRAFT_FILES_MAX - kept.length)
      .map(({ atMs, ...file }) => {
        const { clientFileId: id, name, size } = file;
        return { id, name, size, done: size, atMs, file, failure: undefined, isStarted: true };
      });
    this.#set([...kept, ...added].sort((one, other) => one.atMs - other.atMs));
  }

  /** Adopts files that are already uploaded. */
  restore(files: readonly ArrivedFile[]): void {
    for (const [at, file] of files.entries())
      this.#store.add({ ...file, atMs: inOrder(file.atMs, at) });
    this.#follow();
  }

  readonly getSnapshot = (): readonly Upload[] => this.#uploads;

  get isUnderWay(): boolean {
    return this.#uploads.some(({ file }) => file === undefined);
  }

  /** The files that go with the draft's text. */
  get next(): readonly Upload[] {
    return this.#uploads.filter(({ isQueued }) => !isQueued).slice(0, BATCH);
  }

  /** Throws a ParleyError and adds nothing if there would be too many. */
  add(sources: readonly File[]): void {
    if (this.#uploads.length + sources.length > DRAFT_FILES_MAX) {
      throw new ParleyError("TOO_LARGE", "too many files", {
        subject: "files",
        limit: DRAFT_FILES_MAX,
      });
    }
    const nowMs = Math.max(Date.now(), (this.#uploads.at(-1)?.atMs ?? 0) + 1);
    const fresh = { done: 0, file: undefined, failure: undefined };
    const added = sources.map((source, at) => {
      // `crypto.randomUUID` needs HTTPS.
      return {
        ...fresh,
        id: newSecret(),
        atMs: inOrder(nowMs, at),
        name: fileNameOf(source.name),
        size: source.size,
        source,
      };
    });
    this.#set([...this.#uploads, ...added]);
  }

  retry(id: string): void {
    this.#change(id, { failure: undefined, isStarted: false });
  }

  remove(id: string): void {
    this.#running.get(id)?.abort();
    this.#running.delete(id);
    this.#store.remove(id);
    this.#set(this.#uploads.filter((upload) => upload.id !== id));
  }

  /** Also frees its space on the servers. If that fails, it expires there. */
  discard(id: string): void {
    this.remove(id);
    this.#client.call("cancelUpload", { clientFileId: id }).catch(() => {});
  }

  /** They belong to a message now. */
  clear(files: readonly OutboxFile[]): void {
    for (const { clientFileId } of files) this.remove(clientFileId);
  }

  /** Follows the message that took `sent` with the other files, even if the room is closed. */
  sendRest(sent: readonly OutboxFile[], committed: Promise<unknown>, post: Post): void {
    // After a message with space to spare, any other file was picked later.
    if (sent.length === BATCH && this.#uploads.length > BATCH) {
      this.#post = post;
      void this.#pauseFor(() => committed);
      this.#queueAll(true);
    }
    this.clear(sent);
  }

  drop(): void {
    this.pending = undefined;
    this.#queueAll(false);
    // Removing the first ones would start the uploads behind them.
    for (const { id } of this.#uploads.toReversed()) this.remove(id);
  }

  #queueAll(isQueued: boolean): void {
    this.#set(this.#uploads.map((upload) => ({ ...upload, isQueued })));
  }

  /** If a message fails, the files behind it go back to the draft. */
  async #pauseFor(commit: () => Promise<unknown>): Promise<void> {
    this.#isCommitting = true;
    await commit().catch(() => this.#queueAll(false));
    this.#isCommitting = false;
    this.#advance();
  }

  #advance(): void {
    if (this.#isCommitting) return;
    const batch = this.#uploads.filter(({ isQueued }) => isQueued).slice(0, BATCH);
    const files = batch.flatMap(({ file }) => file ?? []);
    if (files.length > 0 && files.length === batch.length) {
      void this.#pauseFor(async () => {
        const sending = this.#post?.(files);
        await sending?.stored;
        this.clear(files);
        await sending?.committed;
      });
      return;
    }
    const turn = batch.length > 0 ? batch : this.next;
    // A file that can't be sent says so at once.
    const isDue = (one: Upload) =>
      turn.includes(one) || !one.size || one.size > LIMITS.bucketFileBytesMax;
    const due = this.#uploads.find((one) => !one.isStarted && isDue(one));
    if (due?.source) void this.#upload(due.id, due.source);
  }

  async #upload(id: string, source: File): Promise<void> {
    const abort = new AbortController();
    this.#running.set(id, abort);
    this.#change(id, { isStarted: true });
    try {
      const { contentOf, uploadStream, wholeBytesMaxOf, withoutCameraData } = await import(
        "@parley/client/files"
      );
      const { name, size } = source;
      const bytes =
        size > wholeBytesMaxOf(name)
          ? undefined
          : withoutCameraData(new Uint8Array(await source.arrayBuffer()));
      // Some browsers never retry a failed import. The file then goes without a preview.
      const pictures = await import("./pictures.ts").catch(() => undefined);
      const preview = bytes && (await pictures?.previewOf(bytes));
      const wanted = { clientFileId: id, name, preview, ...contentOf(bytes ?? source) };
      const file = await uploadStream(this.#client, wanted, {
        signal: abort.signal,
        onProgress: ({ done, size }) => this.#change(id, { done, size }),
      });
      const upload = this.#uploads.find((one) => one.id === id);
      if (upload) this.#store.add({ ...file, atMs: upload.atMs });
      this.#change(id, { file });
    } catch (failure) {
      this.#change(id, { failure });
    }
  }

  #change(id: string, change: Partial<Upload>): void {
    this.#set(
      this.#uploads.map((upload) => (upload.id === id ? { ...upload, ...change } : upload)),
    );
  }

  #set(uploads: readonly Upload[]): void {
    this.#uploads = uploads;
    this.notify();
    this.#advance();
    this.#sendPending();
  }

  #sendPending(): void {
    const { pending, next } = this;
    const files = next.flatMap(({ file }) => file ?? []);
    if (files.length < next.length) return;
    this.pending = undefined;
    pending?.send(files);
  }
}

/** Files that were picked together keep their order in other tabs, and over a reload. */
function inOrder(atMs: number, at: number): number {
  return atMs + at / DRAFT_FILES_MAX;
}
