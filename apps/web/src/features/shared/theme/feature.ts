// Light or dark, for this browser.
import type { Feature } from "../../../core/feature.ts";
import { followColours } from "./colours.ts";

export const theme: Feature = {
  onLoad: followColours,
  deferred: () => import("./deferred.tsx"),
};
