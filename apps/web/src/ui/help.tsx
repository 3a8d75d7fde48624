// Links to the manual, which every node serves. They open a new tab, and leave the chat as it is.
import { servingOrigin } from "../chat/network.ts";
import { type HelpPath, helpFor } from "../text/problem-help.ts";
import { t } from "../text/texts.ts";
import { useStore } from "./hooks.ts";

export function openHelp(): void {
  window.open(`${servingOrigin.getSnapshot()}/help`, "_blank", "noopener");
}

export function HelpLink({ to }: { readonly to: HelpPath }) {
  return (
    <a className="help-link" href={useStore(servingOrigin) + to} target="_blank" rel="noopener">
      {t("app.help")}
    </a>
  );
}

/** Draws nothing, unless `text` tells of an error that needs an admin. */
export function ProblemHelp({ text }: { readonly text: string }) {
  const to = helpFor(text);
  return (
    to && (
      <>
        {" "}
        <HelpLink to={to} />
      </>
    )
  );
}
