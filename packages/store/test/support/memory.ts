/** The same stores in memory, for tests. */
export { MemoryChatDisk, MemoryChatStore } from "./memory-chat-store.ts";
export { MemoryLogDisk, MemoryLogStore } from "./memory-log-store.ts";
