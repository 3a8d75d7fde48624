// The replicated chat: commands in, rows and events out. Deterministic; no clock, no network. What works on the database is in entries
// of its own (`@parley/chat/machine`, `@parley/chat/reader`): threads that only make commands load neither.
export {
  AccessCache,
  type AdmittedAccount,
  type AdmittedMember,
  type AdmittedRoom,
} from "./access-cache.ts";
export * from "./build-command.ts";
export { checkCommand, stampCommand } from "./check-command.ts";
export type { ChatDatabase } from "./database.ts";
export { historyFloor } from "./hidden.ts";
export { InvariantViolation, ProgramTooOldError } from "./invariant.ts";
export { type Mentions, mentionsIn } from "./mentions.ts";
export { isUuidV7, uuidV7TimeMs } from "./request-id.ts";
export {
  DATES_SINCE,
  FULL_CHAT_SINCE,
  STATE_VERSION,
  STATE_VERSION_FIRST,
  versionNeeded,
} from "./state-version.ts";
export * from "./text.ts";
export { type ChatTime, dateAtAge, timeAfter } from "./time.ts";
export type * from "./types.ts";
