// The console's screen for importing from Slack.
import type { Feature } from "../../core/feature.ts";
import "./slack-import.css";

export const importExport: Feature = { deferred: () => import("./deferred.ts") };
