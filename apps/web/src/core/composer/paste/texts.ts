import { catalogue } from "../../../text/catalogue.ts";

export const { english, t } = catalogue({
  "paste.leftOut": "Left out of what you pasted: {list}.",
  "paste.formatting": "formatting",
  "paste.pictures": "pictures",
  "paste.media": "embedded media",
  "paste.formulas": "the layout of formulas",
  "paste.links": "some links",
  "paste.mergedCells": "the merging of cells",
  "paste.colours": "colours",
  "paste.underlining": "underlining",
});
