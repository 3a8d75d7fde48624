import { catalogue } from "../../text/catalogue.ts";
import { english as shared } from "../../text/texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "emoji.failed": "Couldn't load emoji. Try again when you're back online, or reload the page.",
  "emoji.hint": "Search",
  "emoji.search": "Search emoji",
  "emoji.skinTone": "Change skin tone",
  "emoji.none": "No emoji found",
  "emoji.list": "Emoji",
  "emoji.smileys": "smileys & emotion",
  "emoji.people": "people & body",
  "emoji.components": "components",
  "emoji.nature": "animals & nature",
  "emoji.food": "food & drink",
  "emoji.travel": "travel & places",
  "emoji.activities": "activities",
  "emoji.objects": "objects",
  "emoji.symbols": "symbols",
  "emoji.flags": "flags",
  "emoji.custom": "Custom",
  "emoji.often": "Frequently used",
});
