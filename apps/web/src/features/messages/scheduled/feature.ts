// Reminders and scheduled messages. The servers keep them, so they are the same on all devices.
import type { Feature } from "../../../core/feature.ts";
import { lazyPart } from "../../../ui/lazy.tsx";
import "./schedule.css";

const Later = lazyPart(async () => (await import("./scheduled-view.tsx")).LaterView);

export const schedule: Feature = {
  views: [{ rank: 50, name: "later", View: Later }],
  deferred: () => import("./deferred.tsx"),
};
