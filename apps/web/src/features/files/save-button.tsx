import type { Attachment } from "@parley/client/browser";
import { useRef, useState } from "react";
import { useChat } from "../../ui/chat-context.ts";
import { plainName } from "../../ui/format.ts";
import type { Run } from "../../ui/hooks.ts";
import { Icon } from "../../ui/icon.tsx";
import { retryImport } from "../../ui/retry-import.ts";
import { t } from "./texts.ts";

export function SaveButton({ file, run }: { readonly file: Attachment; readonly run: Run }) {
  const { client } = useChat();
  const [percent, setPercent] = useState<number>();
  const name = plainName(file.name);
  const saving = useRef<AbortController>(undefined);
  const label = t(percent === undefined ? "files.saveNamed" : "files.stopNamed", { name });
  async function save() {
    saving.current = new AbortController();
    const { signal } = saving.current;
    const onProgress = ({ done }: { done: number }) =>
      setPercent(Math.round((done / file.size) * 100));
    setPercent(0);
    const { saveFile } = await retryImport(() => import("./save-file.ts"));
    await saveFile(client, { ...file, name }, { signal, onProgress }).catch((cause) => {
      if (!signal.aborted) throw cause;
    });
  }
  return (
    <button
      type="button"
      className="icon-button save"
      title={label}
      aria-label={label}
      // A disabled button would lose the focus.
      aria-busy={percent !== undefined}
      // The second half of a double click stops nothing.
      onClick={({ detail }) =>
        percent === undefined
          ? run(save).then(() => setPercent(undefined))
          : detail < 2 && saving.current?.abort()
      }
    >
      {percent === undefined ? <Icon name="save" /> : t("files.saving", { percent })}
    </button>
  );
}
