import { once } from "node:events";
import type { AddressInfo, ListenOptions, Server } from "node:net";

/** Connections that wait to be accepted. Beyond these, a client tries again a second later. */
const BACKLOG = 4_096;

/**
 * Resolves with the port. Rejects if the address is taken or is not this machine's. A server that
 * already listens moves there, and keeps its connections.
 */
export async function listenOn(server: Server, options: ListenOptions): Promise<number> {
  if (server.listening) server.close();
  await once(server.listen({ backlog: BACKLOG, ...options }), "listening");
  return (server.address() as AddressInfo).port;
}
