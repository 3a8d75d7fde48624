// The few endings of a reminder's text that certainly belong to the time after them. Scripts rely
// on all others staying text, as in "prepare Black Friday at 4pm".

const MONTH = `(?:${[
  "jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?",
  "sep(?:t|tember)?|oct(?:ober)?|nov(?:ember)?|dec(?:ember)?",
].join("|")})`;
const DAY = "[0-9]{1,2}(?:st|nd|rd|th)?";
const WEEKDAY = "(?:[Mm]on|[Tt]ues|[Ww]ednes|[Tt]hurs|[Ff]ri|[Ss]atur|[Ss]un)day";
const DATE = new RegExp(
  `(?<= )(?:(?:${DAY} (?:of )?${MONTH}|${MONTH} ${DAY})(?:,? 20[0-9]{2})?|20[0-9]{2}(?:-[0-9]{2}){2}),?$`,
  "i",
);
/** With capitals, "Every Day" and "The Day After" may be titles. */
const REPEAT = new RegExp(`(?<=^| )every (?:day|weekday|${WEEKDAY}(?:(?:,| and) ${WEEKDAY})*),?$`);
const DAY_AFTER = /(?<=^| )(?:the )?day after$/;
const CLOCK = /^(?:at )?(?:noon|\d\d?(?:[:.]\d\d)?(?: ?[ap]m)?)$/i;
/** After these, a day says what the text is about: "book a table for 3 April". */
const LINKING_WORD =
  /(?:\b(?:to|for|of|on|about|re|from|since|by|until|till|through|before|after|due|dated|is|was|and|or|an?|the)|[:–-])\s+$/i;

/** Where in `text` a day or a repeat begins that belongs to `closingTime`. */
export function findLostDay(text: string, closingTime: string): number | undefined {
  let found: RegExpExecArray | null = null;
  if (/^tomorrow\b/.test(closingTime)) found = DAY_AFTER.exec(text);
  else if (CLOCK.test(closingTime)) found = DATE.exec(text) ?? REPEAT.exec(text);
  if (found === null || LINKING_WORD.test(text.slice(0, found.index))) return undefined;
  return found.index;
}
