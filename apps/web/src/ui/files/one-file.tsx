// Shows pictures inline and offers every file for saving. The page never runs or opens a file.
import type { Attachment } from "@parley/client/browser";
import { t } from "../../text/t.ts";
import { plainName } from "../common/format.ts";
import { useAction } from "../common/hooks.ts";
import { useOpenDialog } from "../common/open-dialog.ts";
import { Alert, QuietButton } from "../common/parts.tsx";
import { FileChip, Viewer } from "./attachments.tsx";
import { SaveButton } from "./save-button.tsx";
import { usePicture } from "./use-picture.ts";

/** Larger pictures without a preview load on request. */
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
  // The file may be a picture even if its preview is not.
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
