import type { Feature } from "../feature.ts";

export const people: Feature = {
  later: () => import("./later.tsx"),
};
