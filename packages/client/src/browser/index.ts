// The SDK in a browser: the same client over a WebSocket. Nothing here or below needs Node.
export { choiceIn } from "@parley/protocol/cards";
export * from "../index.ts";
export * from "../releases/0.1.0/web-socket-carrier.ts";
export {
  SESSION_PATH,
  type WebSocketTransportOptions,
  webSocketTransport,
} from "../transports/web-socket.ts";
export * from "../when.ts";
export { type DurabilityListener, FallbackOutbox } from "./fallback-outbox.ts";
export { IndexedDbCache, type IndexedDbCacheOptions } from "./indexed-db-cache.ts";
export * from "./indexed-db-outbox.ts";
export { type TabPeersOptions, tabPeers } from "./tab-peers.ts";
export { probeOnWake } from "./wake.ts";
