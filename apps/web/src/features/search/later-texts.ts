import { catalogue, type PlainKeyOf } from "../../text/catalogue.ts";
import { english as firstScreen } from "./texts.ts";

export const { english, t } = catalogue({
  ...firstScreen,
  "search.wordLimit": "Enter up to {limit} words or filters.",
  "search.badQuote": "Add a closing quotation mark.",
  "search.badWord": "Can't search for “{named}”. Include a letter or number.",
  "search.badStar": "Type at least {limit} letters or numbers before *.",
  "search.badStars": "Only {limit} words in a search can end in *.",
  "search.badFilter": "Add a value right after {named}: with no space.",
  "search.badHas": "Follow has: with one of these: {named}.",
  "search.badDay": "Enter a date like 2026-01-31.",
  "search.tooLong": "That's too long. The limit is {limit} bytes.",
  "search.nobody": "There's no user “{named}”.",
  "search.noRoom": "You're not in a room called “{named}”.",
  "search.title": "Search messages",
  "search.field": "Search terms",
  "search.example": 'lunch "next week" from:@ann',
  "search.nothing": "No results",
  "search.nothingYet": "No results in recent messages",
  "search.help": "Use quotes for an exact phrase. Filters:",
  "search.from": "a person",
  "search.in": "a room or conversation",
  "search.before": "a date, e.g. 2026-01-31 (also after:)",
  "search.has": "also has:file, has:mention (of you), has:reaction, has:pin",
  "search.count": { one: "{count} result", other: "{count} results" },
  "search.countAtLeast": "{count}+ results",
  "search.names": "Suggestions",
  "search.found": "Results",
  "search.looking": "Searching…",
  "search.more": "Show older",

  "command.search": "Search messages",
});

export type PlainKey = PlainKeyOf<typeof english>;
