import type { Attachment } from "@parley/client/browser";
import { t } from "../../text/t.ts";
import { plainName } from "../common/format.ts";
import { useAction } from "../common/hooks.ts";
import { type Closable, Modal } from "../common/modal.tsx";
import { Alert } from "../common/parts.tsx";
import { SaveButton } from "./save-button.tsx";
import { usePicture } from "./use-picture.ts";

export function PictureDialog({ file, onClose }: Closable & { readonly file: Attachment }) {
  const name = plainName(file.name);
  const state = usePicture(file, "whole");
  const { run, problem } = useAction();
  const said = state.kind === "failed" ? state.problem : problem;
  return (
    <Modal title={name} onClose={onClose} className="picture">
      {state.kind === "waiting" && (
        <progress value={state.percent} max={100} aria-label={t("files.coming", { name })} />
      )}
      {state.kind === "shown" && <img {...state.image} alt={name} />}
      {state.kind === "none" && <p className="empty">{t("files.noPicture")}</p>}
      <Alert text={said} />
      <p className="row-buttons">
        <SaveButton file={file} run={run} />
      </p>
    </Modal>
  );
}
