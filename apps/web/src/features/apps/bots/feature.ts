// Managing bots and webhooks, and showing what a bot says to the user alone. The core draws cards.
import type { Feature } from "../../../core/feature.ts";
import { ephemeralsOf } from "./state.ts";
import "./bots.css";

export const bots: Feature = {
  onChat: ephemeralsOf,
  deferred: () => import("./deferred.tsx"),
};
