// Days of the week as a command's argument.
const DAY_NAMES = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];

/** Reads "sat,sun" as ascending numbers, from 1 for Monday. Undefined unless all words are days. */
export function parseDaysOfWeek(text: string): number[] | undefined {
  const words = text.toLowerCase().match(/[^\s,]+/g) ?? [""];
  const days = words.map((word) => DAY_NAMES.findIndex((name) => name.startsWith(word)) + 1);
  if (days.includes(0) || words.some((word) => word.length < 2)) return undefined;
  return [...new Set(days)].sort();
}
