// Forwards a message to another room.
import type { Feature } from "../../../core/feature.ts";
import "./forward.css";

export const forward: Feature = {
  deferred: () => import("./deferred.tsx"),
};
