import type { Attachment, OutboxFile } from "@parley/client/browser";
import type { PropsWithChildren } from "react";
import { t } from "../../text/t.ts";
import { fileSize, plainName } from "../common/format.ts";
import { Icon } from "../common/icon.tsx";
import { lazyPart } from "../common/lazy.tsx";

const OneFile = lazyPart(async () => (await import("./one-file.tsx")).OneFile, FileChip);
export const Viewer = lazyPart(async () => (await import("./picture-dialog.tsx")).PictureDialog);

/** The files of a sent or unsent message. */
export function Attachments({ files }: { readonly files: readonly (Attachment | OutboxFile)[] }) {
  if (files.length === 0) return null;
  return (
    <ul className="files" aria-label={t("files.of")}>
      {files.map((file) => (
        <li key={"clientFileId" in file ? file.clientFileId : file.fileId}>
          {"clientFileId" in file ? <FileChip file={file} /> : <OneFile file={file} />}
        </li>
      ))}
    </ul>
  );
}

export function FileChip(props: PropsWithChildren<{ file: Pick<OutboxFile, "name" | "size"> }>) {
  const { name, size } = props.file;
  return (
    <span className="file">
      <Icon name="file" /> <bdi>{plainName(name)}</bdi> <small>{fileSize(size)}</small>{" "}
      {props.children}
    </span>
  );
}
