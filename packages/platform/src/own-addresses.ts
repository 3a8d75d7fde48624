// The IP addresses of this machine.
import { readFileSync } from "node:fs";
import { BlockList, isIP, isIPv6 } from "node:net";
import { networkInterfaces } from "node:os";
import { isLoopback } from "./addresses.ts";
import { attempt } from "./errors.ts";

const CONTAINER_BRIDGE = /^(docker|br-|virbr|podman|cni|veth)/;
const LINK_LOCAL = /^(169\.254\.|fe80:)/;
const IFA_F_TEMPORARY = 1;

export interface OwnAddresses {
  /** Those under which other machines can know this one for long. The best comes first. */
  readonly usable: readonly string[];
  /** Of any address, usable or not. */
  has(address: string): boolean;
}

export function ownAddresses(): OwnAddresses {
  const all = Object.entries(networkInterfaces()).flatMap(([name, found = []]) =>
    found.map((one) => ({ ...one, name })),
  );
  const isOwn = matcherOf(all.map(({ address }) => address));
  const isTemporary = matcherOf(temporaryAddresses());
  const usable = all
    .filter(({ internal, name }) => !internal && !CONTAINER_BRIDGE.test(name))
    .map(({ address }) => address)
    .filter((address) => !LINK_LOCAL.test(address) && !isTemporary(address))
    .toSorted((x, y) => rankOf(x) - rankOf(y));
  return { usable, has: (address) => isLoopback(address) || isOwn(address) };
}

/** IPv4, then global IPv6, then unique local IPv6. */
function rankOf(address: string): number {
  if (!isIPv6(address)) return 0;
  return /^f[cd]/.test(address) ? 2 : 1;
}

/** An IPv6 address has many spellings. */
function matcherOf(addresses: readonly string[]): (address: string) => boolean {
  const familyOf = (address: string) => (isIPv6(address) ? "ipv6" : "ipv4");
  const list = new BlockList();
  for (const address of addresses) list.addAddress(address, familyOf(address));
  return (address) => isIP(address) !== 0 && list.check(address, familyOf(address));
}

/** Linux replaces these IPv6 addresses every day, for privacy. */
function temporaryAddresses(): string[] {
  const table = attempt(() => readFileSync("/proc/net/if_inet6", "utf8")) ?? "";
  return [...table.matchAll(/^([\da-f]{32})(?: \w+){3} (\w+)/gm)]
    .filter(([, , flags = ""]) => Number.parseInt(flags, 16) & IFA_F_TEMPORARY)
    .map(([, hex = ""]) => hex.replace(/.{4}(?!$)/g, "$&:"));
}
