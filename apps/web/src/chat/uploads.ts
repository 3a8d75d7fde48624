// A draft's files, and the messages that wait for theirs. Servers hold few unsent files, so only
// the next message's are uploaded.
import {
  fileNameOf,
  LIMITS,
  newSecret,
  type OutboxFile,
  type ParleyClient,
  ParleyError,
} from "@parley/client/browser";
import type { MessageText } from "@parley/protocol/text";
import type { ArrivedFile, ArrivedStore } from "./arrived.ts";
import { isHopeless, onComeback } from "./network.ts";
import { Store } from "./store.ts";
import type { WaitingTexts } from "./waiting-texts.ts";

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
  /** The user has sent it, with the waiting message of this id. */
  readonly messageId?: string | undefined;
}

/** Hands a message to the outbox. Only the first of several has the text. */
type Post = (
  files: OutboxFile[],
  isFirst: boolean,
) => Promise<{ readonly committed: Promise<unknown> }>;

/** It was sent before its files were there, or has more than one message holds. */
export interface WaitingMessage {
  readonly id: string;
  /** Empty once its first files are sent. */
  readonly text: MessageText;
  readonly isBegun: boolean;
  readonly post: Post;
}

export const DRAFT_FILES_MAX = 100;
const BATCH = LIMITS.filesPerMessageMax;
const BEGUN = { text: { body: "" }, isBegun: true };

export class Uploads extends Store {
  readonly #client: ParleyClient;
  readonly #store: ArrivedStore;
  readonly #running = new Map<string, AbortController>();
  readonly #texts: WaitingTexts;
  #waiting: readonly WaitingMessage[] = [];
  /** Files count as unsent until their message is committed. */
  #isCommitting = false;
  #uploads: readonly Upload[] = [];

  constructor(client: ParleyClient, store: ArrivedStore, texts: WaitingTexts) {
    super();
    this.#texts = texts;
    this.#client = client;
    this.#store = store;
    // Like the texts that waited, their files return to the draft.
    for (const file of store.load()) if (file.isSent) store.add({ ...file, isSent: false });
    // Uploads end with their page. A tab that still has some says so again.
    store.setPending(false);
    this.#follow();
    this.onClose.push(
      store.watch(() => this.#follow()),
      onComeback(() => {
        for (const { id, failure } of this.#uploads)
          if (failure !== undefined && !isHopeless(failure)) this.retry(id);
      }),
    );
  }

  /** Takes over what other tabs and devices have added and removed. */
  #follow(): void {
    const stored = this.#store.load();
    const ids = new Set(stored.map(({ clientFileId }) => clientFileId));
    const kept = this.#uploads.filter(({ id, file }) => file === undefined || ids.has(id));
    const added = stored
      .filter(({ clientFileId }) => !kept.some(({ id }) => id === clientFileId))
      // Files picked here take priority.
      .slice(0, DRAFT_FILES_MAX - kept.length)
      .map(({ atMs, isSent: _, ...file }) => {
        const { clientFileId: id, name, size } = file;
        // It stays in sight, or its text would be sent without it.
        const isExpired = Date.now() - atMs >= LIMITS.unsentFileTtlMs;
        const failure = isExpired ? new ParleyError("FILE_NOT_FOUND", "it has expired") : undefined;
        return { id, name, size, done: size, atMs, file, failure, isStarted: true };
      });
    this.#set([...kept, ...added].sort((one, other) => one.atMs - other.atMs));
    if (this.#hasPendingFiles()) this.#store.setPending(true);
  }

  #hasPendingFiles(): boolean {
    return this.of().some(({ file }) => file === undefined);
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

  /** Oldest first. */
  get waiting(): readonly WaitingMessage[] {
    return this.#waiting;
  }

  /** The files of a waiting message, or else the draft's. */
  of(message?: WaitingMessage): readonly Upload[] {
    return this.#uploads.filter(({ messageId }) => messageId === message?.id);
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

  /** Sends the draft's files once they are there, in as many messages as it takes. */
  send(text: MessageText, post: Post): void {
    const message = { id: newSecret(), text, isBegun: false, post };
    this.#texts.keep(message.id, text);
    this.#waiting = [...this.#waiting, message];
    this.#move(undefined, message.id);
  }

  /** Its text and its files go back to the draft. */
  takeBack({ id }: WaitingMessage): void {
    this.#texts.takeBack(id, this.#waiting.find((one) => one.id === id)?.text ?? BEGUN.text);
    this.#waiting = this.#waiting.filter((one) => one.id !== id);
    this.#move(id, undefined);
  }

  /** Removes the draft's files. */
  drop(): void {
    // Removing the first ones would start the uploads behind them.
    for (const { id } of this.of().toReversed()) this.remove(id);
  }

  #move(from: string | undefined, messageId: string | undefined): void {
    for (const one of this.#uploads) if (one.messageId === from) this.#keep({ ...one, messageId });
    this.#set(this.#uploads.map((one) => (one.messageId === from ? { ...one, messageId } : one)));
  }

  /** If it fails, what is left of it goes back to the draft. */
  async #post(message: WaitingMessage, files: OutboxFile[]): Promise<void> {
    const { id, text, isBegun } = message;
    this.#isCommitting = true;
    try {
      const isEmpty = files.length === 0 && text.body.trim() === "";
      const sending = isEmpty ? undefined : await message.post(files, !isBegun);
      this.#texts.forget(id, text);
      const rest = this.of(message).length > files.length ? { ...message, ...BEGUN } : [];
      this.#waiting = this.#waiting.flatMap((one) => (one.id === id ? rest : one));
      this.clear(files);
      this.#set([...this.#uploads]);
      await sending?.committed;
    } catch {
      this.takeBack(message);
    }
    this.#isCommitting = false;
    this.#set([...this.#uploads]);
  }

  #advance(): void {
    if (this.#isCommitting) return;
    const [message] = this.#waiting;
    const turn = this.of(message).slice(0, BATCH);
    const files = turn.flatMap(({ file }) => file ?? []);
    if (message && files.length === turn.length) {
      void this.#post(message, files);
      return;
    }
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
      const { contentOf, playableTypeOf, uploadStream, wholeBytesMaxOf, withoutCameraData } =
        await import("@parley/client/files");
      const { name, size } = source;
      const bytes =
        size > wholeBytesMaxOf(name)
          ? undefined
          : withoutCameraData(new Uint8Array(await source.arrayBuffer()));
      // Some browsers never retry a failed import. The file then goes without a preview.
      const pictures = await import("./pictures.ts").catch(() => undefined);
      const isVideo = playableTypeOf(name)?.startsWith("video");
      const preview = await (isVideo
        ? pictures?.posterOf(source)
        : bytes && pictures?.previewOf(bytes));
      const wanted = { clientFileId: id, name, preview, ...contentOf(bytes ?? source) };
      const file = await uploadStream(this.#client, wanted, {
        signal: abort.signal,
        onProgress: ({ done, size }) => this.#change(id, { done, size }),
      });
      const upload = this.#uploads.find((one) => one.id === id);
      if (upload) this.#keep({ ...upload, file });
      this.#change(id, { file });
    } catch (failure) {
      this.#change(id, { failure });
    }
  }

  #keep({ file, atMs, messageId }: Upload): void {
    if (file) this.#store.add({ ...file, atMs, isSent: messageId !== undefined });
  }

  #change(id: string, change: Partial<Upload>): void {
    this.#set(
      this.#uploads.map((upload) => (upload.id === id ? { ...upload, ...change } : upload)),
    );
  }

  #set(uploads: readonly Upload[]): void {
    const wasPending = this.#hasPendingFiles();
    this.#uploads = uploads;
    if (this.#hasPendingFiles() !== wasPending) this.#store.setPending(!wasPending);
    this.notify();
    this.#advance();
  }
}

/** Files that were picked together keep their order in other tabs, and over a reload. */
export function inOrder(atMs: number, at: number): number {
  return atMs + at / DRAFT_FILES_MAX;
}
