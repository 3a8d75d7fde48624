import { catalogue } from "../../../../text/catalogue.ts";
import { english as later } from "../texts.ts";

export const { english, t } = catalogue({
  ...later,
  "later.about": "Remind me to…",
  "remind.aboutRoom": "Remind everybody to…",
  "remind.unread": "Parley isn't sure how to read “{words}”. Choose the time here.",
  "remind.others":
    "You can remind only yourself or this room: /remind me or /remind @room. To reach somebody else, schedule a message to them.",
  "remind.for": "For",
  "remind.me": "Only me",
  "remind.posted": "It is posted there as a message from you.",
  "remind.repeat": "Repeat",
  "remind.never": "Never",
  "remind.daily": "Daily",
  "remind.weekdays": "Monday to Friday",
  "remind.weekly": "Weekly",
  "remind.monthly": "Monthly",
  "remind.days": "Days",
  "remind.noDays": "Choose at least one day.",
  "remind.dayOfMonth": "Day of the month",
  "remind.shortMonths": "In a shorter month, it comes on the last day.",
  "remind.time": "Time",
  "remind.noneInRoom": "This room has no repeating reminders.",
  "remind.setBy": "Set by {name}",
});
