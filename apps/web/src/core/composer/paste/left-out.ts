import { formatList } from "../../../text/locale.ts";
import { t } from "./texts.ts";

const NAMES = {
  formatting: "paste.formatting",
  pictures: "paste.pictures",
  media: "paste.media",
  formulas: "paste.formulas",
  links: "paste.links",
  mergedCells: "paste.mergedCells",
  colours: "paste.colours",
  underlining: "paste.underlining",
} as const;

/** What a clipboard had, and the message lacks. */
export type LeftOut = keyof typeof NAMES;

/** One sentence that names them all. Empty if nothing was left out. */
export function leftOutText(leftOut: readonly LeftOut[]): string {
  if (leftOut.length === 0) return "";
  return t("paste.leftOut", { list: formatList(leftOut.map((one) => t(NAMES[one]))) });
}
