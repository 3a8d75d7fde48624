import { catalogue } from "../../text/catalogue.ts";
import { english as firstScreen } from "./texts.ts";
import { english as ofWorker } from "./worker-texts.ts";

export const { english, t } = catalogue({
  ...firstScreen,
  ...ofWorker,
  "settings.notify": "Notify me about",
  "settings.notifyNone": "Nothing",
  "settings.notifyMentions": "Mentions and direct messages",
  "settings.notifyAll": "All messages",
  "settings.notifyRefused":
    "Notifications are blocked. Allow them in your browser's site settings.",
  "settings.quiet": "Do not disturb",
  "settings.quietOff": "Off",
  "settings.quietHour": "For 1 hour",
  "settings.quietMorning": "Until tomorrow morning",
  "settings.quietAlways": "Until I turn it off",
  "settings.quietUntil": "Until {when}",

  "notify.offer": "Get notified about mentions and direct messages?",
  "notify.allow": "Turn on notifications",
  "notify.decline": "No thanks",
  "notify.needed": "Your browser needs permission.",
  "notify.showText": "Show message text in notifications",

  "push.offer": "Get notified about mentions and direct messages, even when Parley is closed?",
  "push.switch": "Notify me when Parley is closed",
  "push.hint": "Sent encrypted through your browser's push service.",
  "push.install":
    "To get notifications, tap Share, then Add to Home Screen, and open Parley there.",
  "push.unavailable": "Not available on this server.",
  "push.unsaved": "Can't reach the servers. Changes will apply when they're back.",
  "push.failing":
    "The last notification couldn't be delivered. If this continues, tell your admin.",
  "push.blocked":
    "Your browser couldn't turn on push. You'll only be notified while Parley is open.",
  "push.refused": "Your browser's push address is private or invalid. Ask your admin to allow it.",
  "push.dismiss": "Dismiss",
});
