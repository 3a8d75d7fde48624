// Whether the servers have a feature. `client.stateVersion` is 0 both for the oldest servers and
// before any server has answered, so `npm run check` lets no other client code read it.
import type { ParleyClient } from "./client.ts";

/** While it is "unknown", wait or show nothing yet. Only "unsupported" calls for a fallback. */
export type Support = "supported" | "unsupported" | "unknown";

/** What `supportFor` needs of a client. */
export type VersionSource = Pick<ParleyClient, "stateVersion"> &
  Partial<Pick<ParleyClient, "cluster">>;

/** `since` is a state version, such as `SINCE_0_4_0`. `client.onState` reports changes. */
export function supportFor(client: VersionSource, since: number): Support {
  const { cluster, stateVersion } = client;
  if (cluster === undefined && stateVersion === 0) return "unknown";
  return stateVersion >= since ? "supported" : "unsupported";
}

/** Like `supportFor`, but waits for a server's first answer. Rejects as `client.online` does. */
export async function knownSupportFor(
  client: VersionSource & Pick<ParleyClient, "online">,
  since: number,
  signal?: AbortSignal,
): Promise<Exclude<Support, "unknown">> {
  if (supportFor(client, since) === "unknown") await client.online(signal);
  return client.stateVersion >= since ? "supported" : "unsupported";
}
