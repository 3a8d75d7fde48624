import type { DeferredAdditions } from "../../../core/feature.ts";
import { Leftovers } from "./leftovers.tsx";

export const additions: DeferredAdditions = {
  banners: [{ rank: 10, View: Leftovers }],
};
