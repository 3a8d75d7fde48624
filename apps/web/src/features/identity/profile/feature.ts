// A job title and the local time, on a person's card, and one's own language.
import type { Feature } from "../../../core/feature.ts";

export const profile: Feature = { deferred: () => import("./deferred.tsx") };
