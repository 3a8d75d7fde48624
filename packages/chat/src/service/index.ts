// What answers people's requests on one node, and the ports that it needs.

export type { ChatService } from "./chat-service.ts";
export * from "./config.ts";
export type { CallContext } from "./context.ts";
export type * from "./ports.ts";
export type { Replica } from "./replica.ts";
export type { SessionHandler } from "./session.ts";
