import { type ChangeEvent, useRef } from "react";
import type { Upload, Uploads } from "../../chat/uploads.ts";
import { t } from "../../text/t.ts";
import { plainName } from "../common/format.ts";
import { useProblemText, useStore } from "../common/hooks.ts";
import { IconButton } from "../common/icon.tsx";
import { Alert, QuietButton } from "../common/parts.tsx";
import { FileChip } from "../files/attachments.tsx";

export function AttachButton({ onFiles }: { readonly onFiles: (files: FileList | null) => void }) {
  const picker = useRef<HTMLInputElement>(null);
  const onChange = ({ target }: ChangeEvent<HTMLInputElement>) => {
    onFiles(target.files);
    // Allows picking the same file again.
    target.value = "";
  };
  return (
    <>
      <input ref={picker} type="file" multiple hidden onChange={onChange} />
      <IconButton icon="attach" label={t("files.attach")} onClick={() => picker.current?.click()} />
    </>
  );
}

export function UploadList({ uploads }: { readonly uploads: Uploads }) {
  const list = useStore(uploads);
  if (list.length === 0) return null;
  return (
    <ul className="files uploads" aria-label={t("files.chosen")}>
      {list.map((upload) => (
        <OneUpload key={upload.id} upload={upload} uploads={uploads} />
      ))}
    </ul>
  );
}

function OneUpload({ upload, uploads }: { readonly upload: Upload; readonly uploads: Uploads }) {
  const { id, size, done, file, failure } = upload;
  const name = plainName(upload.name);
  const why = useProblemText(failure);
  return (
    <li>
      <FileChip file={upload}>
        {file === undefined && failure === undefined && (
          <progress value={done} max={size} aria-label={t("files.uploading", { name })} />
        )}
        {failure !== undefined && (
          <QuietButton label={t("files.retry")} onClick={() => uploads.retry(id)} />
        )}
        <IconButton
          icon="close"
          label={t("files.removeNamed", { name })}
          onClick={() => uploads.remove(id)}
        />
      </FileChip>
      <Alert as="small" text={why} />
    </li>
  );
}
