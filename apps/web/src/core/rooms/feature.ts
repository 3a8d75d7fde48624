import type { Feature } from "../feature.ts";

export const rooms: Feature = { deferred: () => import("./deferred.ts") };
