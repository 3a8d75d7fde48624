import { once } from "node:events";
import type { AddressInfo, ListenOptions, Server } from "node:net";

/**
 * Resolves with the port. Rejects if the address is taken or is not this machine's. A server that
 * already listens moves there, and keeps its connections.
 */
export async function listenOn(server: Server, options: ListenOptions): Promise<number> {
  if (server.listening) server.close();
  await once(server.listen(options), "listening");
  return (server.address() as AddressInfo).port;
}
