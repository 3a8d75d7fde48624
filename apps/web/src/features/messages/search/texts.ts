import { catalogue, type PlainKeyOf } from "../../../text/catalogue.ts";
import { english as shared } from "../../../text/texts.ts";

export const { english, t, unfilled } = catalogue({
  ...shared,
  "room.searchHere": "Search this room",
  "keys.search": "Search messages",

  "search.wordLimit": "Enter up to {limit} words or filters.",
  "search.badQuote": "Add a closing quotation mark.",
  "search.badWord": "Can't search for “{named}”. Include a letter or number.",
  "search.badStar": "Type at least {limit} letters or numbers before *.",
  "search.badStars": "Only {limit} words in a search can end in *.",
  "search.badFilter": "Add a value right after {named}: with no space.",
  "search.badHas": "Follow has: with one of these: {named}.",
  "search.badDay": "Enter a date like 2026-01-31.",
  "search.unknown": "Searched for “{named}” as text, since it isn't a filter.",
  "search.or": "OR isn't supported. Results have all of your words.",
  "search.cut": "That's a long search, so only its beginning was used.",
  "search.tooLong": "That's too long. The limit is {limit} bytes.",
  "search.nobody": "There's no user “{named}”.",
  "search.noRoom": "Can't find a room called “{named}”.",
  "search.title": "Search messages",
  "search.field": "Search terms",
  "search.example": 'lunch "next week" from:@ann',
  "search.nothing": "No results",
  "search.nothingYet": "No results in recent messages",
  "search.help": "Use quotes for an exact phrase, and -word to leave one out. Filters:",
  "search.shorter": "Search for “{text}” instead",
  "search.mine": "From me",
  "search.mentions": "Mentions",
  "search.files": "Files",
  "search.links": "Links",
  "search.from": "a person, or from:me",
  "search.in": "a room or conversation",
  "search.on": "yesterday, or a date like 2026-01-31; also before: and after:",
  "search.thread": "messages in threads",
  "search.has": "also has:link, has:mention (of you), has:reaction, has:pin",
  "search.count": "{count, plural, one {# result} other {# results}}",
  "search.countAtLeast": "{count}+ results",
  "search.names": "Suggestions",
  "search.found": "Results",
  "search.looking": "Searching…",
  "search.more": "Show older",

  "command.search": "Search messages",
});

export type PlainKey = PlainKeyOf<typeof english>;
