// The team's name and logo, and the call button.
import type { Feature } from "../../../core/feature.ts";

export const team: Feature = { deferred: () => import("./deferred.tsx") };
