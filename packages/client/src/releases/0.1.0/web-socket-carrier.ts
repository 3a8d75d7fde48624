import { type WebSocketTransportOptions, webSocketTransport } from "../../transports/web-socket.ts";

/** The name of `webSocketTransport` in 0.1.0. */
export const webSocketCarrier = webSocketTransport;

/** The name of `WebSocketTransportOptions` in 0.1.0. */
export type WebSocketCarrierOptions = WebSocketTransportOptions;
