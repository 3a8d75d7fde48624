// A draft's files. Each starts uploading as soon as it is picked.
import {
  fileNameOf,
  LIMITS,
  newSecret,
  type OutboxFile,
  type ParleyClient,
  ParleyError,
} from "@parley/client/browser";
import type { ArrivedFile, ArrivedStore } from "./arrived.ts";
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
}

interface Running {
  readonly source: File;
  readonly abort: AbortController;
}

export class Uploads extends Store {
  readonly #client: ParleyClient;
  readonly #store: ArrivedStore;
  readonly #running = new Map<string, Running>();
  #uploads: readonly Upload[] = [];

  constructor(client: ParleyClient, store: ArrivedStore) {
    super();
    this.#client = client;
    this.#store = store;
    store.load((left) => this.restore(left));
  }

  /** Adopts files that are already uploaded, as many as fit. */
  restore(files: readonly ArrivedFile[]): void {
    const taken = files.map(({ atMs, ...file }) => {
      const { clientFileId: id, name, size } = file;
      return { id, name, size, done: size, atMs, file, failure: undefined };
    });
    // Files picked here take priority.
    const room = LIMITS.filesPerMessageMax - this.#uploads.length;
    this.#set([...taken.slice(0, room), ...this.#uploads]);
  }

  readonly getSnapshot = (): readonly Upload[] => this.#uploads;

  get isUnderWay(): boolean {
    return this.#uploads.some(({ file }) => file === undefined);
  }

  /** Throws a ParleyError and adds nothing if there would be too many. */
  add(sources: readonly File[]): void {
    if (this.#uploads.length + sources.length > LIMITS.filesPerMessageMax) {
      const { filesPerMessageMax: limit } = LIMITS;
      throw new ParleyError("TOO_LARGE", "too many files", { subject: "files", limit });
    }
    for (const source of sources) {
      // `crypto.randomUUID` needs HTTPS.
      const id = newSecret();
      const { size } = source;
      const name = fileNameOf(source.name);
      this.#running.set(id, { source, abort: new AbortController() });
      this.#set([
        ...this.#uploads,
        { id, name, size, done: 0, atMs: Date.now(), file: undefined, failure: undefined },
      ]);
      void this.#upload(id);
    }
  }

  retry(id: string): void {
    this.#change(id, { failure: undefined });
    void this.#upload(id);
  }

  remove(id: string): void {
    this.#running.get(id)?.abort.abort();
    this.#running.delete(id);
    this.#set(this.#uploads.filter((upload) => upload.id !== id));
  }

  /** They belong to a message now. */
  clear(files: readonly OutboxFile[]): void {
    for (const { clientFileId } of files) this.remove(clientFileId);
  }

  /** Call when the draft is gone. */
  drop(): void {
    for (const { id } of this.#uploads) this.remove(id);
  }

  async #upload(id: string): Promise<void> {
    const running = this.#running.get(id);
    if (running === undefined) return;
    const { source, abort } = running;
    try {
      // Check before reading a huge file into memory.
      if (source.size > LIMITS.fileBytesMax) {
        const { fileBytesMax: limit } = LIMITS;
        throw new ParleyError("TOO_LARGE", "the file is too large", { subject: "file", limit });
      }
      const bytes = new Uint8Array(await source.arrayBuffer());
      const { previewOf } = await import("./pictures.ts");
      const preview = await previewOf(bytes);
      const wanted = { clientFileId: id, name: source.name, bytes, preview };
      const { uploadFile } = await import("./transfers.ts");
      const file = await uploadFile(this.#client, wanted, {
        signal: abort.signal,
        onProgress: ({ done }) => this.#change(id, { done }),
      });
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
    const before = arrived(this.#uploads);
    this.#uploads = uploads;
    const now = arrived(uploads);
    if (now.length !== before.length) this.#store.save(now);
    this.notify();
  }
}

function arrived(uploads: readonly Upload[]): readonly ArrivedFile[] {
  return uploads.flatMap(({ file, atMs }) => (file === undefined ? [] : [{ ...file, atMs }]));
}
