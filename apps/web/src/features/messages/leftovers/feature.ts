// Offers to copy texts that can no longer be sent.
import type { Feature } from "../../../core/feature.ts";

export const leftovers: Feature = {
  deferred: () => import("./deferred.ts"),
};
