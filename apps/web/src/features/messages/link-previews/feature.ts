// Shows below a link what it leads to: a page that the servers have fetched, or a message.
import type { Feature } from "../../../core/feature.ts";
import "./link-previews.css";

export const linkPreviews: Feature = { deferred: () => import("./deferred.tsx") };
