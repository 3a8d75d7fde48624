import { LIMITS } from "@parley/client/browser";
import { t } from "../text/texts.ts";
import { CopyButton } from "./copy-button.tsx";

/** In UTF-16 units. Far longer text takes browsers minutes to lay out. */
const SHOWN_MAX = LIMITS.bodyBytesMax;

function shown(text: string): string {
  return text.length > SHOWN_MAX ? `${text.slice(0, SHOWN_MAX)} …` : text;
}

interface TextsToCopyProps {
  readonly texts: readonly string[];
  readonly label: string;
}

export function TextsToCopy({ texts, label }: TextsToCopyProps) {
  return (
    <>
      <textarea readOnly rows={6} aria-label={label} value={texts.map(shown).join("\n\n")} />
      <CopyButton
        text={texts.join("\n\n")}
        label={t("copy.all")}
        shownIn={(button) => button.parentElement?.querySelector("textarea")}
      />
    </>
  );
}
