// Colours, decided for each output separately.
import picocolors from "picocolors";

type Environment = Readonly<Record<string, string | undefined>>;

/** NO_COLOR and FORCE_COLOR decide where they are set (no-color.org, force-color.org). */
export function takesColours(
  output: { readonly isTTY?: boolean },
  { NO_COLOR = "", FORCE_COLOR = "", TERM }: Environment = process.env,
): boolean {
  if (NO_COLOR !== "") return false;
  if (FORCE_COLOR !== "") return FORCE_COLOR !== "0";
  return output.isTTY === true && TERM !== "dumb";
}

/** For standard output. */
export const pc = picocolors.createColors(takesColours(process.stdout));
/** For standard error. */
export const errorColours = picocolors.createColors(takesColours(process.stderr));
