// While a server of 0.2.0 is part of the cluster, the page leaves out what that would refuse.

import { SINCE_0_3_0 } from "@parley/client/browser";
import { useClient } from "../ui/chat-context.ts";

/** False until a server has answered. */
export function useIsSurelyUpgraded(): boolean {
  return useClient(({ stateVersion }) => stateVersion >= SINCE_0_3_0);
}

/** Assumed until a server answers, so that the first screen does not rearrange itself. */
export function useIsUpgraded(): boolean {
  return useClient(({ cluster, stateVersion }) => !cluster || stateVersion >= SINCE_0_3_0);
}
