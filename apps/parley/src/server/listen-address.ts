// Where a node listens when it is told a name.
import { lookup } from "node:dns/promises";
import { isIP } from "node:net";
import { type HostPort, isLoopback } from "../config/addresses.ts";
import type { GrpcServer } from "../grpc/grpc-server.ts";
import type { HttpServer } from "../http/http-server.ts";
import { codeOf, reasonOf } from "../platform/errors.ts";

type Lookup = (name: string) => Promise<readonly { readonly address: string }[]>;

/**
 * `host`, or all addresses if that name resolves only to loopback here. Debian maps a machine's own
 * name to 127.0.1.1, where other machines would reach nothing.
 */
export async function listenAddress(
  host: string,
  addressesOf: Lookup = (name) => lookup(name, { all: true }),
): Promise<string> {
  if (isIP(host) !== 0 || /(^|\.)localhost$/i.test(host)) return host;
  // A bad name is reported by the attempt to listen.
  const addresses = await addressesOf(host).catch(() => []);
  const isHidden = addresses.length > 0 && addresses.every(({ address }) => isLoopback(address));
  if (!isHidden) return host;
  return addresses.some(({ address }) => isIP(address) === 4) ? "0.0.0.0" : "::";
}

/** The address is taken or is not this machine's. */
export class ListenError extends Error {
  override readonly name = "ListenError";
}

export async function listenFor(what: string, server: GrpcServer | HttpServer, at: HostPort) {
  await server.listen(at.host, at.port).catch((cause: unknown) => {
    const place = `${at.host}:${at.port}`;
    const advice =
      codeOf(cause) === "EADDRINUSE"
        ? "stop the program using it, or choose another port"
        : "check this node's host and ports";
    throw new ListenError(`cannot listen for ${what} on ${place} (${reasonOf(cause)}); ${advice}`);
  });
}
