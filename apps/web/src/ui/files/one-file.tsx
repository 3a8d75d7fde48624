// A file of a message: pictures are shown small, everything is offered for saving. Nothing of it is ever run or opened by the page.
import type { Attachment } from "@parley/client/browser";
import { t } from "../../text/t.ts";
import { plainName } from "../common/format.ts";
import { useAction } from "../common/hooks.ts";
import { useOpenDialog } from "../common/open-dialog.ts";
import { Alert, QuietButton } from "../common/parts.tsx";
import { FileChip, Viewer } from "./attachments.tsx";
import { SaveButton } from "./save-button.tsx";
import { usePicture } from "./use-picture.ts";

/** Larger ones without a preview are shown when they are asked for. */
const SHOWN_UNASKED_BYTES_MAX = 1024 * 1024;
const PICTURE_NAME = /\.(png|jpe?g|gif|webp|avif)$/i;

export function OneFile({ file }: { readonly file: Attachment }) {
  const open = useOpenDialog();
  const show = () => open(({ onClose }) => <Viewer file={file} onClose={onClose} />);
  const name = plainName(file.name);
  const isNamedSo = PICTURE_NAME.test(file.name);
  const isSmall = isNamedSo && file.size <= SHOWN_UNASKED_BYTES_MAX;
  const what = file.previewSize > 0 ? "preview" : isSmall ? "whole" : "nothing";
  const state = usePicture(file, what);
  const { run, problem } = useAction();
  const said = state.kind === "failed" ? state.problem : problem;
  // A preview that is no picture says nothing of the file itself.
  const isOffered =
    isNamedSo && (what === "nothing" || (what === "preview" && state.kind === "none"));
  const label = t("files.showNamed", { name });
  return (
    <>
      {state.kind === "shown" && (
        <button type="button" className="picture" aria-label={label} onClick={show}>
          <img {...state.image} alt={name} />
        </button>
      )}
      <FileChip file={file}>
        {isOffered && <QuietButton label={t("files.show")} aria-label={label} onClick={show} />}
        <SaveButton file={file} run={run} />
      </FileChip>
      {what === "whole" && state.kind === "none" && <small>{t("files.noPicture")}</small>}
      <Alert as="small" text={said} />
    </>
  );
}
