// One call of another member's operator API.
import { promisify } from "node:util";
import type { TlsOptions } from "@parley/client/grpc";
import type { ClusterService } from "@parley/protocol/services";

const ASK_MS_MAX = 10_000;

export async function askMember<Method extends "renewCertificate" | "installSecrets">(
  address: string,
  method: Method,
  request: ReturnType<ClusterService[Method]["requestDeserialize"]>,
  tls: TlsOptions,
): Promise<ReturnType<ClusterService[Method]["responseDeserialize"]>> {
  const { channelSecurity, hostOf } = await import("@parley/client/grpc");
  const { ClusterClient } = await import("@parley/protocol/services");
  const { credentials, options } = channelSecurity(hostOf(address), tls);
  const client = new ClusterClient(address, credentials, { ...options });
  try {
    const call = promisify(client[method] as CallableFunction);
    return await call.call(client, request, { deadline: Date.now() + ASK_MS_MAX });
  } finally {
    client.close();
  }
}
