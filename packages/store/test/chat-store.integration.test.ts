import { logStoreAt, SqliteChatStore } from "../src/index.ts";
import { chatStoreContract } from "./contract/chat-store-contract.ts";
import { scratchDirectory } from "./scratch-directory.ts";
import { MemoryChatDisk, MemoryChatStore } from "./support/memory.ts";

chatStoreContract("memory", () => {
  const disk = new MemoryChatDisk();
  return {
    prepare: async () => {},
    store: () => new MemoryChatStore(disk),
    dispose: async () => {},
  };
});

chatStoreContract("SQLite", () => {
  const directory = scratchDirectory();
  const { dbPath } = directory;
  const log = logStoreAt(dbPath);
  return {
    prepare: async () => {
      await log.open();
    },
    store: () => new SqliteChatStore({ dbPath, owner: log }),
    dispose: async () => {
      await log.close();
      directory.remove();
    },
  };
});
