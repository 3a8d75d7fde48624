// The chat joined to the cluster. A server and the simulator both run this.

export type { BackupSource } from "./backup.ts";
export { ChatNode, type NodeMetrics } from "./chat-node.ts";
export type { NodeServices } from "./chat-replica.ts";
export type { ClusterService } from "./cluster-service.ts";
