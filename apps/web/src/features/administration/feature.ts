// The admins' console, and a room's rules.
import type { Feature } from "../../core/feature.ts";
import "./console.css";
import "./slack-import.css";

export const administration: Feature = { later: () => import("./later.tsx") };
