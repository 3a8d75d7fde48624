import type { Attachment } from "@parley/client/browser";
import { useState } from "react";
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
  const label = t("files.saveNamed", { name });
  async function save() {
    setPercent(0);
    const { downloadFile } = await retryImport(() => import("@parley/client/files"));
    const bytes = await downloadFile(client, file, {
      onProgress: ({ done }) => setPercent(Math.round((done / file.size) * 100)),
    });
    offer(bytes, name);
  }
  return (
    <button
      type="button"
      className="icon-button save"
      title={label}
      aria-label={label}
      // A disabled button would lose the focus.
      aria-busy={percent !== undefined}
      onClick={() => percent === undefined && run(save).then(() => setPercent(undefined))}
    >
      {percent === undefined ? <Icon name="save" /> : t("files.saving", { percent })}
    </button>
  );
}

/** The generic type keeps the browser from interpreting the file. */
function offer(bytes: Uint8Array<ArrayBuffer>, name: string): void {
  const url = URL.createObjectURL(new Blob([bytes], { type: "application/octet-stream" }));
  const link = document.createElement("a");
  link.href = url;
  link.download = name;
  link.click();
  // The browser has what it needs once the click was handled.
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}
