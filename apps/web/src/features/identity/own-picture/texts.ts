import { catalogue } from "../../../text/catalogue.ts";
import { english as shared } from "../../../text/texts.ts";

export const { english, unfilled } = catalogue({
  ...shared,
  "picture.format": "Choose a JPEG, PNG or WebP picture.",
  "picture.pixelLimit": "Pictures can be up to {limit} pixels a side.",
});
