// A quiet line between messages when somebody joins or leaves, or the name or topic changes.
import type { Feature } from "../../../core/feature.ts";
import "./room-events.css";

export const roomEvents: Feature = { deferred: () => import("./deferred.tsx") };
