// The service worker shows these too. It has no catalogue, so they are a plain object.
export const english = {
  "notification.title": "{author} in #{room}",
  "notification.group": "{author} in a group",
  "notification.hidden": "New message",
  "notification.signedOut": "You were signed out of Parley",
  "notification.signIn": "Sign in again to get notifications.",
  "notification.stopped": "Notifications from Parley have stopped",
  "notification.reopen": "Open Parley to turn them back on.",
  // The servers push these in English.
  "pushed.added": "Added you to this room",
  "pushed.many": "Many unread messages in Parley",
  "pushed.onlyPersonal": "Until you read one, you'll only be notified of messages meant for you.",
  "pushed.paused": "Notifications are paused until you read one.",
  "pushed.reminder": "Reminder",
  "pushed.notSent": "Scheduled message not sent",
  "pushed.open": "Open Parley to see it.",
} as const;

/** The same texts in the page's language. */
export type Wording = Readonly<Record<keyof typeof english, string>>;
