import { lazyPart } from "../../ui/lazy.tsx";
import type { Feature } from "../feature.ts";

const Direct = lazyPart(async () => (await import("./direct-view.tsx")).DirectView);

export const sidebar: Feature = {
  views: [{ rank: 5, name: "direct", View: Direct }],
};
