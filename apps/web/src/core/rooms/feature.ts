import type { Feature } from "../feature.ts";

export const rooms: Feature = { later: () => import("./later.ts") };
