import { lazyPart } from "../../ui/lazy.tsx";
import type { Feature } from "../feature.ts";
import { sidebarOf } from "./state.ts";

const Direct = lazyPart(async () => (await import("./direct-view.tsx")).DirectView);

export const sidebar: Feature = {
  onChat: sidebarOf,
  views: [{ rank: 5, name: "direct", View: Direct }],
  deferred: () => import("./deferred.ts"),
};
