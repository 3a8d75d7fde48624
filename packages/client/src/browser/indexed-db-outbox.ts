// A durable outbox in IndexedDB, shared by the tabs of one origin. It asks for strict durability,
// because Chrome's default does not survive a power cut.
import { type DBSchema, deleteDB, type IDBPDatabase, openDB } from "idb";
import { GroupCommit } from "../outbox/group-commit.ts";
import type { OutboxItem, OutboxStore } from "../ports.ts";
import { atomically, guarded, storageError, untilFrozen } from "./storage-error.ts";

interface OutboxSchema extends DBSchema {
  messages: { key: number; value: OutboxItem; indexes: { id: string } };
}

type Database = IDBPDatabase<OutboxSchema>;

/** Without an item, a removal. */
type Write = { readonly id: string; readonly item?: OutboxItem };

/** Keeps the order of writing across tabs. Rejects with STORAGE_FULL or STORAGE_UNAVAILABLE. */
export class IndexedDbOutbox implements OutboxStore {
  readonly #name: string;
  #database: Promise<Database> | undefined;
  readonly #writes = new GroupCommit<Write>((batch) => this.#use((db) => commit(db, batch)));
  #closed = false;

  /** Takes the database's name from `outboxName`. */
  constructor(name: string) {
    this.#name = name;
  }

  async open(): Promise<readonly OutboxItem[]> {
    this.#closed = false;
    return this.items();
  }

  /** What the database holds now, other tabs' messages too. */
  items(): Promise<readonly OutboxItem[]> {
    return this.#use((database) => untilFrozen(database.transaction("messages")).store.getAll());
  }

  put(item: OutboxItem): Promise<void> {
    if (this.#closed) return Promise.reject(storageError("the outbox is closed"));
    return this.#writes.add({ id: item.clientMessageId, item });
  }

  remove(clientMessageId: string): void {
    if (!this.#closed) void this.#writes.add({ id: clientMessageId });
  }

  /** Finishes pending writes. */
  async close(): Promise<void> {
    this.#closed = true;
    await this.#writes.idle();
    this.#disconnect();
  }

  async #use<T>(action: (database: Database) => Promise<T>): Promise<T> {
    try {
      this.#database ??= this.#openDatabase();
      return await action(await this.#database);
    } catch (cause) {
      this.#disconnect();
      throw storageError(cause ?? "the transaction was aborted");
    }
  }

  #openDatabase(): Promise<Database> {
    const opening: Promise<Database> = openDB<OutboxSchema>(this.#name, 1, {
      upgrade(database) {
        const messages = database.createObjectStore("messages", { autoIncrement: true });
        messages.createIndex("id", "clientMessageId", { unique: true });
      },
      // A newer page wants the database, or the browser closed it. The next use reopens it.
      blocking: () => forget(),
      terminated: () => forget(),
    });
    const forget = () => {
      if (this.#database === opening) this.#disconnect();
    };
    return opening;
  }

  #disconnect(): void {
    this.#database?.then((database) => database.close()).catch(() => {});
    this.#database = undefined;
  }
}

function commit(database: Database, batch: readonly Write[]): Promise<void> {
  const transaction = untilFrozen(
    database.transaction("messages", "readwrite", { durability: "strict" }),
  );
  const write = async ({ store }: typeof transaction) => {
    for (const { id, item } of batch) {
      const key = await store.index("id").getKey(id);
      if (item !== undefined) await (key === undefined ? store.add(item) : store.put(item, key));
      else if (key !== undefined) await store.delete(key);
    }
  };
  return atomically(transaction, write(transaction));
}

const DATABASE_PREFIX = "parley-outbox:";

/** Browser data is kept apart by cluster and account. */
export function outboxName(clusterId: string, accountId: number): string {
  return `${DATABASE_PREFIX}${clusterId}:${accountId}`;
}

/** Unsent messages of one account of one cluster, on this origin. */
export interface Leftover {
  readonly name: string;
  readonly clusterId: string;
  readonly accountId: number;
  readonly items: readonly OutboxItem[];
}

/** Unsent messages of other clusters or accounts. They can't be sent here, but can be copied. */
export async function leftovers(currentName: string): Promise<readonly Leftover[]> {
  const found: Leftover[] = [];
  for (const { name = "" } of await guarded(() => indexedDB.databases())) {
    if (!name.startsWith(DATABASE_PREFIX) || name === currentName) continue;
    const colon = name.lastIndexOf(":");
    const outbox = new IndexedDbOutbox(name);
    const items = await outbox.open();
    await outbox.close();
    const clusterId = name.slice(DATABASE_PREFIX.length, colon);
    if (items.length > 0)
      found.push({ name, clusterId, accountId: Number(name.slice(colon + 1)), items });
  }
  return found;
}

/** Deletes an outbox with all its messages. */
export async function deleteOutbox(name: string): Promise<void> {
  await guarded(() => deleteDB(name));
}
