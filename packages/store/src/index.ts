/** Durable storage: the Raft log, the chat file and its snapshots. Start with DESIGN.md. */

export { isSameSnapshot, isSameState, verifyContent } from "./chat/snapshots/head.ts";
export { SqliteChatStore } from "./chat/store.ts";
export { type WitnessFile, WitnessStore } from "./chat/witness-store.ts";
export { decodeConfState, encodeConfState } from "./conf-state-codec.ts";
export { StorageError } from "./errors.ts";
export type { LogInstall } from "./log/store.ts";
export { removeAfterDeath } from "./offline/janitor.ts";
export { mustBeEmpty, networkFileSystemOf, preparePlace } from "./place.ts";
export { releaseSpareMemory } from "./spare-memory.ts";
export { logStoreAt } from "./system/log-store.ts";
