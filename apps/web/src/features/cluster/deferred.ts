import type { DeferredAdditions } from "../../core/feature.ts";
import { TrialBanner } from "./trial-banner.tsx";

export const additions: DeferredAdditions = {
  banners: [{ rank: 5, View: TrialBanner }],
};
