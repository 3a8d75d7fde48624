// Constants of the protocol that the .proto files don't declare. `LIMITS` is generated from them.
import { LIMITS } from "./generated/limits.ts";

/** Version of the session and peer protocols; a hello with another one is refused. */
export const PROTOCOL_VERSION = 1;
/** The state version that brought avatars, status, saved messages, groups and Web Push. */
export const PEOPLE_SINCE = 21;
/** The state version that brought reminders, scheduled messages and room events. */
export const LATER_SINCE = 22;
/** The state version that brought the lists of activity and of threads. */
export const ACTIVITY_SINCE = 22;
/** The state version that brought notification settings to the account. */
export const NOTIFICATIONS_SINCE = 22;
/** The state version from which a reply can be marked unread. */
export const THREAD_UNREAD_SINCE = 22;
/** The state version from which an edit can remove files, and leave a file without text. */
export const FILE_EDITS_SINCE = 22;
/** The state version that brought going to a date, and pins by ordinary members. */
export const FINDING_SINCE = 22;

/** What a client's frame or unary request may cost to decode. */
export const CLIENT_FRAME_BOUNDS = {
  bytesMax: LIMITS.clientFrameBytesMax,
  partsMax: LIMITS.clientFramePartsMax,
} as const;
