// Ports for the servers that tests start.
import { createServer } from "node:net";

const PORTS_FROM = 20_000;
const PORTS = 10_000;
const HTTP_OFFSET = 1_000;
const given = new Set<number>();

/**
 * A free port whose HTTP port is free too. It is below the ephemeral range, so no outgoing
 * connection takes it meanwhile.
 */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = PORTS_FROM + Math.floor(Math.random() * PORTS);
    const isGiven = [port, port + HTTP_OFFSET, port - HTTP_OFFSET].some((one) => given.has(one));
    if (isGiven || !(await isFree(port)) || !(await isFree(port + HTTP_OFFSET))) continue;
    given.add(port);
    return port;
  }
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen({ host: "127.0.0.1", port }, () => server.close(() => resolve(true)));
  });
}
