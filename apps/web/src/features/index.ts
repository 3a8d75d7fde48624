// The page's features, one line each. Their order means nothing: additions are sorted by rank.

// Some parts of the core add commands, settings and views in the same way.
export { people } from "../core/people/feature.ts";
export { rooms } from "../core/rooms/feature.ts";
export { sidebar } from "../core/sidebar/feature.ts";

export { account } from "./account/feature.ts";
export { activity } from "./activity/feature.tsx";
export { administration } from "./administration/feature.ts";
export { bots } from "./bots/feature.ts";
export { cluster } from "./cluster/feature.tsx";
export { dates } from "./dates/feature.ts";
export { files } from "./files/feature.ts";
export { forward } from "./forward/feature.ts";
export { leftovers } from "./leftovers/feature.ts";
export { linkPreviews } from "./link-previews/feature.ts";
export { mentions } from "./mentions/feature.ts";
export { notifications } from "./notifications/feature.tsx";
export { ownPicture } from "./own-picture/feature.ts";
export { pins } from "./pins/feature.tsx";
export { profile } from "./profile/feature.ts";
export { receipts } from "./receipts/feature.tsx";
export { roomEvents } from "./room-events/feature.ts";
export { saved } from "./saved/feature.tsx";
export { schedule } from "./schedule/feature.ts";
export { search } from "./search/feature.tsx";
export { shortcuts } from "./shortcuts/feature.tsx";
export { status } from "./status/feature.tsx";
export { switcher } from "./switcher/feature.tsx";
export { team } from "./team/feature.ts";
export { theme } from "./theme/feature.ts";
export { threads } from "./threads/feature.ts";
export { typing } from "./typing/feature.ts";
