// Apps' modals, Homes and shortcuts. What draws them is fetched when somebody first needs it.
import type { Feature } from "../../../core/feature.ts";

export const appViews: Feature = { later: () => import("./later.tsx") };
