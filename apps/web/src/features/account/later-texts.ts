import { catalogue } from "../../text/catalogue.ts";
import { english as shared } from "../../text/texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "command.name": "Change your display name",

  "settings.name": "Display name",
  "settings.nameChanged": "Name updated.",
  "settings.passwordNow": "Current password",
  "settings.passwordNew": "New password",
  "settings.passwordChanged": "Password changed. Your other devices were signed out.",
  "settings.sessions": "Where you're signed in",
  "settings.unnamedDevice": "Unknown device",
  "settings.since": "since {when}",
  "settings.thisOne": "This device",
  "settings.end": "End session",
  "settings.endQuestion": "End the session on {device}?",
  "settings.endText": "That device is signed out at once.",
  "settings.ended": "Session ended.",
  "settings.deleteAccount": "Delete account",
  "settings.deleteWhat":
    "You'll leave all rooms and be signed out everywhere. Your messages will show as from “deleted account”, and anyone can take your username. This can't be undone.",
  "settings.password": "Password",
  "settings.deleteMine": "Delete my account",
  "settings.confirmDelete": "Permanently delete your account?",
  "settings.nameSaved": "Saved.",
});
