// What only the instance's owner can set.
import type { Feature } from "../../core/feature.ts";

export const administration: Feature = {
  later: () => import("./later.ts"),
};
