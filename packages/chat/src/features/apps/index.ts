// Apps: bots, their tokens and webhooks, events and slash commands.
// Other subjects and packages use only what is exported here.

export {
  type AppEvent,
  LAST_APP_EVENTS,
  SETTLED_AT_ONCE_MAX,
  waitingAppEvents,
} from "./app-events.ts";
export { credentialKindOf } from "./bot-tokens.ts";
export { redeem } from "./installs.ts";
export { verificationTokenOf } from "./manifests.ts";
export { detailsOfPeople, type PersonDetails, personAtEmail } from "./people-reads.ts";
export {
  type NamedRooms,
  type Post,
  type PostRange,
  postAt,
  postsById,
  postsInRange,
  postWithFile,
  ROOM_NAMING,
  roomForBot,
  roomsInText,
  type Stamp,
  scheduledPosts,
} from "./post-reads.ts";
export { checkContent, checkStoredCard, orNull } from "./posts.ts";
export { subscriptionOf } from "./subscriptions.ts";
