// Reminders and scheduled messages.
import type { Feature } from "../../core/feature.ts";

export const schedule: Feature = { later: () => import("./later.ts") };
