// Goes to a date in a room, from the room's menu and from a date in its list.
import type { Feature } from "../../../core/feature.ts";

export const dates: Feature = { deferred: () => import("./deferred.tsx") };
