// Users supply push addresses, so these must not lead a server into its private network.
import { Resolver } from "node:dns/promises";
import { isIP } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import ipaddr from "ipaddr.js";
import type { Networks } from "../config/networks.ts";

const GLOBAL_IPV6 = ipaddr.parseCIDR("2000::/3");
const NAT64 = ipaddr.parseCIDR("64:ff9b::/96");
const CHECK_MS_MAX = 2_000;

/** `dns.lookup` would let a slow name tie up the threads that also resolve peers. */
const resolver = new Resolver({ timeout: 2_000, tries: 2 });

export class PrivateAddressError extends Error {
  constructor(host: string) {
    super(`${host} is on a private network. The operator can allow it in push.allow_networks.`);
  }
}

export function isPublic(address: string): boolean {
  const ip = ipaddr.process(address);
  if (ip.kind() === "ipv6") {
    if (ip.match(NAT64)) return isPublic(ip.toByteArray().slice(-4).join("."));
    if (!ip.match(GLOBAL_IPV6)) return false;
  }
  return ip.range() === "unicast";
}

/** Edge on Android has no push service, and gives out a name that can't exist (RFC 6761, 6.4). */
export function isPlaceholder({ hostname }: URL): boolean {
  return /(^|\.)invalid\.?$/.test(hostname);
}

/** The only addresses to connect to. Rejects with a PrivateAddressError or a DNS error. */
export async function checkedAddresses({ hostname }: URL, allowed: Networks): Promise<string[]> {
  const addresses = await resolve(hostname.replace(/^\[|\]$/g, ""));
  if (addresses.every((one) => isPublic(one) || allowed.has(one))) return addresses;
  throw new PrivateAddressError(hostname);
}

async function resolve(host: string): Promise<string[]> {
  if (isIP(host) !== 0) return [host];
  // RFC 6761, 6.3.
  if (/(^|\.)localhost\.?$/.test(host)) return ["127.0.0.1"];
  const [v4, v6] = await Promise.allSettled([resolver.resolve4(host), resolver.resolve6(host)]);
  const found = [v4, v6].flatMap((one) => (one.status === "fulfilled" ? one.value : []));
  if (found.length > 0) return found;
  throw v4.status === "rejected" ? v4.reason : new Error("no address");
}

/** A name that doesn't resolve here passes: the node that sends checks again. */
export async function endpointRefusal(
  endpoint: string,
  allowed: Networks,
): Promise<string | undefined> {
  const url = URL.parse(endpoint);
  if (url === null || url.username || url.password) {
    return "A push address must be a valid URL without a username or password.";
  }
  if (isPlaceholder(url)) return `This browser has no push service: ${url.hostname} doesn't exist.`;
  try {
    await Promise.race([checkedAddresses(url, allowed), pause(CHECK_MS_MAX, 0, { ref: false })]);
  } catch (cause) {
    if (cause instanceof PrivateAddressError) return cause.message;
  }
  return undefined;
}
