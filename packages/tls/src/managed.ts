// The certificates of servers that `parley cluster init` and `join` have set up.
import { createPrivateKey } from "node:crypto";
import type { ServerFolder } from "@parley/config/managed";
import { parseCertificates } from "./chain.ts";
import type { Authority, Issued } from "./issue.ts";

/** Its library is large, and most servers issue nothing between two starts. */
const loadIssuing = () => import("./issue.ts");

const DAYS = 365;
export const AUTHORITY_DAYS = 20 * 365;
/** So that commands on the server's own machine can check it. */
const LOCAL_NAMES = ["localhost", "127.0.0.1"];

/** The one whose key a data node has. During a rotation, it trusts another too. */
export async function signingAuthority(folder: ServerFolder): Promise<Authority> {
  const { readAuthority } = await loadIssuing();
  const key = folder.read("authorityKey");
  const trusted = parseCertificates(folder.read("authority"));
  const own = trusted.find((one) => one.checkPrivateKey(createPrivateKey(key)));
  if (own !== undefined) return await readAuthority(own.toString(), key);
  throw new Error(`${folder.pathOf("authorityKey")} does not match ${folder.pathOf("authority")}`);
}

export async function makeNextAuthority(folder: ServerFolder): Promise<Authority> {
  const { makeAuthority } = await loadIssuing();
  const { cluster } = await signingAuthority(folder);
  return await makeAuthority(cluster, { days: AUTHORITY_DAYS });
}

export async function certifyNode(
  signer: ServerFolder | Authority,
  id: number,
  hosts: readonly string[],
  publicKey: Uint8Array,
): Promise<string> {
  const { certify } = await loadIssuing();
  const authority = "cluster" in signer ? signer : await signingAuthority(signer);
  const subject = {
    role: "node",
    name: String(id),
    hosts: [...hosts, ...LOCAL_NAMES],
    publicKey,
  } as const;
  return await certify(authority, subject, { days: DAYS });
}

/** For one command of somebody who can read the folder. */
export async function certifyOperator(folder: ServerFolder, name: string): Promise<Issued> {
  const { issue } = await loadIssuing();
  return await issue(await signingAuthority(folder), { role: "operator", name }, [], { days: 1 });
}
