// A node of the cluster: the replicated log and the chat service on top of it.

export type { ChatService } from "../../chat/src/server/chat-service.ts";
export type { ClusterService } from "../../chat/src/server/cluster-service.ts";
export type { CallContext } from "../../chat/src/server/context.ts";
export type { Operator } from "../../chat/src/server/operators.ts";
export type { SessionHandler } from "../../chat/src/server/session.ts";
export * from "./config.ts";
export { founderOf } from "./membership/founding.ts";
export type { MemberMetrics, NodeMetrics } from "./metrics.ts";
export { Node, type NodeServices } from "./node.ts";
export * from "./ports.ts";
export { RareWarnings } from "./rare-warnings.ts";
export type { AppliedListener, ProposeOptions, Replica } from "./replica.ts";
export { StartupError } from "./startup-error.ts";
