export const notifications = {
  "notification.title": "{author} in #{room}",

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
} as const;
