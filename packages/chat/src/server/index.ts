// A chat server: the replicated log, and the chat that people meet on top of it.
export type {
  ApplyRequest,
  CallerCertificate,
  ChatReads,
  ChatStore,
  ChatStoreState,
  FrameSink,
  InstalledCopy,
  NodeMetrics,
  NodePorts,
  NodeServices,
  PasswordHasher,
  Replica,
  Sha256,
} from "@parley/cluster";
export { Node } from "@parley/cluster";
export type { ChatService } from "./chat-service.ts";
export * from "./config.ts";
