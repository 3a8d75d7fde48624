// Choosing and cropping one's own picture.
import type { Feature } from "../../../core/feature.ts";
import "./own-picture.css";

export const ownPicture: Feature = {
  deferred: () => import("./deferred.tsx"),
};
