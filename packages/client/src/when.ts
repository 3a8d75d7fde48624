// Moments as people write them: "in 20m", "tomorrow 9:00", "2027-03-28 14:30". They are in this
// device's time zone, where summer time skips one hour each year and repeats another.
export { localStamp } from "./platform.ts";
export { leadingWhen, whenOf } from "./when-english.ts";
export { fixedWhenOf, type When } from "./when-fixed.ts";
export {
  readReminder,
  readScheduledMessage,
  reminderOf,
  type TimedText,
  type TypedReminder,
} from "./when-sentence.ts";
