// Backups in a folder. Nothing here blocks: the folder may be a slow network mount.
import { randomUUID } from "node:crypto";
import { mkdir, open, readdir, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { codeOf } from "../platform/errors.ts";
import type { Destination } from "./destination.ts";

export class Folder implements Destination {
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
  }

  locate(name: string): string {
    return join(this.#path, name);
  }

  async list(prefix: string): Promise<readonly string[]> {
    await mkdir(this.#path, { recursive: true, mode: 0o700 }).catch(this.#fail);
    const names = await readdir(this.#path).catch(this.#fail);
    return names.filter((name) => name.startsWith(prefix));
  }

  async write(name: string, content: AsyncIterable<Uint8Array>): Promise<void> {
    const draft = this.locate(`${name}.${randomUUID()}.part`);
    try {
      await writeFile(draft, content, { mode: 0o600, flag: "wx", flush: true });
      await rename(draft, this.locate(name));
      const folder = await open(this.#path);
      await folder.sync().finally(() => folder.close());
    } catch (cause) {
      await rm(draft, { force: true }).catch(() => {});
      this.#fail(cause);
    }
  }

  remove(name: string): Promise<void> {
    return rm(this.locate(name), { force: true }).catch(this.#fail);
  }

  async removeDrafts(prefix: string): Promise<void> {
    for (const name of await this.list(prefix)) if (name.endsWith(".part")) await this.remove(name);
  }

  readonly #fail = (cause: unknown): never => {
    if (!(cause instanceof Error && "syscall" in cause)) throw cause;
    const code = codeOf(cause);
    throw new Error(
      code === "ENOSPC" || code === "EDQUOT"
        ? `${this.#path} is full. It needs space for one more backup than backup.keep.`
        : `${this.#path} can't be used (${code}). It must be a folder this user can write to; under systemd, add it to ReadWritePaths=.`,
    );
  };
}
