// People's pictures as blob URLs, fetched once per version.
import type { ParleyClient } from "@parley/client/browser";

/** An evicted picture stays on the screen, and is fetched again when next mounted. */
const KEPT_MAX = 500;

export class Avatars {
  readonly #client: Pick<ParleyClient, "call">;
  readonly #urls = new Map<string, string>();
  readonly #loads = new Map<string, Promise<string | undefined>>();

  constructor(client: Pick<ParleyClient, "call">) {
    this.#client = client;
  }

  urlOf(accountId: number, version: number): string | undefined {
    return this.#urls.get(`${accountId}:${version}`);
  }

  /**
   * Undefined if the picture is gone. Rejects as `call` does, and then the next call tries again.
   */
  load(accountId: number, version: number): Promise<string | undefined> {
    const key = `${accountId}:${version}`;
    const load = this.#loads.get(key) ?? this.#fetch(accountId, key);
    this.#loads.set(key, load);
    return load;
  }

  async #fetch(accountId: number, key: string): Promise<string | undefined> {
    const found = await this.#client.call("getAvatar", { accountId }).catch((cause: unknown) => {
      this.#forget(key);
      throw cause;
    });
    if (!found.version) return void this.#forget(key);
    const url = URL.createObjectURL(new Blob([found.data.slice()], { type: found.mediaType }));
    const [oldest = key] = this.#urls.set(key, url).keys();
    if (this.#urls.size > KEPT_MAX) this.#forget(oldest);
    return url;
  }

  #forget(key: string): void {
    URL.revokeObjectURL(this.#urls.get(key) ?? "");
    this.#urls.delete(key);
    this.#loads.delete(key);
  }

  close(): void {
    for (const key of this.#urls.keys()) this.#forget(key);
  }
}
