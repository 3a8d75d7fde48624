// The admins' console, and a room's rules.
import type { Feature } from "../../core/feature.ts";
import "./console.css";
import "./invitee-table.css";

export const administration: Feature = { deferred: () => import("./deferred.tsx") };
