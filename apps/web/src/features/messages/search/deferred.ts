import type { DeferredAdditions } from "../../../core/feature.ts";
import { searchFor } from "./open.ts";
import { t, unfilled } from "./texts.ts";

export const additions: DeferredAdditions = {
  commands: [
    {
      rank: 40,
      name: "search",
      syntax: "text",
      about: () => t("command.search"),
      run: (_, text) => searchFor(text),
    },
  ],
  problems: {
    INVALID_ARGUMENT: {
      search: unfilled("search.wordLimit"),
      search_quote: unfilled("search.badQuote"),
      search_word: unfilled("search.badWord"),
      search_star: unfilled("search.badStar"),
      search_stars: unfilled("search.badStars"),
      search_filter: unfilled("search.badFilter"),
      search_has: unfilled("search.badHas"),
      search_day: unfilled("search.badDay"),
      search_unknown: unfilled("search.unknown"),
      search_or: unfilled("search.or"),
      search_cut: unfilled("search.cut"),
      search_ranked: unfilled("search.ranked"),
    },
    TOO_LARGE: { search: unfilled("search.tooLong") },
    ACCOUNT_NOT_FOUND: { search: unfilled("search.nobody") },
    ROOM_NOT_FOUND: { search: unfilled("search.noRoom") },
  },
};
