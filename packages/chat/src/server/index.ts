// A chat server: the replicated log, and the chat on top of it.

export type { BackupSource } from "./backup.ts";
export type { ChatService } from "./chat-service.ts";
export type { ClusterService } from "./cluster-service.ts";
export * from "./config.ts";
export type { CallContext } from "./context.ts";
export type { NodeServices } from "./node/chat-replica.ts";
export { Node, type NodeMetrics } from "./node/node.ts";
export type * from "./ports.ts";
export type { Replica } from "./replica.ts";
export type { SessionHandler } from "./session.ts";
