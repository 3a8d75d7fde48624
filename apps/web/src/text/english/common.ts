export const common = {
  "app.name": "Parley",
  "app.titleWaiting": "({count}) Parley",
  "app.loading": "Loading…",
  "app.close": "Close",
  "app.cancel": "Cancel",
  "app.ok": "OK",
  "app.copy": "Copy",
  "app.change": "Change",
  "app.show": "Show",
  "app.tryAgain": "Try again",
  "app.delete": "Delete",
  "app.cantOpen": "Can't open Parley",
  "app.said": "{message}",
  "app.otherCluster":
    "These servers now run a different cluster. Sign in again. Unsent messages are saved.",
  "app.signedOut": "You were signed out. Unsent messages are saved.",

  "copy.done": "Copied.",
  "copy.selected": "Your browser blocked copying. The text is selected: press {keys}.",
  "copy.failed": "Your browser blocked copying.",

  "wrong.title": "Something went wrong",
  "wrong.part": "Couldn't display this. Your drafts and unsent messages are safe.",
  "wrong.reload": "Reload page",
  "wrong.notLoaded": "Part of Parley didn't load.",

  "name.none": "(no name)",
  "name.unknown": "(unknown)",
  "name.self": "Notes to self",
  "name.somebody": "Someone",

  "day.today": "Today",
  "day.yesterday": "Yesterday",
} as const;
