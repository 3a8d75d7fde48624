// A cluster that was upgraded from 0.1.0 keeps that release's state version until all of its
// servers run a newer one. Until then the page leaves out what the cluster would refuse.

import { PEOPLE_SINCE } from "@parley/client/browser";
import { useClient } from "../ui/chat-context.ts";

/** Whether the servers have pictures, status and saved messages. Assumed until one answers. */
export function useIsUpgraded(): boolean {
  return useClient((client) => client.cluster === undefined || client.stateVersion >= PEOPLE_SINCE);
}
