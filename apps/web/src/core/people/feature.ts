import type { Feature } from "../feature.ts";

export const people: Feature = {
  deferred: () => import("./deferred.tsx"),
};
