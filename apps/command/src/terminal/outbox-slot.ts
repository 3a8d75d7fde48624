// An outbox file serves one process, so a second chat of the same account takes the next file.
import { join } from "node:path";
import type { OutboxItem, OutboxStore } from "@parley/client";
import { FileOutbox } from "@parley/client/file-outbox";
import { ParleyError } from "@parley/protocol";
import { makeFolder } from "@parley/store/files";
import { stateFolder } from "../connect/state-folder.ts";

const SLOTS = 8;

/** Opens the first free file. Without one, unsent messages live only in memory. */
export class OutboxSlot implements OutboxStore {
  isDurable = true;
  readonly #key: string;
  readonly #onLoss: (why: string) => void;
  #file: FileOutbox | undefined;

  /** `key` names the cluster and account. `onLoss` is called once, when durability is lost. */
  constructor(key: string, onLoss: (why: string) => void) {
    this.#key = encodeURIComponent(key);
    this.#onLoss = onLoss;
  }

  async open(): Promise<readonly OutboxItem[]> {
    const folder = join(stateFolder(), "outbox");
    for (let slot = 1; slot <= SLOTS && this.isDurable; slot += 1) {
      const file = new FileOutbox(join(folder, `${this.#key}-${slot}.log`));
      try {
        makeFolder(folder);
        const items = await file.open();
        this.#file = file;
        return items;
      } catch (cause) {
        const { reason, message } = ParleyError.from(cause);
        if (reason !== "LIMIT_REACHED") this.#lose(message);
      }
    }
    this.#lose("too many chats are open for this account");
    return [];
  }

  /** A message is sent even if the disk refuses it. */
  put(item: OutboxItem): Promise<void> | undefined {
    return this.#file?.put(item).catch((cause) => this.#lose(ParleyError.from(cause).message));
  }

  remove(clientMessageId: string): void {
    this.#file?.remove(clientMessageId);
  }

  async close(): Promise<void> {
    await this.#file?.close();
  }

  #lose(why: string): void {
    if (this.isDurable) this.#onLoss(why);
    this.isDurable = false;
  }
}
