// Drafts follow the account to its other devices. The core keeps them in this browser.
import type { Feature } from "../../../core/feature.ts";

export const drafts: Feature = { deferred: () => import("./deferred.tsx") };
