// The replicated chat: commands in, rows and events out. What opens the database has its own
// entries, `@parley/chat/machine` and `@parley/chat/reader`.
export { AccessCache } from "./access-cache.ts";
export { type Actor, NOBODY } from "./actor.ts";
export {
  checkCommand,
  commandOf,
  raiseStateVersionCommand,
  stampCommand,
  versionNeeded,
} from "./commands.ts";
export type * from "./entries.ts";
export type { DuePush, DuePushes } from "./features/push-due.ts";
export { InvariantViolation, ProgramTooOldError } from "./invariant.ts";
export { askStore } from "./operation.ts";
export type { ChatAnswer, ChatQuery, QueryOf } from "./queries.ts";
export { STATE_VERSION_0_2_0_EARLY } from "./releases/0.2.0.ts";
export type { ChatDatabase } from "./sql/database.ts";
export type * from "./state/changes.ts";
export { type ChatTime, timeAfter } from "./state/time.ts";
export * from "./state-version.ts";
export * from "./text.ts";
