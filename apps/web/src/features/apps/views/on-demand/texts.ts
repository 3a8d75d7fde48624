import { catalogue } from "../../../../text/catalogue.ts";
import { english as shared } from "../texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "apps.back": "All apps",
  "apps.home": "Open Home",
  "apps.noHome": "This app has nothing to show here yet.",
  "apps.onlyMessages": "Its shortcuts are in the menu of a message.",
  "view.from": "A form of {name}. What you enter goes to that app.",
  "view.optional": "{label} (optional)",
  "view.choose": "Choose",
  "view.more": "More",
  "view.nothing": "Nothing found.",
  "view.typeMore": "Type to search.",
  "view.discardQuestion": "Discard what you entered?",
  "view.discard": "Discard",
});
