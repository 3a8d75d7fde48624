// Apps' modals, Homes and shortcuts. What draws them is fetched when somebody first needs it.
import type { Feature } from "../../../core/feature.ts";
import "./entry.css";

export const appViews: Feature = { deferred: () => import("./deferred.tsx") };
