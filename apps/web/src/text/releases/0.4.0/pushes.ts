// Servers up to 0.4.0 push their own words without ids. This list never changes.
export const PUSHED = {
  pushAdded: "Added you to this room",
  pushMany: "Many unread messages in Parley",
  pushOnlyPersonal: "Until you read one, you'll only be notified of messages meant for you.",
  pushPaused: "Notifications are paused until you read one.",
  pushReminder: "Reminder",
  pushNotSent: "Scheduled message not sent",
  pushOpen: "Open Parley to see it.",
  pushSignedOut: "You were signed out of Parley",
  pushSignIn: "Sign in again to get notifications.",
};

/** The id of the text, if it is one of these. */
export function recognisePushed(english: string): string | undefined {
  return Object.entries(PUSHED).find(([, wording]) => wording === english)?.[0];
}
