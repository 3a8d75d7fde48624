// A managed server renews its own certificate when a third of its time is left. A data node signs
// it itself, even after it has expired. A witness has no authority's key, and asks a member.

import { X509Certificate } from "node:crypto";
import { promisify } from "node:util";
import type { ServerNode } from "@parley/config";
import type { ServerFolder } from "@parley/config/managed";
import { isWildcard } from "@parley/platform/addresses";
import { attempt } from "@parley/platform/errors";
import type { RenewCertificateRequest, RenewCertificateResponse } from "@parley/protocol";
import { namesHost } from "@parley/tls";
import { isDue } from "../https/certificates.ts";

const ASK_MS_MAX = 10_000;

/** Resolves with whether it has renewed. The running server takes up the new file by itself. */
export async function renewIfDue(
  folder: ServerFolder,
  self: ServerNode,
  members: readonly string[],
): Promise<boolean> {
  // The start explains a file that can't be read.
  const present = attempt(() => new X509Certificate(folder.read("certificate")));
  if (present === undefined) return false;
  const hosts = hostsToCertify(self);
  if (!isDue(present, Date.now()) && hosts.every((host) => namesHost(present, host))) return false;
  const publicKey = present.publicKey.export({ type: "spki", format: "der" });
  const signed = folder.has("authorityKey")
    ? (await import("@parley/tls/managed")).certifyNode(folder, self.id, hosts, publicKey)
    : Promise.any(members.map((address) => ask(folder, address, { publicKey }))).catch(
        ({ errors }) => Promise.reject(errors[0] ?? new Error("it knows no member")),
      );
  folder.write("certificate", await signed);
  return true;
}

/** Commands on its machine call where it listens. Members certify only a witness's address. */
function hostsToCertify({ host, listenHost, isWitness }: ServerNode): string[] {
  const isCertifiable = /^[\w.:-]+$/.test(listenHost) && !isWildcard(listenHost);
  return isCertifiable && !isWitness ? [host, listenHost] : [host];
}

async function ask(
  folder: ServerFolder,
  address: string,
  request: RenewCertificateRequest,
): Promise<string> {
  const { channelSecurity, hostOf } = await import("@parley/client/grpc");
  const { ClusterClient } = await import("@parley/protocol/services");
  const tls = {
    ca: folder.read("authority"),
    cert: folder.read("certificate"),
    key: folder.read("key"),
  };
  const { credentials, options } = channelSecurity(hostOf(address), tls);
  const client = new ClusterClient(address, credentials, { ...options });
  try {
    const renew = promisify(client.renewCertificate as CallableFunction);
    const reply: RenewCertificateResponse = await renew.call(client, request, {
      deadline: Date.now() + ASK_MS_MAX,
    });
    return reply.certificate;
  } finally {
    client.close();
  }
}
