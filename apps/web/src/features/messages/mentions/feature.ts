// Tells the writer when a mention has reached nobody.
import type { Feature } from "../../../core/feature.ts";
import { unreachedOf } from "./state.ts";
import "./mentions.css";

export const mentions: Feature = { onChat: unreachedOf, deferred: () => import("./deferred.tsx") };
