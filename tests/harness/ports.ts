// Ports for the servers that tests start.
import { createSocket } from "node:dgram";
import { createServer } from "node:net";

const PORTS_FROM = 20_000;
const PORTS = 10_000;
const HTTP_OFFSET = 1_000;
const LOCKS_FROM = 9_000;

/**
 * A free port whose HTTP port is free too. It is below the ephemeral range, so no outgoing
 * connection takes it meanwhile. No other test gets it while this process lives.
 */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = PORTS_FROM + Math.floor(Math.random() * PORTS);
    if ((await take(port)) && (await take(port + HTTP_OFFSET))) return port;
  }
}

async function take(port: number): Promise<boolean> {
  return (await lock(port)) && (await isFree(port));
}

/** A bound UDP port is a lock that all processes see, and that ends with its holder. */
function lock(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket("udp4").unref();
    socket.once("error", () => socket.close(() => resolve(false)));
    socket.bind(port - PORTS_FROM + LOCKS_FROM, "127.0.0.1", () => resolve(true));
  });
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen({ host: "127.0.0.1", port }, () => server.close(() => resolve(true)));
  });
}
